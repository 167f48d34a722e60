// Clocks, timers, randomness and the machine.
#include <elf.h>

#include "runtime.h"

static long auxiliary_value(long key) {
  long *entry = auxiliary;
  while (entry[0] && entry[0] != key) entry += 2;
  return entry[1];
}

/// Calls a function of the vDSO, whose symbols lie just before their names.
static long vdso(const char *name, long a, long b) {
  char *base = (char *)auxiliary_value(AT_SYSINFO_EHDR), *texts = 0;
  Elf64_Phdr *segment = (void *)(base + ((Elf64_Ehdr *)base)->e_phoff);
  Elf64_Sym *symbol = 0;
  while (segment->p_type != PT_DYNAMIC) segment++;
  for (Elf64_Dyn *entry = (void *)(base + segment->p_offset); entry->d_tag; entry++) {
    if (entry->d_tag == DT_STRTAB) texts = base + entry->d_un.d_ptr;
    if (entry->d_tag == DT_SYMTAB) symbol = (void *)(base + entry->d_un.d_ptr);
  }
  while (!same(texts + symbol->st_name, name)) symbol++;
  return ((long (*)(long, long, long))(base + symbol->st_value))(a, b, 0);
}

static void fast_clocks(void) {
  // More readings than go without a trap, with and without calls between them.
  for (int round = 0; round < 100; round++) {
    vdso("__vdso_clock_gettime", round < 12 ? round : round % 2, (long)out);
    show(out, 16, 0);
    if (round > 70) CALL(getpid);
  }
  const char *others[] = {"__vdso_gettimeofday", "__vdso_time", "__vdso_getcpu"};
  for (int place = 0; place < 3; place++) wipe(), show(out, 16, see(others[place], vdso(others[place], (long)out, 0)));
  wipe(), show(out, 16, see("__vdso_clock_getres", vdso("__vdso_clock_getres", CLOCK_MONOTONIC, (long)out)));
  unsigned low, high, processor;
  __asm__ volatile("rdtsc" : "=a"(low), "=d"(high));
  see("rdtsc", (long)high << 32 | low);
  __asm__ volatile("rdtscp" : "=a"(low), "=d"(high), "=c"(processor));
  see("rdtscp", ((long)high << 32 | low) + processor);
}

void clocks(void) {
  for (int clock = -2; clock < 12; clock++) GET(24, clock_gettime, clock, out);
  SEE(clock_gettime, CLOCK_MONOTONIC, 8);
  GET(24, clock_getres, CLOCK_REALTIME, out);
  SEE(clock_getres, CLOCK_REALTIME, 0);
  GET(32, gettimeofday, out, out + 16);
  GET(16, time, out);
  SEE(time, 0);
  // The supervisor skips a short sleep, and waits for the world in a long one.
  for (long time = 0; time < 20 * MS; time = 3 * time + 7 * US) GET(16, nanosleep, SPAN(time), out);
  SEE(nanosleep, WORDS(0, SECOND));
  SEE(nanosleep, WORDS(-1, 0));
  SEE(clock_nanosleep, CLOCK_MONOTONIC, 0, SPAN(MS), 0);
  for (int clock = CLOCK_REALTIME; clock <= CLOCK_MONOTONIC; clock++) {
    long end = now(clock) + MS;
    SEE(clock_nanosleep, clock, TIMER_ABSTIME, SPAN(end), 0);
    SEE(clock_nanosleep, clock, TIMER_ABSTIME, SPAN(1), 0);
  }
  fast_clocks();
}

static void timer_files(void) {
  SEE(timerfd_create, CLOCK_PROCESS_CPUTIME_ID, 0);
  SEE(timerfd_create, CLOCK_MONOTONIC, 1);
  long timer = SEE(timerfd_create, CLOCK_MONOTONIC, 0), wall = SEE(timerfd_create, CLOCK_REALTIME, O_NONBLOCK);
  SEE(read, wall, out, 8);
  GET(40, timerfd_settime, timer, 0, TIMER(MS, 300 * US), out);
  GET(16, read, timer, out, 16);
  nap(2 * MS);
  GET(40, timerfd_gettime, timer, out);
  SEE(read, timer, out, 4);
  long copy = SEE(dup, timer);
  GET(16, readv, copy, WORDS((long)out, 8), 1);
  copy = SEE(fcntl, timer, F_DUPFD_CLOEXEC, 20);
  GET(40, timerfd_settime, copy, 0, TIMER(0, 0), out);
  SEE(write, timer, out, 8);
  long past = now(CLOCK_REALTIME) - 25 * MS;
  SEE(timerfd_settime, wall, 1, TIMER(past, 10 * MS), 0);
  GET(8, read, wall, out, 8);
  SEE(poll, INTS(wall, POLLIN), 1, -1);
  SEE(timerfd_settime, wall, 0, WORDS(0, 0, 0, -1), 0);
  SEE(timerfd_settime, 0, 0, TIMER(1, 0), 0);
  SEE(timerfd_gettime, 99, out);
}

