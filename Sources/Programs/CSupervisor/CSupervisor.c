#define _GNU_SOURCE
#include "CSupervisor.h"
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

/// The call that kept a child from starting, and its errno; no call if it started.
struct failure {
  const char *step;
  int code;
};

/// What a child is to become.
struct plan {
  const char *path, *directory;
  char *const *words, *const *environment;
  const int *streams;
  int group;
  const unsigned long *filter;
  unsigned short filter_length;
  const struct orrery_sandbox *sandbox;
};

/// Runs in the child, which may share its parent's memory: async-signal-safe calls only.
static const char *prepare(const struct plan *plan) {
  struct sigaction standard = {.sa_handler = SIG_DFL};
  for (int number = 1; number < NSIG; number++) sigaction(number, &standard, 0);
  if (setpgid(0, plan->group)) return "setpgid";
  if (chdir(plan->directory)) return "chdir";
  for (int number = 0; number < 3; number++)
    if (dup2(plan->streams[number], number) < 0) return "dup2";
  if (orrery_syscall(/* close_range */ 436, 3, ~0U, 0, 0, 0, 0) < 0)
    for (int number = 3; number < 1024; number++) fcntl(number, F_SETFD, FD_CLOEXEC);
  sigset_t none;
  sigemptyset(&none);
  return sigprocmask(SIG_SETMASK, &none, 0) ? "sigprocmask" : 0;
}

#if defined(__linux__) && (defined(__x86_64__) || defined(__aarch64__)) && !defined(ORRERY_WITHOUT_SUPERVISION)
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <linux/securebits.h>
#include <poll.h>
#include <sched.h>
#include <string.h>
#include <sys/auxv.h>
#include <sys/mount.h>
#include <sys/personality.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/stat.h>
#include <sys/syscall.h>

const int orrery_can_supervise = 1;

const void *orrery_vdso(void) { return (const void *)getauxval(AT_SYSINFO_EHDR); }

unsigned long orrery_capabilities(void) { return getauxval(AT_HWCAP); }

#ifdef __x86_64__
#include <cpuid.h>

void orrery_cpuid(unsigned leaf, unsigned subleaf, unsigned *words) {
  __cpuid_count(leaf, subleaf, words[0], words[1], words[2], words[3]);
}

static int trap_counter(void) { return prctl(PR_SET_TSC, PR_TSC_SIGSEGV); }
#else
/// Exec would reset it, so the tracer does that afterwards.
static int trap_counter(void) { return 0; }
#endif

long orrery_syscall(long number, long a, long b, long c, long d, long e, long f) {
  long result = syscall(number, a, b, c, d, e, f);
  return result == -1 ? -errno : result;
}

#define LIMIT(resource, value) {#resource, resource, value}
static const struct {
  const char *name;
  int resource;
  rlim_t value;
} limits[] = {
    LIMIT(RLIMIT_NOFILE, 4096),         LIMIT(RLIMIT_STACK, 8 << 20),        LIMIT(RLIMIT_CORE, 0),
    LIMIT(RLIMIT_NPROC, 4096),          LIMIT(RLIMIT_SIGPENDING, 4096),      LIMIT(RLIMIT_MEMLOCK, 8 << 20),
    LIMIT(RLIMIT_MSGQUEUE, 819200),     LIMIT(RLIMIT_NICE, 0),               LIMIT(RLIMIT_RTPRIO, 0),
    LIMIT(RLIMIT_AS, RLIM_INFINITY),    LIMIT(RLIMIT_DATA, RLIM_INFINITY),   LIMIT(RLIMIT_RSS, RLIM_INFINITY),
    LIMIT(RLIMIT_CPU, RLIM_INFINITY),   LIMIT(RLIMIT_FSIZE, RLIM_INFINITY),  LIMIT(RLIMIT_LOCKS, RLIM_INFINITY),
    LIMIT(RLIMIT_RTTIME, RLIM_INFINITY),
};

const char *orrery_node_limit(int place, unsigned long *usual, unsigned long *granted) {
  if (place >= (int)(sizeof limits / sizeof *limits)) return 0;
  struct rlimit own = {0, RLIM_INFINITY};
  getrlimit(limits[place].resource, &own);
  *usual = limits[place].value;
  *granted = own.rlim_max < *usual ? own.rlim_max : *usual;
  return limits[place].name;
}

