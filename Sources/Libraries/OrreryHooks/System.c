// Clocks, randomness, hash order and threads. On Linux a program's definitions hide those of its shared libraries,
// also from each other; on other systems they do not, and only the injected clock and generator are simulated.
#include "Fiber.h"

#ifdef __linux__
#include <errno.h>
#include <linux/fcntl.h>
#include <semaphore.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/types.h>
#include <time.h>
#include <unistd.h>

static OrreryWorld *system_world(void) { return orrery_simulates_system ? calling_world() : NULL; }

int clock_gettime(clockid_t clock, struct timespec *time) {
  OrreryWorld *world = system_world();
  bool is_processor_time = clock < 0 || clock == CLOCK_PROCESS_CPUTIME_ID || clock == CLOCK_THREAD_CPUTIME_ID;
  if (!world || is_processor_time) return NEXT(clock_gettime)(clock, time);
  bool is_wall = clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE || clock == CLOCK_TAI;
  int64_t now = is_wall ? world->wall : world->monotonic;
  *time = (struct timespec){now / 1000000000, now % 1000000000};
  return 0;
}

// A deadline on a virtual clock would never come. The wait may be for another thread, so the run is void.
static int time_out(OrreryWorld *world, const struct timespec *deadline) {
  orrery_escape(world, "it blocked its thread until a timeout");
  int64_t end = deadline->tv_sec < INT32_MAX * 2L ? deadline->tv_sec * 1000000000L + deadline->tv_nsec : world->wall;
  int64_t span = end - (end > world->wall / 2 ? world->wall : world->monotonic) + 1000;
  if (span > 0) world->wall += span, world->monotonic += span;
  return ETIMEDOUT;
}

int nanosleep(const struct timespec *span, struct timespec *rest) {
  OrreryWorld *world = system_world();
  if (!world) return NEXT(nanosleep)(span, rest);
  int64_t end = world->wall + span->tv_nsec;
  time_out(world, &(struct timespec){span->tv_sec + end / 1000000000, end % 1000000000});
  return 0;
}

int sem_timedwait(sem_t *semaphore, const struct timespec *deadline) {
  OrreryWorld *world = system_world();
  if (!world) return NEXT(sem_timedwait)(semaphore, deadline);
#ifdef HAS_FIBERS
  if (orrery_await_semaphore(semaphore, true)) return 0;
#endif
  errno = time_out(world, deadline);
  return -1;
}

int pthread_cond_timedwait(pthread_cond_t *condition, pthread_mutex_t *mutex, const struct timespec *deadline) {
  OrreryWorld *world = system_world();
  return world ? time_out(world, deadline) : NEXT(pthread_cond_timedwait)(condition, mutex, deadline);
}

static void fill(OrreryWorld *world, char *bytes, size_t count) {
  for (size_t done = 0; done < count; done += 8) {
    uint64_t bits = orrery_callbacks.random(world->scheduler);
    memcpy(bytes + done, &bits, count - done < 8 ? count - done : 8);
  }
}

void swift_stdlib_random(void *bytes, size_t count) {
  OrreryWorld *world = system_world();
  return world ? fill(world, bytes, count) : NEXT(swift_stdlib_random)(bytes, count);
}

// Unoptimised code draws inside the standard library, which calls its own `swift_stdlib_random`.
long syscall(long number, ...) {
  va_list list;
  va_start(list, number);
  long words[6];
  for (int place = 0; place < 6; place++) words[place] = va_arg(list, long);
  va_end(list);
  OrreryWorld *world = system_world();
  if (world && number == SYS_getrandom) {
    fill(world, (char *)words[0], words[1]);
    return words[1];
  }
  return NEXT(syscall)(number, words[0], words[1], words[2], words[3], words[4], words[5]);
}

// `UUID()` opens the random device anew each time. Other callers might keep it open, and get the real one.
int open(const char *path, int flags, ...) {
  va_list list;
  va_start(list, flags);
  mode_t mode = va_arg(list, mode_t);
  va_end(list);
  OrreryWorld *world = system_world();
  Dl_info caller;
  if (!world || strcmp(path, "/dev/urandom") || !dladdr(__builtin_return_address(0), &caller)
      || !strstr(caller.dli_fname, "libFoundation")) {
    return NEXT(open)(path, flags, mode);
  }
  char bytes[16];
  fill(world, bytes, sizeof bytes);
  int file = memfd_create("uuid", MFD_CLOEXEC);
  if (file < 0 || pwrite(file, bytes, sizeof bytes, 0) < 0) orrery_escape(world, "a UUID could not be seeded");
  return file;
}

// Hash seeds cannot change once a table exists, so they are fixed for the whole process before `main`.
extern struct {
  uint64_t seeds[2];
  bool is_deterministic;
} _swift_stdlib_Hashing_parameters;

__attribute__((constructor)) static void fix_hash_order(void) {
  if (!orrery_simulates_system) return;
  _swift_stdlib_Hashing_parameters.seeds[0] = _swift_stdlib_Hashing_parameters.seeds[1] = 0;
  _swift_stdlib_Hashing_parameters.is_deterministic = true;
}

// These hand work to another thread. All take at most five arguments, each in an integer register.
#define ESCAPES(name, how)                                       \
  long name(long a, long b, long c, long d, long e) {            \
    OrreryWorld *world = orrery_enter(NULL);                     \
    if (world && orrery_simulates_system)                        \
      orrery_escape(world, how " (" #name ")");                  \
    long result = NEXT(name)(a, b, c, d, e);                     \
    orrery_enter(world);                                         \
    return result;                                               \
  }
#define DISPATCHES(name) ESCAPES(name, "it was handed to Dispatch")

DISPATCHES(dispatch_async)
DISPATCHES(dispatch_async_f)
DISPATCHES(dispatch_barrier_async)
DISPATCHES(dispatch_barrier_async_f)
DISPATCHES(dispatch_after)
DISPATCHES(dispatch_after_f)
DISPATCHES(dispatch_apply)
DISPATCHES(dispatch_group_async)
DISPATCHES(dispatch_group_notify)
DISPATCHES(dispatch_activate)
DISPATCHES(dispatch_resume)
DISPATCHES(dispatch_io_read)
DISPATCHES(dispatch_io_write)
DISPATCHES(dispatch_read)
DISPATCHES(dispatch_write)
#pragma clang diagnostic ignored "-Wincompatible-library-redeclaration"
#pragma clang diagnostic ignored "-Wbuiltin-requires-header"
ESCAPES(pthread_create, "a thread was started")

void orrery_name_thread(uint64_t seed) {
  char name[16];
  bool fits = snprintf(name, sizeof name, "seed %llu", (unsigned long long)seed) < (int)sizeof name;
  prctl(PR_SET_NAME, fits ? name : "explore");
}
#else
void orrery_name_thread(uint64_t seed) {}
#endif
