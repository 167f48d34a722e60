// What Swift cannot express: a variadic system call, and the code between vfork and exec.
#pragma once

/// The sixth argument of the `execveat` that starts a supervised program; its filter lets that call pass.
#define ORRERY_FIRST_EXEC 0x4f525259

/// Whether this build can supervise programs: only for Linux on x86-64.
extern const int orrery_can_supervise;

/// Makes a system call of Linux on x86-64; returns its result or a negated errno, ENOSYS elsewhere.
long orrery_syscall(long number, long a, long b, long c, long d, long e, long f);

/// How a path of the machine appears in a sandbox; a temporary one is a new, empty tmpfs.
typedef enum { orrery_read_only, orrery_writable, orrery_temporary } orrery_mount_kind;

struct orrery_mount {
  const char *_Nonnull source, *_Nonnull target;
  orrery_mount_kind kind;
};

/// New user, mount, network, IPC and UTS namespaces, with a root that has these mounts and no others.
struct orrery_sandbox {
  const char *_Nonnull root, *_Nonnull host_name, *_Nonnull user_map, *_Nonnull group_map;
  const struct orrery_mount *_Nullable mounts;
  int mount_count;
};

/// Starts a program in a process group (0 for a new one), with three descriptors and no others.
///
/// With a seccomp `filter`, which may be empty, the calling thread traces the child, which stops after exec. Returns
/// the process ID, or a negated errno with the name of the call that failed in `step`.
int orrery_spawn(const char *_Nonnull path, char *_Nullable const *_Nonnull words,
                 char *_Nullable const *_Nonnull environment, const char *_Nonnull directory,
                 const int *_Nonnull streams, int group, const unsigned long *_Nullable filter,
                 unsigned short filter_length, const struct orrery_sandbox *_Nullable sandbox,
                 const char *_Nullable *_Nonnull step);
