// Prints what a program can learn of its addresses, its processor and its kernel, one fact on each line.
#define _GNU_SOURCE
#include <assert.h>
#include <cpuid.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/auxv.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <unistd.h>

#define MIB (1L << 20)
#define ERROR_OF(...) (syscall(__VA_ARGS__) < 0 ? errno : 0)

static char *map(void *hint, long size) {
  char *start = mmap(hint, size, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  assert(start != MAP_FAILED);
  return start;
}

static void *contents(const char *path) {
  char *bytes = calloc(1, 9000);
  assert(read(open(path, O_RDONLY), bytes, 8999) > 0);
  return bytes;
}

/// Each lies right below the last, where a newer kernel would align it to 2 MiB.
static void large_mappings(void) {
  char *odd = map(0, 2 * MIB + 4096), *even = map(0, 4 * MIB);
  assert(even == odd - 4 * MIB);
  char *obstacle = map(even - 4096, 4096), *next = map(0, 2 * MIB - 1);
  assert(next == obstacle - 2 * MIB);
  *next = 7;
  char *moved = mremap(next, 2 * MIB, 6 * MIB, MREMAP_MAYMOVE);
  assert(moved == next - 6 * MIB && *moved == 7);
  assert(map(next, 2 * MIB) == next && map(next, 2 * MIB) == moved - 2 * MIB);
  assert(!munmap(next, 2 * MIB) && mremap(moved, 6 * MIB, 8 * MIB, MREMAP_MAYMOVE) == moved);
  *map(0, 1L << 40) = 1;
}

static void processor(void) {
  unsigned a, b, c, d;
  __cpuid(1, a, b, c, d);
  printf("fact model %x apic %u\n", a, b >> 24);
  // Apart from BMI and AVX2, this leaf has transactional memory, rdpid and AVX-512.
  __cpuid_count(7, 0, a, b, c, d);
  printf("fact further %x\n", (b & ~0x128) | c | d);
  printf("fact caches %ld %ld\n", sysconf(_SC_LEVEL2_CACHE_SIZE) >> 10, sysconf(_SC_LEVEL3_CACHE_SIZE) >> 10);
}

static void kernel(char **environment) {
  while (*environment++) {}
  printf("fact keys");
  for (long *entry = (long *)environment; *entry; entry += 2) printf(" %ld", *entry);
  printf("\nfact signal stack %lu\n", getauxval(51));
  assert(!memcmp(environment, contents("/proc/self/auxv"), 21 * 16) && !strstr(contents("/proc/self/maps"), "[vvar"));
  // mseal, MADV_GUARD_INSTALL, MAP_DROPPABLE, MFD_NOEXEC_SEAL and PR_GET_MDWE.
  printf("fact errors %d %d %d %d %d %d\n", ERROR_OF(462, map(0, 1), 4096L, 0L),
         ERROR_OF(SYS_madvise, map(0, 1), 4096L, 102), ERROR_OF(SYS_mmap, 0L, 4096L, 3L, 8L | MAP_ANONYMOUS, -1L, 0L),
         ERROR_OF(SYS_memfd_create, "m", 8), ERROR_OF(SYS_prctl, 66, 0L, 0L, 0L, 0L), ERROR_OF(SYS_pkey_alloc, 0L, 0L));
}

static void niceness(void) {
  int first = getpriority(PRIO_PROCESS, 0), raised = nice(2), attributes[12];
  assert(!ERROR_OF(SYS_sched_getattr, 0, attributes, 48, 0) && !ERROR_OF(SYS_sched_setattr, 0, attributes, 0));
  char *field = contents("/proc/self/stat");
  for (int place = 1; place < 19; place++) field = strchr(field, ' ') + 1;
  printf("fact niceness %d %d %d %d\n", first, raised, attributes[4], atoi(field));
}

int main(int count, char **words, char **environment) {
  printf("addresses %p %p %p %p %p\n", (void *)&count, sbrk(0), map(0, MIB), map(0, 4 * MIB), (void *)main);
  large_mappings(), processor(), kernel(environment), niceness();
}
