// The disk of a real server.
#include "runtime.h"
#include <linux/aio_abi.h>

void see_status(const char *path) { GET(sizeof(struct stat), lstat, path, out); }

void see_file(const char *path) {
  long file = SEE(open, path, O_RDONLY);
  if (file >= 0) drain(file), SEE(close, file);
}

void list(const char *path, int room) {
  long folder = SEE(open, path, O_RDONLY | O_DIRECTORY);
  for (long count; wipe(), (count = SEE(getdents64, folder, out, room)) > 0;) show(out, count, 0);
  SEE(lseek, folder, 0, SEEK_SET), GET(24, getdents64, folder, out, 24);
  SEE(close, folder);
}

static void sync_too(long file) { SEE(pwrite64, file, "other", 5, 100), SEE(fdatasync, file); }

void writes(void) {
  long file = SEE(creat, "data", 0644), *vectors = WORDS((long)"ab", 2, (long)bulk, 600);
  SEE(write, file, bulk, 5000), SEE(writev, file, vectors, 2), SEE(write, file, bulk, 0);
  SEE(pwrite64, file, "at", 2, 9000), SEE(pwrite64, file, "at", 2, -1), SEE(pwrite64, file, "at", 2, 1L << 51);
  SEE(pwritev, file, vectors, 2, 10, 0), SEE(pwritev2, file, vectors, 2, -1, 0, 0);
  SEE(pwritev2, file, vectors, 2, 0, 0, 2);
  GET(8, preadv, file, WORDS((long)out, 8), 1, 10, 0), GET(8, preadv2, file, WORDS((long)out, 8), 1, 0, 0, 0);
  SEE(pwrite64, 1, "x", 1, 0), SEE(pwrite64, file, "x", 1, 1L << 31);
  spawn(sync_too, file);
  handle(SIGALRM, 0);
  BREAK(fsync, file);
  join_all();
  SEE(sync_file_range, file, 0, 0, 2), SEE(ioctl, file, 0x40049409, file);
  SEE(ftruncate, file, 7000), SEE(truncate, "data", 7500), SEE(ftruncate, file, -1), SEE(truncate, "absent", 0);
  SEE(ftruncate, file, 1L << 31), SEE(ftruncate, file, 7500);
  SEE(fallocate, file, 0, 7000, 1000), SEE(fallocate, file, 1, 0, 99999);
  SEE(fallocate, file, 3, 0, 10), SEE(fallocate, file, 0, 0, 0);
  long synced = SEE(open, "data", O_WRONLY | O_DSYNC | O_DIRECT), appending = SEE(open, "data", O_RDWR | O_APPEND);
  SEE(write, synced, "sync", 4), SEE(pwrite64, synced, "hronous", 7, 4), SEE(lseek, synced, 0, SEEK_CUR);
  SEE(write, appending, "end", 3), GET(16, pread64, appending, out, 16, 0);
  long reading = SEE(open, "data", O_RDONLY);
  SEE(write, reading, "x", 1), SEE(ftruncate, reading, 0);
  drain(reading);
  char *mapped = (char *)CALL(mmap, 0, 4096, PROT_READ | PROT_WRITE, MAP_SHARED, appending, 0);
  see("mmap", mapped[1]), mapped[0] = 'M';
  SEE(munmap, mapped, 4096), SEE(fsync, appending);
  long folder = SEE(open, ".", O_RDONLY), temporary = SEE(creat, "/dev/shm/file", 0600);
  SEE(fsync, folder), SEE(write, temporary, "x", 1), SEE(fsync, temporary);
  SEE(open, "data", O_WRONLY | O_TRUNC), see_status("data");
  SEE(open, ".", O_TMPFILE | O_RDWR, 0600), SEE(openat2, AT_FDCWD, "data", WORDS(0, 0, 0), 24);
  long context = 0, counter = SEE(eventfd2, 0, 0), direct = SEE(open, "async", O_CREAT | O_RDWR | O_DSYNC, 0600);
  struct iocb request = {.aio_lio_opcode = IOCB_CMD_PWRITE, .aio_fildes = direct, .aio_buf = (long)bulk,
                         .aio_nbytes = 5000, .aio_flags = IOCB_FLAG_RESFD, .aio_resfd = counter};
  SEE(io_setup, 1, &context), SEE(io_submit, context, 1, WORDS((long)&request));
  SEE(io_cancel, context, &request, out), SEE(io_getevents, context, 0, 1, out, 0), GET(8, read, counter, out, 8);
  SEE(io_getevents, context, 1, 1, out, 0), see("event", result.words[2]);
  SEE(io_pgetevents, context, 0, 1, out, 0, 0), SEE(io_destroy, context);
  long watcher = SEE(inotify_init1, 0);
  SEE(inotify_add_watch, watcher, "async", /* IN_MODIFY */ 2);
}