static const int node_namespaces = CLONE_NEWNS | CLONE_NEWNET | CLONE_NEWIPC | CLONE_NEWUTS;

static const char *make_namespaces(const struct orrery_sandbox *sandbox, int kinds) {
  if (unshare(kinds)) return "unshare";
  if (sethostname(sandbox->host_name, strlen(sandbox->host_name))) return "sethostname";
  for (int place = 0; place < sandbox->mount_count; place++)
    if (orrery_attach(sandbox->mounts + place)) return "mount";
  if (chdir(sandbox->root) || syscall(SYS_pivot_root, ".", ".") || umount2(".", MNT_DETACH)) return "pivot_root";
  return 0;
}

static void set_limits(const struct orrery_sandbox *sandbox) {
  unsigned long usual, granted;
  struct rlimit files, tasks;
  getrlimit(RLIMIT_NOFILE, &files);
  getrlimit(RLIMIT_NPROC, &tasks);
  for (int place = 0; orrery_node_limit(place, &usual, &granted); place++) {
    if (limits[place].resource == RLIMIT_NOFILE && sandbox->descriptors)
      granted = files.rlim_max < sandbox->descriptors ? files.rlim_max : sandbox->descriptors;
    if (limits[place].resource == RLIMIT_NPROC && 2 * sandbox->threads > usual)
      granted = tasks.rlim_max < 2 * sandbox->threads ? tasks.rlim_max : 2 * sandbox->threads;
    setrlimit(limits[place].resource, &(struct rlimit){granted, granted});
  }
  umask(022);
  // With huge pages, the machine would decide how much of a program's memory is resident.
  prctl(PR_SET_THP_DISABLE, 1, 0, 0, 0);
  // The supervisor may have the trap on, and nobody would emulate the instruction for a child that is not traced.
  prctl(PR_SET_TSC, PR_TSC_ENABLE);
}

static const char *confine(const struct orrery_sandbox *sandbox) {
  if (orrery_enter(&sandbox->space)) return "setns";
  if (sandbox->joined >= 0 && setns(sandbox->joined, node_namespaces)) return "setns";
  const char *step = sandbox->joined < 0 ? make_namespaces(sandbox, node_namespaces) : 0;
  if (!step) set_limits(sandbox);
  return step;
}

static const char *submit(const unsigned long *filter, unsigned short length, pid_t parent) {
  struct sock_fprog program = {length, (struct sock_filter *)filter};
  // Until the tracer has set PTRACE_O_EXITKILL, this is what ends the child with it.
  if (prctl(PR_SET_PDEATHSIG, SIGKILL) || getppid() != parent) return "prctl";
  if (personality(ADDR_NO_RANDOMIZE) < 0) return "personality";
  if (ptrace(PTRACE_TRACEME, 0, 0, 0)) return "ptrace";
  if (prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) || trap_counter()) return "prctl";
  // Without a filter it is meant for a debugger, which Yama lets attach only if asked; elsewhere this fails.
  if (!length) return prctl(PR_SET_PTRACER, PR_SET_PTRACER_ANY), (const char *)0;
  return prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &program) ? "seccomp" : 0;
}

/// The child reports through the memory that vfork shares: under its filter it could not write to a pipe.
static pid_t start(const struct plan *plan, volatile struct failure *failure) {
  pid_t parent = getpid(), child = vfork();
  if (child == 0) {
    const char *step = plan->sandbox ? confine(plan->sandbox) : 0;
    if (!step) step = prepare(plan);
    if (!step && plan->filter) step = submit(plan->filter, plan->filter_length, parent);
    if (!step) syscall(SYS_execveat, AT_FDCWD, plan->path, plan->words, plan->environment, 0, ORRERY_FIRST_EXEC);
    if (!step) step = "execve";
    *failure = (struct failure){step, errno};
    _exit(127);
  }
  if (child < 0) *failure = (struct failure){"vfork", errno};
  return child;
}

static int attach_tree(int tree, const char *path) {
  return syscall(/* move_mount */ 429, tree, "", AT_FDCWD, path, /* MOVE_MOUNT_F_EMPTY_PATH */ 4);
}

