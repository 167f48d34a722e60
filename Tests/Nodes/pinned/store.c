// A server with a log, snapshots and heartbeats, and its clients. They note each error and go on.
#include "runtime.h"

static volatile int records;

/// Leaves some writes and names unsynced, for a power loss to choose from.
static void write_snapshots(long log) {
  for (int round = 0, covered = 0;; round++, covered = records) {
    while (records < covered + 3) SEE(futex, &records, FUTEX_WAIT_PRIVATE, records);
    long file = SEE(open, "snapshot.new", O_CREAT | O_WRONLY | O_TRUNC, 0644);
    SEE(write, file, bulk + records, 5000), SEE(pwrite64, file, bulk + round, 900, 300);
    if (round % 3 == 0) SEE(fsync, file);
    SEE(close, file), SEE(rename, "snapshot.new", "snapshot");
    if (round % 2) SEE(ftruncate, log, 0);
    if (round % 4 == 3) file = SEE(open, ".", O_RDONLY), SEE(fsync, file), SEE(close, file);
    if (round % 2) SEE(rmdir, "odd"); else SEE(mkdir, "odd", 0755);
  }
}

static void answer(long client, long log) {
  static char request[100000];
  long count = SEE(read, client, request, sizeof request);
  if (count <= 0) return (void)SEE(close, client);
  long hash = see("request", mix(0, request, count));
  SEE(write, log, request, count < 1500 ? count : 1500);
  if (++records % 5 == 0) SEE(fdatasync, log);
  SEE(futex, &records, FUTEX_WAKE_PRIVATE, 1);
  SEE(sendto, client, &hash, 8, MSG_NOSIGNAL, 0, 0);
}

static void beat(long timer, long datagrams) {
  GET(8, read, timer, out, 8);
  see("wall", now(CLOCK_REALTIME));
  GET(40, statfs, ".", out);
  long hash = flush();
  for (int node = 1; node <= 2; node++) SEE(sendto, datagrams, &hash, 8, 0, ADDRESS(NODE(node), 7000), 16);
}

void store(void) {
  see_remains();
  long epoch = SEE(open, "epoch", O_CREAT | O_WRONLY | O_APPEND | O_DSYNC, 0644);
  SEE(write, epoch, "start", 5);
  long log = SEE(open, "log", O_CREAT | O_WRONLY | O_APPEND, 0644), poller = SEE(epoll_create1, 0);
  long listener = SEE(socket, AF_INET, SOCK_STREAM, 0), datagrams = SEE(socket, AF_INET, SOCK_DGRAM, 0);
  long timer = SEE(timerfd_create, CLOCK_MONOTONIC, 0);
  SEE(setsockopt, listener, SOL_SOCKET, SO_REUSEADDR, INTS(1), 4);
  SEE(bind, listener, ADDRESS(0, 7000), 16), SEE(listen, listener, 8), SEE(bind, datagrams, ADDRESS(0, 7000), 16);
  SEE(timerfd_settime, timer, 0, TIMER(MS, 200 * MS), 0);
  for (long source = listener; source <= timer; source++)
    SEE(epoll_ctl, poller, EPOLL_CTL_ADD, source, EVENT(EPOLLIN, source));
  spawn(write_snapshots, log);
  for (struct epoll_event event; SEE(epoll_wait, poller, &event, 1, -1) == 1;) {
    long source = event.data.u64;
    see("events", event.events);
    if (source == timer) beat(timer, datagrams);
    else if (source == datagrams) GET(24, recvfrom, datagrams, out, 8, 0, out + 8, INTS(16));
    else if (source != listener) answer(source, log);
    else {
      long client = GET(16, accept4, listener, out, INTS(16), SOCK_NONBLOCK);
      SEE(epoll_ctl, poller, EPOLL_CTL_ADD, client, EVENT(EPOLLIN | EPOLLRDHUP, client));
    }
  }
}

/// Keeps a store running as its child, and takes 20 ms to stop after SIGTERM.
void master(void) {
  handle(SIGTERM, 0);
  do {
    if (!SEE(fork)) store(), CALL(exit_group, 1);
  } while (GET(8, wait4, -1, out, 0, 0) > 0);
  nap(20 * MS);
}

static long connect_to(int node, long microseconds) {
  long socket = SEE(socket, AF_INET, SOCK_STREAM, 0), *timeout = WORDS(microseconds / 1000000, microseconds % 1000000);
  SEE(setsockopt, socket, SOL_SOCKET, SO_RCVTIMEO, timeout, 16);
  SEE(setsockopt, socket, SOL_SOCKET, SO_SNDTIMEO, timeout, 16);
  SEE(connect, socket, ADDRESS(NODE(node), 7000), 16);
  return socket;
}

/// One request of a driver, which keeps its connection until that fails; negative if it does.
static long ask(int node) {
  static long socket, requests;
  if (!socket) socket = connect_to(node, 300000);
  requests++;
  if (SEE(sendto, socket, bulk + requests, 700 + requests, MSG_NOSIGNAL, 0, 0) > 0 && GET(8, read, socket, out, 8) > 0)
    return 0;
  SEE(close, socket);
  return socket = 0, -1;
}

/// Turns to the other of two nodes after each failure.
long ask_store(void) {
  static long failures;
  return ask(1 + failures % 2) < 0 ? failures++, -1 : 0;
}

/// Looks up the host name `db` before each request.
long ask_by_name(void) {
  static const char query[] = "id\1\0\0\1\0\0\0\0\0\0\2db\0\0\1\0\1";
  const long length = sizeof query - 1, name_server = LOOPBACK + 10;
  long socket = SEE(socket, AF_INET, SOCK_DGRAM, 0);
  SEE(setsockopt, socket, SOL_SOCKET, SO_RCVTIMEO, WORDS(0, 50000), 16);
  SEE(sendto, socket, query, length, 0, ADDRESS(name_server, 53), 16);
  long count = GET(40, read, socket, out, 512);
  SEE(close, socket);
  // An answer ends with the address, whose last byte is the number of the node.
  return count > length ? ask(out[count - 1]) : -1;
}

static void stay_idle(long unused) {
  long socket = connect_to(1, 6000000);
  (void)unused;
  SEE(setsockopt, socket, SOL_SOCKET, SO_KEEPALIVE, INTS(1), 4);
  for (int name = TCP_KEEPIDLE; name <= TCP_KEEPCNT; name++) SEE(setsockopt, socket, IPPROTO_TCP, name, INTS(1), 4);
  SEE(read, socket, out, 1);
}

/// A test program: long writes with retransmissions, beside a connection that only keep-alive watches.
void uploader(void) {
  spawn(stay_idle, 0);
  for (int round = 0; round < 6; round++) {
    long socket = connect_to(1, 1500000);
    SEE(setsockopt, socket, IPPROTO_TCP, TCP_USER_TIMEOUT, INTS(round % 2 * 700), 4);
    SEE(sendto, socket, bulk, round ? 90000 : sizeof bulk, MSG_NOSIGNAL, 0, 0);
    GET(8, ioctl, socket, TIOCOUTQ, out);
    nap(300 * MS);
    SEE(sendto, socket, bulk, 10, MSG_NOSIGNAL, 0, 0), SEE(shutdown, socket, SHUT_WR);
    drain(socket);
    SEE(close, socket);
  }
  join_all();
}
