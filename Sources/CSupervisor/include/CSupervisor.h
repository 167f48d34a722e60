// What Swift cannot express: a variadic system call, and the code between vfork and exec.
#pragma once

/// Whether this build can supervise programs: only for Linux on x86-64.
extern const int orrery_can_supervise;

/// Makes a system call of Linux on x86-64; returns its result or a negated errno, ENOSYS elsewhere.
long orrery_syscall(long number, long a, long b, long c, long d, long e, long f);

/// Starts a program in a process group (0 for a new one), with three descriptors and no others.
///
/// With a seccomp `filter`, which may be empty, the calling thread traces the child, which stops after exec. Returns
/// the process ID, or a negated errno with the name of the call that failed in `step`.
int orrery_spawn(const char *_Nonnull path, char *_Nullable const *_Nonnull words,
                 char *_Nullable const *_Nonnull environment, const char *_Nonnull directory,
                 const int *_Nonnull streams, int group, const unsigned long *_Nullable filter,
                 unsigned short filter_length, const char *_Nullable *_Nonnull step);