/// Returns a detached, read-only `/sys` with the interfaces of the caller's network and the machine's cgroups, or -1.
///
/// Linux mounts a sysfs only where one is in plain view. A space has covered the machine's, so this comes before
/// entering that, and leaves the caller in a mount namespace of its own.
static int detach_sysfs(void) {
  const int whole_copy = /* OPEN_TREE_CLONE */ 1 | /* AT_RECURSIVE */ 0x8000 | O_CLOEXEC;
  unsigned long sealed[4] = {/* MOUNT_ATTR_RDONLY */ 1, 0, MS_PRIVATE};
  if (unshare(CLONE_NEWNS) || mount(0, "/", 0, MS_REC | MS_PRIVATE, 0)) return -1;
  int groups = syscall(/* open_tree */ 428, AT_FDCWD, "/sys/fs/cgroup", whole_copy);
  if (mount("sysfs", "/sys", "sysfs", MS_RDONLY | MS_NOSUID | MS_NODEV | MS_NOEXEC, 0)) return -1;
  if (groups >= 0 && attach_tree(groups, "/sys/fs/cgroup")) return -1;
  if (syscall(/* mount_setattr */ 442, AT_FDCWD, "/sys", /* AT_RECURSIVE */ 0x8000, sealed, sizeof sealed)) return -1;
  return syscall(/* open_tree */ 428, AT_FDCWD, "/sys", whole_copy);
}

/// The machine's root may change the kernel's settings without any capability, so for that user they are read-only.
static int seal_settings(void) {
  const char *paths[] = {"/proc/sys", "/proc/sysrq-trigger"};
  if (access("/proc/sys/vm/drop_caches", W_OK)) return 0;
  for (int place = 0; place < 2; place++)
    if (orrery_attach(&(struct orrery_mount){paths[place], paths[place], orrery_read_only}) && errno != ENOENT)
      return -1;
  return 0;
}

/// Process 1 of an untraced program's sandbox makes the mounts, and starts the program as its child.
static pid_t start_untraced(const struct plan *plan, int sysfs, volatile struct failure *failure) {
  const char *step = prctl(PR_SET_PDEATHSIG, SIGKILL) ? "prctl" : setsid() < 0 ? "setsid" : 0;
  if (!step) step = make_namespaces(plan->sandbox, node_namespaces & ~CLONE_NEWNET);
  if (!step && attach_tree(sysfs, "/sys")) step = "move_mount";
  if (!step && seal_settings()) step = "mount";
  // No supervisor refuses `mount` here, so even a node's root gets no capabilities.
  if (!step && (prctl(PR_SET_SECUREBITS, SECBIT_NOROOT) || prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0))) step = "prctl";
  if (step) return *failure = (struct failure){step, errno}, -1;
  set_limits(plan->sandbox);
  sigaction(SIGCHLD, &(struct sigaction){.sa_handler = SIG_DFL}, 0);
  pid_t child = vfork();
  if (child == 0) {
    step = prepare(plan);
    if (!step) execve(plan->path, plan->words, plan->environment), step = "execve";
    *failure = (struct failure){step, errno};
    _exit(127);
  }
  if (child < 0) *failure = (struct failure){"vfork", errno};
  return child;
}

/// The life of that process 1, which is a copy of a process with threads: async-signal-safe calls only.
static _Noreturn void be_process_one(const struct plan *plan, int sysfs, int report) {
  volatile struct failure failure = {0, 0};
  pid_t program = start_untraced(plan, sysfs, &failure), ended = 0;
  struct orrery_ending ending = {failure.step, failure.code};
  dup2(report, 0);
  orrery_syscall(/* close_range */ 436, 1, ~0U, 0, 0, 0, 0);
  // A parent that has died before `PR_SET_PDEATHSIG` has left the pipe without a reader.
  if (poll(&(struct pollfd){.fd = 0}, 1, 0)) _exit(1);
  while (!ending.step && ended != program && ended >= 0) ended = waitpid(-1, &ending.code, __WALL);
  if (write(0, &ending, sizeof ending) < 0) _exit(1);
  // The caller reads the network's counters through this process, and then kills it.
  for (;;) pause();
}

