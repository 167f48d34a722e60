// Owners, modes and times of a real server's files, its users, and the files of an image.
#include <linux/capability.h>
#include <linux/prctl.h>

#include "runtime.h"

#ifndef SYS_fchmodat2
#define SYS_fchmodat2 452
#endif

void attributes(void) {
  long file = SEE(open, "owned", O_CREAT | O_RDWR, 0644);
  SEE(symlink, "owned", "alias"), SEE(mknodat, AT_FDCWD, "pipe", S_IFIFO | 0600, 0), see_status("pipe");
  SEE(chmod, "alias", 0600), see_status("owned");
  SEE(fchmod, file, 0640), see_status("owned");
  SEE(fchmodat, AT_FDCWD, "owned", 0660), see_status("owned");
  SEE(fchmodat2, AT_FDCWD, "absent", 0600, 0);
  SEE(chown, "alias", 70, 71), see_status("owned");
  SEE(lchown, "alias", 72, -1), see_status("alias");
  SEE(fchown, file, -1, 1000), see_status("owned");
  SEE(fchownat, AT_FDCWD, "alias", 1000, 1000, AT_SYMLINK_NOFOLLOW), see_status("alias");
  SEE(utime, "owned", WORDS(10, 20)), see_status("owned");
  SEE(utimes, "alias", WORDS(30, 1, 40, 2)), see_status("owned");
  SEE(futimesat, AT_FDCWD, "owned", 0), see_status("owned");
  SEE(chmod, "absent", 0600), SEE(chown, "absent", -1, -1), SEE(utimes, "owned", WORDS(0, -1, 0, 0));
  SEE(setxattr, "alias", "user.a", "1", 1, 0), SEE(lsetxattr, "alias", "trusted.a", "2", 1, 0);
  SEE(fsetxattr, file, "user.b", "3", 1, 0), GET(8, fgetxattr, file, "user.a", out, 8);
  GET(16, flistxattr, file, out, 16), SEE(removexattr, "owned", "user.a");
  SEE(lremovexattr, "alias", "trusted.a"), SEE(fremovexattr, file, "user.b");
  SEE(access, "owned", 6), SEE(access, "owned", 1), SEE(faccessat, AT_FDCWD, "absent", 0);
}

static void see_user(void) {
  SEE(getuid), SEE(geteuid), SEE(getgid), SEE(getegid), GET(16, getgroups, 4, out);
  GET(16, getresuid, out, out + 4, out + 8), GET(16, getresgid, out, out + 4, out + 8);
  // Only the first 32 capabilities are noted, since kernels differ in how many they have.
  GET(12, capget, INTS(_LINUX_CAPABILITY_VERSION_3, 0), out);
}

/// Root gives up its privileges step by step; any other user is refused each step.
void users(void) {
  see_user();
  SEE(setgroups, 2, INTS(5, 6)), SEE(setregid, 10, 11), SEE(setresgid, -1, 12, 13), SEE(setfsgid, 10), see_user();
  SEE(setreuid, -1, 20), see_user();
  SEE(setresuid, 21, 0, 22), SEE(setresuid, -1, 0, -1), SEE(setfsuid, 21), see_user();
  SEE(creat, "/tmp/made", 0600), see_status("/tmp/made");
  SEE(prctl, PR_SET_KEEPCAPS, 1), SEE(setgid, 30), SEE(setuid, 31), see_user();
  SEE(capset, INTS(_LINUX_CAPABILITY_VERSION_3, 0), INTS(0, 0, 0, 0, 0, 0)), SEE(setuid, 0), see_user();
}

/// Notes what build.sh has put into the image, and changes the layer above it.
void image(void) {
  see_user(), GET(16, getcwd, out, 16);
  list("/etc", 512), see_status("/etc"), see_status("/etc/kept"), see_status("/etc/link"), see_status("/data/seed");
  see_file("/etc/link"), see_file("/etc/gone"), see_file("/data/seed"), see_file("/usr/bin/env");
  long file = SEE(open, "/etc/kept", O_WRONLY | O_APPEND);
  SEE(write, file, "more", 4), SEE(close, file), see_status("/etc/kept");
  SEE(mkdir, "/etc/new", 0755), SEE(rename, "/etc/link", "/etc/new/link"), see_status("/etc/new"), list("/etc", 512);
}
