// Forks of the supervisor itself, which Swift does not offer.
#include "CSupervisor.h"

#include <pthread.h>
#include <signal.h>
#include <unistd.h>
#ifdef __linux__
#include <sys/prctl.h>
#endif

static pthread_mutex_t gate = PTHREAD_MUTEX_INITIALIZER;

void orrery_hold_forks(void) { pthread_mutex_lock(&gate); }

void orrery_release_forks(void) { pthread_mutex_unlock(&gate); }

int orrery_fork(void) {
  orrery_hold_forks();
  pid_t parent = getpid(), child = fork();
  orrery_release_forks();
  if (child != 0) return child;
#ifdef __linux__
  if (prctl(PR_SET_PDEATHSIG, SIGKILL)) _exit(1);
#endif
  if (getppid() != parent) _exit(1);
  return 0;
}
