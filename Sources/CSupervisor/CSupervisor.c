#define _GNU_SOURCE
#include "CSupervisor.h"
#include <errno.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#if defined(__linux__) && defined(__x86_64__) && !defined(ORRERY_WITHOUT_SUPERVISION)
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sys/personality.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>

const int orrery_can_supervise = 1;

long orrery_syscall(long number, long a, long b, long c, long d, long e, long f) {
  long result = syscall(number, a, b, c, d, e, f);
  return result == -1 ? -errno : result;
}

static const char *submit(const unsigned long *filter, unsigned short length, pid_t parent) {
  struct sock_fprog program = {length, (struct sock_filter *)filter};
  // Until the tracer has set PTRACE_O_EXITKILL, this is what ends the child with it.
  if (prctl(PR_SET_PDEATHSIG, SIGKILL) || getppid() != parent) return "prctl";
  if (personality(ADDR_NO_RANDOMIZE) < 0) return "personality";
  if (ptrace(PTRACE_TRACEME, 0, 0, 0)) return "ptrace";
  if (prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) || prctl(PR_SET_TSC, PR_TSC_SIGSEGV)) return "prctl";
  return prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &program) ? "seccomp" : 0;
}
#else
const int orrery_can_supervise = 0;

long orrery_syscall(long number, long a, long b, long c, long d, long e, long f) { return -ENOSYS; }

static const char *submit(const unsigned long *filter, unsigned short length, pid_t parent) {
  errno = ENOSYS;
  return "ptrace";
}
#endif

/// Runs in the child, which shares its parent's memory: async-signal-safe calls only.
static const char *prepare(const char *directory, const int *streams, int group) {
  struct sigaction standard = {.sa_handler = SIG_DFL};
  for (int number = 1; number < NSIG; number++) sigaction(number, &standard, 0);
  if (setpgid(0, group)) return "setpgid";
  if (chdir(directory)) return "chdir";
  for (int number = 0; number < 3; number++)
    if (dup2(streams[number], number) < 0) return "dup2";
  if (orrery_syscall(/* close_range */ 436, 3, ~0U, 0, 0, 0, 0) < 0)
    for (int number = 3; number < 1024; number++) close(number);
  sigset_t none;
  sigemptyset(&none);
  return sigprocmask(SIG_SETMASK, &none, 0) ? "sigprocmask" : 0;
}

int orrery_spawn(const char *path, char *const *words, char *const *environment, const char *directory,
                 const int *streams, int group, const unsigned long *filter, unsigned short filter_length,
                 const char **step) {
  const char *volatile failed = 0;
  volatile int code = 0;
  sigset_t all, before;
  sigfillset(&all);
  pthread_sigmask(SIG_SETMASK, &all, &before);
  pid_t parent = getpid(), child = vfork();
  if (child == 0) {
    failed = prepare(directory, streams, group);
    if (!failed && filter) failed = submit(filter, filter_length, parent);
    if (!failed) execve(path, words, environment), failed = "execve";
    code = errno;
    _exit(127);
  }
  if (child < 0) failed = "vfork", code = errno;
  pthread_sigmask(SIG_SETMASK, &before, 0);
  if (child > 0 && failed) waitpid(child, 0, 0);
  *step = failed;
  return failed ? -code : child;
}