void names(void) {
  SEE(mkdir, "folder", 0755), SEE(mkdir, "folder", 0755), SEE(mkdir, "/dev/shm/folder", 0755);
  SEE(mkdir, "\xff", 0755);
  long folder = SEE(open, "folder", O_RDONLY | O_DIRECTORY);
  SEE(mkdirat, folder, "inner", 0700), SEE(openat, folder, "z", O_CREAT | O_EXCL | O_WRONLY, 0600);
  SEE(openat, folder, "z", O_CREAT | O_EXCL | O_WRONLY, 0600), SEE(creat, "\xff", 0600);
  SEE(creat, "/scenario/new", 0600);
  SEE(link, "folder/z", "folder/y"), SEE(linkat, folder, "z", folder, "x", 0);
  SEE(symlink, "z", "folder/w"), SEE(symlinkat, "inner", folder, "v");
  see_status("folder/z"), list("folder", 64);
  GET(8, readlink, "folder/w", out, 8), GET(8, readlinkat, folder, "v", out, 3);
  SEE(rename, "folder/x", "folder/y"), SEE(renameat, folder, "x", folder, "v/moved");
  SEE(renameat2, folder, "y", folder, "z", 1), SEE(renameat2, folder, "y", folder, "z", 2);
  SEE(renameat2, folder, "y", folder, "a", 1), SEE(rename, "folder/w", "folder/a"), SEE(rename, "folder/a", "\xff");
  see_status("folder/z"), SEE(fsync, folder), see_status("folder/z");
  SEE(rmdir, "folder/inner"), SEE(unlink, "folder/inner/moved"), SEE(unlinkat, folder, "inner", AT_REMOVEDIR);
  SEE(unlinkat, folder, "v", 0), SEE(unlink, "absent"), SEE(rmdir, "/dev/shm/folder");
  see_status("folder"), list("folder", 512), list("folder", 8), list("/dev/shm", 512);
  SEE(getdents64, 1, out, 512);
}

void statuses(void) {
  const int size = sizeof(struct stat);
  long file = SEE(open, "status", O_CREAT | O_RDWR, 0640);
  SEE(write, file, bulk, 700), SEE(symlink, "status", "link");
  GET(size, stat, "link", out), see_status("link"), GET(size + 8, fstat, file, out);
  GET(size, newfstatat, AT_FDCWD, "/dev/shm/file", out, 0), GET(size, newfstatat, file, "", out, AT_EMPTY_PATH);
  SEE(stat, "absent", out), SEE(statx, AT_FDCWD, "status", 0, 0x7ff, out);
  SEE(utimensat, AT_FDCWD, "status", WORDS(1, 2, 1800000000, 4), 0), see_status("status");
  SEE(utimensat, file, 0, WORDS(0, UTIME_NOW, 0, UTIME_OMIT), 0), see_status("status");
  SEE(utimensat, file, 0, 0, 0), see_status("status");
  GET(88, statfs, ".", out), GET(88, fstatfs, file, out), SEE(statfs, "absent", out);
  GET(400, uname, out), SEE(getgroups, 9, out);
  GET(24, readlink, "/proc/self/exe", out, 24), GET(8, readlinkat, AT_FDCWD, "/proc/self/cwd", out, 3);
}

/// Notes what a crash or a power loss has left of a store.
void see_remains(void) {
  const char *paths[] = {"log", "snapshot", "snapshot.new", "epoch"};
  list(".", 512);
  for (int place = 0; place < 4; place++) {
    long file = SEE(open, paths[place], O_RDONLY);
    if (file >= 0) see_status(paths[place]), drain(file), SEE(close, file);
  }
}
