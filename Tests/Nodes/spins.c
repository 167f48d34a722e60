// `spins MODE` computes without a system call, and prints how it ended and at which time.
// Each mode exits with 0 on Linux.
#define _GNU_SOURCE
#include <pthread.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#ifdef __x86_64__
#include <x86intrin.h>
#else
#define READ(name) ({ unsigned long value; __asm__ volatile("mrs %0, " name : "=r"(value) : : "cc"); value; })
#define __rdtsc() READ("cntvct_el0")
#define _mm_pause() __asm__ volatile("yield")
#endif

static volatile int *done;
static volatile unsigned long laps;
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static const char *mode;

static int is(const char *name) { return strcmp(mode, name) == 0; }
static void finish(int signal) { *done = signal; }

static void *finish_later(void *unused) {
  usleep(30000);
  pthread_mutex_lock(&lock);
  *done = 1;
  pthread_mutex_unlock(&lock);
  return unused;
}

// These end only when another thread has run.
static void spin(void) {
  struct stat status;
  if (is("pause") || is("signal") || is("process")) while (!*done) _mm_pause();
  if (is("backoff")) while (!*done) for (int i = 0; i < 40; i++) _mm_pause();
  if (is("counts")) while (!*done) laps++;
  if (is("hashes")) while (!*done) laps = laps & 1 ? laps * 3 + 1 : laps / 2 + 7;
  if (is("stat")) while (!*done) stat("/", &status);
  if (is("rdtsc")) while (!*done) laps = __rdtsc();
  // On arm64 before 8.1, each attempt is an exclusive pair that succeeds.
  if (is("exclusive")) while (!__atomic_fetch_or(done, 0, __ATOMIC_SEQ_CST)) {}
  for (int seen = !is("mutex"); !seen; pthread_mutex_unlock(&lock)) {
    pthread_mutex_lock(&lock);
    seen = *done;
  }
}

// These end by themselves, so to preempt them would make the run depend on the machine's speed.
static void compute(void) {
  static char text[1 << 24];
  for (laps = 0; laps < 30000000;) laps++;
  for (unsigned long i = 0; i != 300000000; i += 3) __asm__ volatile("");
  for (unsigned long i = 0; i < 100000000ul << 12; i += 4096) __asm__ volatile("");
  for (volatile double x = 0; x < 2e7;) x += 1;
  memset(text, 'x', sizeof text - 1);
  for (int i = 0; i < 6; i++)
    for (volatile char *next = text; *next;) next++;
}

#ifdef __aarch64__
// RNDR and RNDRRS.
static void draw(void) { printf("drew %lx %lx\n", READ("s3_3_c2_c4_0"), READ("s3_3_c2_c4_1")); }

// Reads the counter as the code of a JIT compiler would.
static void generate(void) {
  static const unsigned code[] = {0xd53be040, 0xd65f03c0};
  char *page = memcpy(mmap(0, 4096, PROT_READ | PROT_WRITE | PROT_EXEC, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0), code, 8);
  __builtin___clear_cache(page, page + 8);
  printf("read %lu\n", ((unsigned long (*)(void))page)());
}
#else
__attribute__((target("rdrnd,rdseed"))) static void draw(void) {
  unsigned long long wide, seed;
  unsigned narrow;
  register unsigned long kept __asm__("r9") = -1;
  while (!_rdrand64_step(&wide) || !_rdrand32_step(&narrow) || !_rdseed64_step(&seed)) {}
  __asm__ volatile("rdrand %w0" : "+r"(kept) : : "cc");
  if (kept >> 16 != -1ul >> 16 || wide == seed) abort();
  // The bytes of rdrand as a constant, which must stay what it is.
  unsigned constant;
  __asm__ volatile("mov $0x72f0c70f, %0" : "=r"(constant));
  if (constant / 256 % 256 != 0xc7) abort();
  printf("drew %llx %x %llx\n", wide, narrow, seed);
}
#endif

static long long nanoseconds(void) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return now.tv_sec * 1000000000ll + now.tv_nsec;
}

// Measures the counter's rate over 10 ms until two measurements agree to five digits, as clock libraries do.
static void calibrate(void) {
  int rounds = 0;
  for (double rate = 1, last = 0; (rate > last ? rate - last : last - rate) > rate / 1e5; rounds++) {
    long long start = nanoseconds(), first = __rdtsc(), end, ticks;
    do end = nanoseconds(), ticks = __rdtsc() - first;
    while (end - start < 10000000);
    last = rate;
    rate = (double)ticks / (end - start);
  }
  printf("rounds %d\n", rounds);
}

// Compares the cost of sched_getcpu with that of a plain load, as .NET does: each loop doubles until it takes 1 us.
static void compare_speeds(void) {
  long longest = 0;
  for (int round = 0; round < 20; round++) {
    long count = 8;
    for (long long took = 0; took <= 1000 && count < 1 << 24;) {
      long long start = nanoseconds();
      for (long i = count *= 2; i > 0; i--) laps = round % 2 ? *done : sched_getcpu();
      took = nanoseconds() - start;
    }
    if (count > longest) longest = count;
  }
  printf("longest %ld\n", longest);
}

int main(int count, char **words) {
  mode = count > 1 ? words[1] : "";
  done = mmap(0, 4096, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  struct timespec start, end;
  clock_gettime(CLOCK_MONOTONIC, &start);
  pthread_t other;
  sigset_t trap, blocked;
  sigemptyset(&trap);
  sigaddset(&trap, SIGTRAP);
  signal(SIGTRAP, finish);
  sigprocmask(SIG_BLOCK, &trap, 0);
  signal(SIGALRM, finish);
  if (is("signal")) ualarm(30000, 0);
  else if (!is("process")) pthread_create(&other, 0, finish_later, 0);
  else if (fork() == 0) _exit(finish_later(0) != 0);
  if (is("draws")) draw();
  else if (is("computes")) compute();
  else if (is("calibrates")) calibrate();
  else if (is("compares")) compare_speeds();
#ifdef __aarch64__
  else if (is("generates")) generate();
#endif
  else spin();
  clock_gettime(CLOCK_MONOTONIC, &end);
  // Single steps must have left no trace.
  sigprocmask(SIG_BLOCK, 0, &blocked);
  if (!sigismember(&blocked, SIGTRAP) || signal(SIGTRAP, SIG_DFL) != finish) abort();
  printf("took %ld\n", (end.tv_sec - start.tv_sec) * 1000000000 + end.tv_nsec - start.tv_nsec);
}
