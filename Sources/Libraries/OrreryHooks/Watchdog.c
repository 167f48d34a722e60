// Ends a job whose thread sleeps or spins for good. A signal takes the thread from the job's stack back to its scheduler.
#include "Fiber.h"

#ifdef HAS_FIBERS
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

#define SIGNAL (SIGRTMAX - 3)
enum { LOOKS_PER_SECOND = 4, MOST_LOOKS = ORRERY_PATIENCE * LOOKS_PER_SECOND };

/// One for each thread that has run a job; none is freed.
typedef struct Watch {
  pid_t thread;
  /// It is odd during a job.
  _Atomic long beat, seen;
  _Atomic int looks, blocked_looks;
  struct Watch *next;
} Watch;

static _Atomic(Watch *) watches;
static _Thread_local Watch *own;

static void abandon(int number, siginfo_t *info, void *context) {
  if (!orrery_fiber || own->beat != own->seen || orrery_thread_world != orrery_fiber->world) return;
  greg_t *registers = ((ucontext_t *)context)->uc_mcontext.gregs;
  // A job that computes is left alone, unless it may be spinning for one that is suspended.
  bool may_spin = orrery_fiber->world->preempted && contains(orrery_program_code, (void *)registers[REG_RIP]);
  if (own->blocked_looks < MOST_LOOKS && !may_spin) return;
  orrery_fiber->interrupted = (uintptr_t *)registers[REG_RSP];
  orrery_suspend(orrery_stuck);
}

// A thread that computes, sleeps for a time or stands in a debugger is not blocked.
static bool is_blocked(pid_t thread) {
  char path[64];
  snprintf(path, sizeof path, "/proc/self/task/%d/syscall", thread);
  FILE *file = fopen(path, "re");
  long call = -1;
  if (file) fscanf(file, "%ld", &call), fclose(file);
  return call == SYS_futex || call == SYS_read || call == SYS_poll || call == SYS_recvfrom || call == SYS_pause;
}

static void *patrol(void *unused) {
  for (;; usleep(1000000 / LOOKS_PER_SECOND))
    for (Watch *watch = watches; watch; watch = watch->next) {
      long beat = watch->beat;
      watch->looks = beat & 1 && beat == watch->seen ? watch->looks + 1 : 0;
      watch->blocked_looks = watch->looks && is_blocked(watch->thread) ? watch->blocked_looks + 1 : 0;
      watch->seen = beat;
      if (watch->blocked_looks == MOST_LOOKS || (watch->looks > MOST_LOOKS && !watch->blocked_looks))
        tgkill(getpid(), watch->thread, SIGNAL);
    }
}

static void start_patrol(void) {
  struct sigaction action = {.sa_sigaction = abandon, .sa_flags = SA_SIGINFO | SA_NODEFER | SA_RESTART};
  sigaction(SIGNAL, &action, NULL);
  pthread_t thread;
  NEXT(pthread_create)(&thread, NULL, patrol, NULL);
}

static void enrol(void) {
  static pthread_once_t once = PTHREAD_ONCE_INIT;
  pthread_once(&once, start_patrol);
  // Dispatch blocks most signals on its threads.
  sigset_t one;
  sigemptyset(&one), sigaddset(&one, SIGNAL), pthread_sigmask(SIG_UNBLOCK, &one, NULL);
  own = calloc(1, sizeof *own);
  own->thread = gettid();
  while (!__c11_atomic_compare_exchange_weak(&watches, &own->next, own, __ATOMIC_SEQ_CST, __ATOMIC_SEQ_CST)) {}
}

void orrery_beat(bool is_in_job) {
  if (!own) enrol();
  __c11_atomic_store(&own->beat, (own->beat | 1) + 1 + is_in_job, __ATOMIC_RELAXED);
}
#endif
