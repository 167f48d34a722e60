// What only a real server has of the kernel: mapped files, copies, System V IPC, /proc and terminals.
#include <linux/prctl.h>

#include "runtime.h"

void mappings(void) {
  long file = SEE(open, "mapped", O_CREAT | O_RDWR, 0644);
  SEE(ftruncate, file, 3 * 4096);
  char *pages = (char *)CALL(mmap, 0, 4096, PROT_READ, MAP_SHARED, file, 0);
  SEE(mprotect, pages, 4096, PROT_READ | PROT_WRITE), pages[0]++;
  pages = (char *)CALL(mremap, pages, 4096, 3 * 4096, MREMAP_MAYMOVE), pages[5000]++, pages[9000]++;
  // Its result is not noted, since a kernel may be built without it.
  CALL(pkey_mprotect, pages, 4096, PROT_READ | PROT_WRITE, -1);
  SEE(msync, pages + 4096, 4096, MS_SYNC), SEE(msync, pages + 1, 1, MS_SYNC), SEE(msync, pages, 4096, MS_ASYNC);
  see_status("mapped"), drain(file);
  long memory = SEE(memfd_create, "memory", 0);
  SEE(write, memory, bulk, 5000), GET(8, pread64, memory, out, 8, 4000);
}

void copies(void) {
  int one[2], two[2];
  long source = SEE(open, "source", O_CREAT | O_RDWR, 0644), target = SEE(creat, "target", 0644);
  SEE(pwrite64, source, bulk, 9000, 0), SEE(pipe, one), SEE(pipe, two);
  SEE(sendfile, target, source, 0, 5000), SEE(copy_file_range, source, WORDS(7), target, WORDS(6000), 3000, 0);
  SEE(splice, source, 0, one[1], 0, 100, 0), SEE(tee, one[0], two[1], 50, 0), SEE(splice, one[0], 0, target, 0, 99, 0);
  GET(8, read, two[0], out, 8), SEE(fdatasync, target), see_status("target"), see_file("target");
}

void system_v(void) {
  long set = CALL(semget, IPC_PRIVATE, 1, 0600), queue = CALL(msgget, IPC_PRIVATE, 0600);
  struct sembuf up = {0, 1, 0}, down = {0, -1, 0};
  handle(SIGALRM, 0);
  SEE(semtimedop, set, &down, 1, SPAN(MS)), BREAK(semop, set, &down, 1);
  LATER(semop, set, &up, 1), SEE(semop, set, &down, 1), join_all();
  LATER(semctl, set, 0, SETVAL, 3), SEE(semtimedop, set, &down, 1, 0), SEE(semctl, set, 0, GETVAL), join_all();
  SEE(semctl, set, 0, IPC_RMID), SEE(msgrcv, queue, out, 8, 0, IPC_NOWAIT);
  LATER(msgsnd, queue, WORDS(7, 99), 8, 0), GET(24, msgrcv, queue, out, 8, 7, 0), join_all();
  LATER(msgctl, queue, IPC_RMID, 0), SEE(msgrcv, queue, out, 8, 0, 0), join_all();
  long segment = CALL(shmget, IPC_PRIVATE, 56, 0600), attached = CALL(shmat, segment, 0, 0);
  CALL(shmdt, attached), CALL(shmctl, segment, IPC_RMID, 0);
}

void proc(void) {
  const char *path = "/proc/uptime";
  see_file(path), see_file("/proc/meminfo"), see_file("/proc/sys/kernel/random/boot_id"), see_file("/proc/net/tcp");
  see_status(path), list("/proc/self/fd", 64), list("/proc/self/task", 512);
  SEE(access, path, 4), SEE(faccessat, AT_FDCWD, path, 2), SEE(faccessat2, AT_FDCWD, path, 1, AT_EACCESS);
  SEE(getxattr, path, "user.a", out, 8), SEE(lgetxattr, path, "user.a", out, 8);
  SEE(listxattr, path, out, 8), SEE(llistxattr, path, out, 8);
  SEE(chdir, "/proc/self");
  long name = SEE(open, "comm", O_WRONLY), own = CALL(getpid);
  SEE(write, name, "renamed", 7), GET(8, prctl, PR_GET_NAME, out), SEE(chdir, "/node"), SEE(chdir, "absent");
  const long process = 1, lowest_best_effort = 2 << 13 | 7;
  SEE(ioprio_set, process, own, lowest_best_effort), SEE(ioprio_get, process, own), SEE(ioprio_get, process, own + 999);
}

void terminals(void) {
  long master = SEE(open, "/dev/ptmx", O_RDWR | O_NOCTTY);
  SEE(ioctl, master, TIOCSPTLCK, INTS(0)), GET(8, ioctl, master, TIOCGPTN, out);
  long slave = SEE(open, "/dev/pts/0", O_RDWR | O_NOCTTY);
  GET(40, ioctl, slave, TCGETS, out);
  LATER(write, master, "ab\177c\n", 5), GET(8, read, slave, out, 8), join_all();
  SEE(write, slave, "out\n", 4), GET(16, read, master, out, 16);
  SEE(close, master), SEE(read, slave, out, 1);
}