/// Only a child can enter the namespaces. It makes process 1 as its sibling, so that the caller can wait for that.
int orrery_spawn_untraced(const char *path, char *const *words, char *const *environment, const char *directory,
                          const int *streams, const struct orrery_sandbox *sandbox, const struct orrery_space *outer,
                          int network, int report, const char **step) {
  struct plan plan = {path, directory, words, environment, streams, .sandbox = sandbox};
  volatile struct failure failure = {0, 0};
  volatile pid_t first = -1;
  sigset_t all, before;
  sigfillset(&all);
  pthread_sigmask(SIG_SETMASK, &all, &before);
  pid_t child = vfork();
  if (child == 0) {
    int sysfs = -1;
    if (setns(outer->user, CLONE_NEWUSER) || setns(network, CLONE_NEWNET)) failure = (struct failure){"setns", errno};
    else if ((sysfs = detach_sysfs()) < 0) failure = (struct failure){"the mount of /sys", errno};
    else if (orrery_enter(&sandbox->space)) failure = (struct failure){"setns", errno};
    else if ((first = syscall(SYS_clone, CLONE_PARENT | CLONE_NEWPID | SIGCHLD, 0, 0, 0, 0)) < 0)
      failure = (struct failure){"clone", errno};
    if (first == 0) be_process_one(&plan, sysfs, report);
    _exit(0);
  }
  if (child < 0) failure = (struct failure){"vfork", errno};
  else waitpid(child, 0, 0);
  pthread_sigmask(SIG_SETMASK, &before, 0);
  *step = failure.step;
  return failure.step ? -failure.code : first;
}
#else
int orrery_spawn_untraced(const char *path, char *const *words, char *const *environment, const char *directory,
                          const int *streams, const struct orrery_sandbox *sandbox, const struct orrery_space *outer,
                          int network, int report, const char **step) {
  return *step = "clone", -ENOSYS;
}

const int orrery_can_supervise = 0;

const void *orrery_vdso(void) { return 0; }

unsigned long orrery_capabilities(void) { return 0; }

void orrery_cpuid(unsigned leaf, unsigned subleaf, unsigned *words) {}

long orrery_syscall(long number, long a, long b, long c, long d, long e, long f) { return -ENOSYS; }

const char *orrery_node_limit(int place, unsigned long *usual, unsigned long *granted) { return 0; }

/// The child reports through a pipe that a successful exec closes: on macOS, vfork shares no memory.
static pid_t start(const struct plan *plan, volatile struct failure *failure) {
  int ends[2];
  if (plan->filter) return *failure = (struct failure){"ptrace", ENOSYS}, -1;
  if (pipe(ends)) return *failure = (struct failure){"pipe", errno}, -1;
  for (int end = 0; end < 2; end++) fcntl(ends[end], F_SETFD, FD_CLOEXEC);
  struct failure report = {0, 0};
  pid_t child = fork();
  if (child == 0) {
    report.step = prepare(plan);
    if (!report.step) execve(plan->path, plan->words, plan->environment), report.step = "execve";
    report.code = errno;
    _exit(write(ends[1], &report, sizeof report) < 0 ? 126 : 127);
  }
  if (child < 0) report = (struct failure){"fork", errno};
  close(ends[1]);
  if (child > 0 && read(ends[0], &report, sizeof report) != sizeof report) report.step = 0;
  close(ends[0]);
  *failure = report;
  return child;
}
#endif

int orrery_spawn(const char *path, char *const *words, char *const *environment, const char *directory,
                 const int *streams, int group, const unsigned long *filter, unsigned short filter_length,
                 const struct orrery_sandbox *sandbox, const char **step) {
  struct plan plan = {path, directory, words, environment, streams, group, filter, filter_length, sandbox};
  volatile struct failure failure = {0, 0};
  sigset_t all, before;
  sigfillset(&all);
  pthread_sigmask(SIG_SETMASK, &all, &before);
  pid_t child = start(&plan, &failure);
  pthread_sigmask(SIG_SETMASK, &before, 0);
  if (child > 0 && failure.step) waitpid(child, 0, 0);
  *step = failure.step;
  return failure.step ? -failure.code : child;
}
