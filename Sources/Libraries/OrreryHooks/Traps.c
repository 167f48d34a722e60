// Lets the scheduler report on a run that traps, before the process ends as it would have.
#include "Fiber.h"
#include <signal.h>

static struct sigaction earlier[NSIG];

// A trap is an instruction of the program, and so comes at a place where the program could have made any call.
static void report(int number, siginfo_t *info, void *context) {
#ifdef HAS_FIBERS
  if (orrery_fiber) orrery_fiber->trap = ((ucontext_t *)context)->uc_mcontext.gregs[REG_RIP];
#endif
  OrreryWorld *world = orrery_enter(NULL);
  if (world) orrery_callbacks.did_trap(world->scheduler);
  // The instruction now traps again, and `abort` raises its signal again.
  sigaction(number, earlier + number, NULL);
  if (number != SIGILL) raise(number);
}

void orrery_watch_traps(void) {
  struct sigaction action = {.sa_sigaction = report, .sa_flags = SA_SIGINFO | SA_NODEFER};
  int numbers[] = {SIGILL, SIGTRAP, SIGABRT};
  for (int place = 0; place < 3; place++) sigaction(numbers[place], &action, earlier + numbers[place]);
}
