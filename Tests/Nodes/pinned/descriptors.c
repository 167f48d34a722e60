// Pipes, pairs of sockets, polling and output.
#include "runtime.h"

static void fill_and_close(long descriptor) {
  SEE(write, descriptor, bulk, 150000);
  SEE(writev, descriptor, WORDS((long)bulk, 5000, (long)bulk + 7, 70000), 2);
  SEE(close, descriptor);
}

void pipes(void) {
  int ends[2];
  SEE(pipe, ends);
  SEE(read, ends[0], out, 0), SEE(pread64, ends[0], out, 1, 0), SEE(read, 99, out, 1), SEE(write, 99, out, 1);
  LATER(writev, ends[1], WORDS((long)"ab", 2, (long)"cde", 3), 2);
  GET(16, readv, ends[0], WORDS((long)out, 1, (long)out + 8, 8), 2);
  SEE(dup2, ends[1], 30), SEE(dup3, 30, 31, O_CLOEXEC), SEE(dup3, 31, 31, 0), SEE(dup2, 99, 31);
  SEE(close, ends[1]), SEE(close, 30), SEE(close, 30), SEE(close_range, 31, 31, 4);
  CALL(unshare, /* CLONE_FILES */ 0x400);
  spawn(fill_and_close, 31);
  drain(ends[0]);
  join_all();

  SEE(pipe, ends);
  handle(SIGALRM, 0), handle(SIGPIPE, 0);
  BREAK(write, ends[1], bulk, 100000);
  BREAK(write, ends[1], bulk, 1);
  SEE(fcntl, ends[1], F_SETFL, O_NONBLOCK), SEE(write, ends[1], bulk, 1), SEE(fcntl, ends[1], F_SETFL, 0);
  LATER(close, ends[0]);
  SEE(write, ends[1], bulk, 10000);
  join_all();

  SEE(mknod, "fifo", S_IFIFO | 0600, 0);
  SEE(open, "fifo", O_WRONLY | O_NONBLOCK);
  BREAK(open, "fifo", O_RDONLY);
  for (int mode = O_RDONLY; mode <= O_WRONLY; mode++) {
    LATER(openat, AT_FDCWD, "fifo", O_WRONLY - mode);
    SEE(open, "fifo", mode);
    join_all();
    SEE(close_range, 3, 29, 0);
  }
  SEE(unlink, "fifo");
}

static void selects(int *ends) {
  for (int timeout = 0; timeout <= 2000; timeout += 1000) {
    if (timeout == 2000) LATER(write, ends[1], "x", 1);
    long sets[5] = {1L << ends[0], 0, 1L << ends[0], 0, timeout == 1000 ? 500 : timeout};
    show(sets, sizeof sets, SEE(select, 64, sets, sets + 1, sets + 2, sets + 3));
  }
  long sets[4] = {1L << ends[0], 1L << ends[1] | 2, 1, 0};
  show(sets, sizeof sets, SEE(pselect6, 64, sets, sets + 1, 0, sets + 2, 0));
  SEE(read, ends[0], out, 1);
  LATER(write, ends[1], "x", 1);
  show(sets, sizeof sets, SEE(pselect6, 64, sets, 0, 0, sets + 2, 0));
  SEE(read, ends[0], out, 1);
  SEE(select, 64, WORDS(1L << 50), 0, 0, 0), SEE(select, -1, 0, 0, 0, 0), SEE(select, 64, 8, 0, 0, 0);
}