void timers(void) {
  handle(SIGALRM, 0);
  SEE(alarm, 5);
  GET(40, getitimer, ITIMER_REAL, out);
  SEE(alarm, 0);
  GET(40, setitimer, ITIMER_REAL, WORDS(0, 700, 0, 400), out);
  for (int round = 0; round < 3; round++) SEE(pause);
  GET(40, setitimer, ITIMER_REAL, WORDS(0, 0, 0, 0), out);
  GET(40, setitimer, ITIMER_PROF, WORDS(100, 1, 100, 1), out);
  GET(40, getitimer, ITIMER_PROF, out);
  timer_files();

  CALL(rt_sigprocmask, SIG_BLOCK, MASK(40), 0, 8);
  int thread = CALL(gettid);
  GET(8, timer_create, CLOCK_MONOTONIC, 0, out);
  GET(8, timer_create, CLOCK_REALTIME, ((int[16]){7, 8, 40, SIGEV_SIGNAL}), out);
  GET(8, timer_create, CLOCK_MONOTONIC, ((int[16]){9, 0, SIGALRM, SIGEV_THREAD_ID, thread}), out);
  GET(8, timer_create, CLOCK_MONOTONIC, ((int[16]){0, 0, 0, SIGEV_NONE}), out);
  SEE(timer_create, CLOCK_MONOTONIC, ((int[16]){0, 0, 99, SIGEV_SIGNAL}), out);
  SEE(timer_create, CLOCK_MONOTONIC, ((int[16]){0, 0, 40, SIGEV_THREAD_ID, 1}), out);
  for (int timer = 0; timer < 4; timer++)
    GET(40, timer_settime, timer, 0, TIMER((timer + 1) * MS, timer % 2 * MS), out);
  for (int round = 0; round < 3; round++) SEE(nanosleep, SPAN(5 * MS), 0);
  wipe(), SEE(rt_sigtimedwait, MASK(40), out, 0, 8), show_signal(out);
  SEE(timer_getoverrun, 1);
  SEE(rt_sigtimedwait, MASK(40), 0, 0, 8);
  for (int timer = 0; timer < 5; timer++) {
    GET(40, timer_gettime, timer, out);
    SEE(timer_delete, timer);
  }
}

void machine(void) {
  show((void *)auxiliary_value(AT_RANDOM), 16, 0);
  GET(24, getrandom, out, 13, 0);
  SEE(getrandom, 8, 8, 0);
  long random = SEE(open, "/dev/urandom", O_RDONLY);
  GET(16, read, random, out, 9);
  GET(16, pread64, random, out, 5, 3);
  GET(24, readv, random, WORDS((long)out, 3, (long)out + 8, 10), 2);
  GET(24, sched_getaffinity, 0, 128, out);
  SEE(sched_getaffinity, 0, 4, out);
  SEE(sched_setaffinity, 0, 8, WORDS(2));
  GET(16, getcpu, out, out + 8, 0);
  GET(152, getrusage, 0, out);
  GET(120, sysinfo, out);
  GET(40, times, out);
  long own = SEE(getpid);
  SEE(getppid), SEE(gettid), SEE(getpgrp), SEE(getpgid, 0), SEE(getsid, 0), SEE(setpgid, 0, 0), SEE(setsid);
  for (long named = 0; named <= own; named += own) {
    long nice = 20 - CALL(getpriority, 0, named), policy = CALL(sched_getscheduler, named);
    TRY(getpriority, 0, named), TRY(setpriority, 0, named, nice);
    TRY(sched_getparam, named, out), TRY(sched_setparam, named, out);
    TRY(sched_getscheduler, named), TRY(sched_setscheduler, named, policy, out);
    TRY(sched_getattr, named, out, 48, 0), TRY(sched_setattr, named, out, 0);
    TRY(prlimit64, named, 7, 0, out);
  }
  SEE(sched_getscheduler, own + 999);
  // The seed alone decides these addresses.
  long small = CALL(mmap, 0, 4096, PROT_READ, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  SEE(mremap, small, 4096, 4 << 20, MREMAP_MAYMOVE);
  long large = SEE(mmap, 0, 4 << 20, PROT_READ, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  SEE(madvise, large, 4096, /* MADV_GUARD_INSTALL */ 102), SEE(membarrier, 512, 0, 0);
}

/// Waits without sleeping, which the supervisor speeds up.
void busy(void) {
  long rounds = 0;
  for (long end = now(CLOCK_MONOTONIC) + 5 * MS; now(CLOCK_MONOTONIC) < end; rounds++) {
    if (rounds % 4 == 1) CALL(sched_yield);
    if (rounds % 4 == 2) CALL(time, 0);
    if (rounds % 4 == 3) CALL(gettimeofday, out, 0);
  }
  see("rounds", rounds);
  nap(MS);
  int ends[2];
  SEE(pipe2, ends, O_NONBLOCK);
  for (int round = 0; round < 23; round++) SEE(poll, INTS(ends[0], POLLIN), 1, 0);
  LATER(write, ends[1], "x", 1);
  for (int round = 0; round < 4; round++) SEE(read, ends[0], out, 1);
}

/// So many calls that are no polls count as busy waiting too.
void spinning(void) {
  for (int round = 0; round < 15000; round++) CALL(getppid);
}