void polls(void) {
  int ends[2];
  SEE(pipe, ends);
  int file = SEE(open, "plain", O_CREAT | O_RDWR, 0644), counter = SEE(eventfd2, 0, 0);
  int all[] = {ends[0], POLLIN, ends[1], POLLOUT, file, POLLIN | POLLOUT, 1, POLLOUT, -1, POLLIN, 99, POLLIN};
  show(all, sizeof all, SEE(poll, all, 6, -1));
  SEE(poll, all, 1, 2), SEE(poll, 8, 1, 0), SEE(ppoll, all, 1, SPAN(50 * US), 0, 8);
  SEE(ppoll, all, 1, WORDS(0, -1), 0, 8);
  LATER(write, ends[1], "x", 1);
  show(all, 8, SEE(ppoll, all, 1, 0, 0, 8));
  SEE(read, ends[0], out, 1);
  selects(ends);

  long poller = SEE(epoll_create1, O_CLOEXEC), timer = SEE(timerfd_create, CLOCK_MONOTONIC, 0);
  SEE(epoll_ctl, poller, EPOLL_CTL_ADD, ends[0], EVENT(EPOLLIN | EPOLLET, 1));
  SEE(epoll_ctl, poller, EPOLL_CTL_ADD, counter, EVENT(EPOLLIN, 2));
  SEE(epoll_ctl, poller, EPOLL_CTL_ADD, timer, EVENT(EPOLLIN | EPOLLONESHOT, 3));
  SEE(epoll_ctl, poller, EPOLL_CTL_ADD, timer, EVENT(EPOLLIN, 3));
  SEE(epoll_wait, poller, out, 4, 0), SEE(epoll_pwait, poller, out, 4, 1, 0, 8);
  SEE(epoll_pwait2, poller, out, 4, SPAN(70 * US), 0, 8), SEE(epoll_wait, 99, out, 4, 0);
  LATER(write, ends[1], "x", 1);
  GET(24, epoll_wait, poller, out, 4, -1);
  SEE(timerfd_settime, timer, 0, TIMER(MS, 0), 0);
  GET(24, epoll_pwait, poller, out, 4, 5, 0, 8);
  LATER(write, counter, WORDS(6), 8);
  GET(24, epoll_pwait2, poller, out, 4, 0, 0, 8);
  GET(8, read, counter, out, 8);
  SEE(epoll_ctl, poller, EPOLL_CTL_DEL, counter, 0);
  join_all();
}

void pairs(void) {
  int ends[2];
  SEE(socketpair, AF_UNIX, SOCK_STREAM, 0, ends);
  SEE(recvfrom, ends[0], out, 9, MSG_DONTWAIT, 0, 0);
  LATER(sendto, ends[1], "pair", 4, 0, 0, 0);
  GET(8, recvfrom, ends[0], out, 9, 0, 0, 0);
  LATER(sendmsg, ends[1], WORDS(0, 0, (long)WORDS((long)"message", 7), 1, 0, 0, 0), 0);
  GET(8, recvmsg, ends[0], WORDS(0, 0, (long)WORDS((long)out, 8), 1, 0, 0, 0), 0);
  SEE(setsockopt, ends[0], SOL_SOCKET, SO_RCVTIMEO, WORDS(0, 100000), 16);
  SEE(read, ends[0], out, 1);
  LATER(shutdown, ends[1], SHUT_WR);
  SEE(read, ends[0], out, 1);
  join_all();
  SEE(socketpair, AF_UNIX, SOCK_DGRAM, 0, ends);
  SEE(write, ends[1], bulk, 6000);
  SEE(recvfrom, ends[0], out, 9, MSG_TRUNC, 0, 0);
}

void refusals(void) {
  long file = SEE(open, "plain", O_CREAT | O_RDWR, 0644);
  SEE(socket, AF_INET6, SOCK_STREAM, 0), SEE(sendfile, file, file, 0, 1);
  SEE(splice), SEE(tee), SEE(vmsplice), SEE(copy_file_range), SEE(io_uring_setup), SEE(pidfd_open);
  SEE(futex_waitv), SEE(pidfd_send_signal), SEE(rseq);
  SEE(fsync, file), SEE(fdatasync, file), SEE(sync), SEE(syncfs, file), SEE(fsync, 99), SEE(fsync, 1);
  char path[64];
  put(put_number(put(path, "/proc/"), CALL(getpid)), "/comm");
  file = SEE(open, path, O_RDONLY);
  GET(8, read, file, out, 8);
}

static void interject(long unused) { (void)unused, SEE(write, 2, "between\n", 8); }

/// Writes that overfill the pipe of stderr.
void output(void) {
  spawn(interject, 0);
  SEE(writev, 2, WORDS((long)bulk, 66000, (long)"\n", 1), 2);
  join_all();
  SEE(fcntl, 2, F_SETFL, O_NONBLOCK), SEE(write, 2, bulk, 66000), SEE(fcntl, 2, F_SETFL, 0);
  SEE(write, 2, "\n", 1), SEE(write, 2, 8, 1);
}
