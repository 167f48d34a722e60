// The sockets of a real server, on its loopback.
#include "runtime.h"

static long listener, near, far;

static void connect_pair(int port) {
  listener = SEE(socket, AF_INET, SOCK_STREAM, 0), near = SEE(socket, AF_INET, SOCK_STREAM, IPPROTO_TCP);
  SEE(bind, listener, ADDRESS(0, port), 16), SEE(listen, listener, 2);
  SEE(connect, near, ADDRESS(LOOPBACK, port), 16);
  far = SEE(accept, listener, 0, 0);
}

static void see_events(int socket) {
  int request[] = {socket, POLLIN | POLLOUT | POLLRDHUP};
  show(request, 8, SEE(poll, request, 1, 0));
}

static void see_option(long socket, int level, int name, int room) {
  wipe(), result.ints[0] = room;
  show(out, 24, SEE(getsockopt, socket, level, name, out + 4, out));
}

/// `recvmsg` into two buffers, with all that it writes into the header.
static void receive_message(long socket, int flags) {
  long header[] = {(long)out + 16, 16, (long)WORDS((long)out, 2, (long)out + 8, 3), 2, (long)out + 32, 64, -1};
  GET(40, recvmsg, socket, header, flags);
  show(header + 1, 8, 0), show(header + 5, 16, 0);
}

static void accepting(void) {
  long eager = SEE(socket, AF_INET, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
  see_events(eager);
  SEE(read, eager, out, 1), SEE(getpeername, eager, out, INTS(16)), SEE(shutdown, eager, 2), SEE(accept, eager, 0, 0);
  SEE(bind, eager, ADDRESS(0, 100), 16), SEE(bind, eager, ADDRESS(NODE(99), 0), 16), SEE(bind, eager, WORDS(0, 0), 16);
  SEE(connect, eager, WORDS(0, 0), 16), SEE(connect, listener, ADDRESS(LOOPBACK, 100), 16);
  for (int round = 0; round < 3; round++) SEE(connect, eager, ADDRESS(LOOPBACK, 100), 16);
  see_events(listener);
  long taken = GET(24, accept4, listener, out, INTS(8), SOCK_NONBLOCK);
  SEE(read, taken, out, 1);
  handle(SIGALRM, 0);
  BREAK(accept, listener, 0, 0);
  BREAK(read, far, out, 1);
  long late = SEE(socket, AF_INET, SOCK_STREAM, 0);
  LATER(connect, late, ADDRESS(LOOPBACK, 100), 16);
  handle(SIGALRM, SA_RESTART);
  BREAK(accept, listener, 0, 0);
  join_all();
  SEE(setsockopt, listener, SOL_SOCKET, SO_RCVTIMEO, WORDS(0, 900), 16);
  SEE(accept, listener, 0, 0), BREAK(accept, listener, 0, 0);
  SEE(ioctl, listener, FIONBIO, INTS(1)), SEE(accept, listener, 0, 0);
  SEE(shutdown, listener, SHUT_RD), SEE(accept, listener, 0, 0);
}

static void send_bulk(long socket) {
  SEE(write, socket, bulk, sizeof bulk);
  SEE(sendto, socket, bulk, sizeof bulk, MSG_DONTWAIT, 0, 0);
  SEE(shutdown, socket, SHUT_WR);
}

void streams(void) {
  SEE(socket, AF_INET, SOCK_RAW, 1), SEE(socket, AF_INET, SOCK_STREAM, IPPROTO_UDP);
  SEE(socket, AF_NETLINK, SOCK_RAW, 0);
  connect_pair(100);
  GET(24, getsockname, near, out, INTS(16)), GET(24, getpeername, far, out, INTS(16)), SEE(getsockname, far, 0, 0);
  SEE(writev, near, WORDS((long)"abc", 3, (long)"defgh", 5), 2);
  SEE(sendmsg, near, WORDS(0, 0, (long)WORDS((long)"ijklmn", 6), 1, 0, 0, 0), 0);
  GET(8, ioctl, far, FIONREAD, out), GET(8, ioctl, near, TIOCOUTQ, out), SEE(ioctl, far, FIOCLEX);
  GET(8, recvfrom, far, out, 2, MSG_PEEK, 0, 0);
  wipe(), result.ints[2] = 16, show(out, 32, SEE(recvfrom, far, out, 2, 0, out + 16, out + 8));
  receive_message(far, 0);
  GET(16, readv, far, WORDS((long)out, 1, (long)out + 8, 2), 2);
  SEE(pread64, far, out, 1, 0), SEE(recvfrom, far, out, 1, MSG_OOB, 0, 0), SEE(read, far, 8, 1), SEE(write, near, 8, 1);
  LATER(write, near, "opq", 3);
  GET(8, recvfrom, far, out, 7, MSG_WAITALL, 0, 0);
  SEE(read, far, out, 0), SEE(recvfrom, far, out, 1, MSG_DONTWAIT, 0, 0);
  long file = SEE(open, "sent", O_CREAT | O_RDWR, 0644), offset = 3;
  SEE(pwrite64, file, bulk, 20, 0), SEE(sendfile, near, file, &offset, 4), see("offset", offset);
  SEE(sendfile, near, file, 0, 99), SEE(lseek, file, 0, SEEK_CUR);
  GET(32, read, far, out, 32);
  SEE(sendmmsg, near, 0, 0, 0), SEE(recvmmsg, far, 0, 0, 0, 0);
  accepting();
  spawn(send_bulk, near);
  nap(MS);
  drain(far);
}

void endings(void) {
  handle(SIGPIPE, 0);
  for (int way = 0; way < 6; way++) {
    connect_pair(200 + way);
    if (way == 1) SEE(write, near, "unread", 6);
    if (way == 2) SEE(setsockopt, far, SOL_SOCKET, SO_LINGER, INTS(1, 0), 8);
    if (way == 3) SEE(shutdown, near, 3), SEE(shutdown, near, SHUT_RDWR);
    if (way == 4 && !SEE(fork)) nap(MS), SEE(write, far, "child", 5), CALL(exit_group, 0);
    if (way == 5) SEE(dup2, listener, far);
    SEE(close, far);
    see_events(near);
    SEE(read, near, out, 9), SEE(sendto, near, "x", 1, MSG_NOSIGNAL, 0, 0), SEE(read, near, out, 9);
    SEE(write, near, "x", 1), see_option(near, SOL_SOCKET, SO_ERROR, 4), see_events(near);
    if (way == 4) SEE(wait4, -1, 0, 0, 0);
  }
  for (int flags = 0; flags <= SOCK_NONBLOCK; flags += SOCK_NONBLOCK) {
    long socket = SEE(socket, AF_INET, SOCK_STREAM | flags, 0);
    SEE(connect, socket, ADDRESS(0xc0000201, 1), 16);
    SEE(connect, socket, ADDRESS(NODE(1), 1), 16), SEE(connect, socket, ADDRESS(NODE(1), 1), 16);
    SEE(poll, INTS(socket, POLLOUT), 1, -1), see_option(socket, SOL_SOCKET, SO_ERROR, 4);
  }
  connect_pair(210);
  SEE(setsockopt, near, SOL_SOCKET, SO_SNDTIMEO, WORDS(0, 800), 16);
  for (int round = 0; round < 3; round++) SEE(write, near, bulk, sizeof bulk);
  SEE(fcntl, near, F_SETFL, O_NONBLOCK), SEE(write, near, bulk, 1), see_events(near);
}

void datagrams(void) {
  long one = SEE(socket, AF_INET, SOCK_DGRAM, 0), two = SEE(socket, AF_INET, SOCK_DGRAM, IPPROTO_UDP);
  SEE(bind, two, ADDRESS(LOOPBACK, 300), 16), SEE(listen, two, 1), SEE(accept, two, 0, 0);
  SEE(write, one, "x", 1), SEE(sendto, one, bulk, 65508, 0, ADDRESS(LOOPBACK, 300), 16);
  SEE(sendto, one, "x", 1, 0, WORDS(0, 0), 16);
  LATER(sendto, one, "datagram", 8, 0, ADDRESS(LOOPBACK, 300), 16);
  receive_message(two, MSG_PEEK);
  GET(8, ioctl, two, FIONREAD, out);
  GET(32, recvfrom, two, out, 4, MSG_TRUNC, out + 8, INTS(16));
  SEE(sendmsg, one, WORDS((long)ADDRESS(LOOPBACK, 300), 16, (long)WORDS((long)"ab", 2), 1, 0, 0, 0), 0);
  receive_message(two, 0);
  SEE(connect, one, ADDRESS(LOOPBACK, 301), 16), GET(16, getpeername, one, out, INTS(16));
  SEE(write, one, "x", 1), see_events(one), SEE(read, one, out, 1), SEE(shutdown, one, SHUT_WR);
  SEE(connect, one, WORDS(0, 0), 16), SEE(getpeername, one, out, INTS(16));
  join_all();
}

void options(void) {
  connect_pair(400);
  int general[] = {SO_TYPE, SO_DOMAIN, SO_PROTOCOL, SO_ACCEPTCONN, SO_SNDBUF, SO_RCVBUF, SO_KEEPALIVE, SO_LINGER};
  for (int place = 0; place < 8; place++) see_option(place % 2 ? listener : near, SOL_SOCKET, general[place], 16);
  SEE(setsockopt, near, IPPROTO_TCP, TCP_NODELAY, INTS(1), 4), see_option(near, IPPROTO_TCP, TCP_NODELAY, 2);
  SEE(setsockopt, near, SOL_SOCKET, SO_RCVTIMEO, WORDS(1, 2), 16), see_option(near, SOL_SOCKET, SO_RCVTIMEO, 16);
  see_option(near, IPPROTO_TCP, TCP_INFO, 16), see_option(near, IPPROTO_IP, IP_OPTIONS, 16);
  see_option(near, IPPROTO_IPV6, IPV6_V6ONLY, 4), see_option(near, SOL_SOCKET, SO_TYPE, -1);
  SEE(setsockopt, near, IPPROTO_IPV6, IPV6_V6ONLY, INTS(1), 4), SEE(setsockopt, near, IPPROTO_IP, IP_TOS, "x", 1);
  SEE(setsockopt, near, SOL_SOCKET, SO_KEEPALIVE, "x", 1), SEE(setsockopt, near, SOL_SOCKET, SO_KEEPALIVE, 8, 4);
}

void epolls(void) {
  long poller = SEE(epoll_create, 1), outer = SEE(epoll_create1, 0), counter = SEE(eventfd2, 1, 0);
  SEE(epoll_ctl, outer, EPOLL_CTL_ADD, poller, EVENT(EPOLLIN, 9));
  SEE(epoll_ctl, poller, EPOLL_CTL_ADD, outer, EVENT(EPOLLIN, 9));
  SEE(epoll_ctl, poller, EPOLL_CTL_ADD, poller, EVENT(EPOLLIN, 9));
  unsigned modes[] = {0, EPOLLET, EPOLLONESHOT};
  for (int place = 0; place < 3; place++) {
    connect_pair(500 + place);
    SEE(epoll_ctl, poller, EPOLL_CTL_MOD, far, EVENT(EPOLLIN, 0)), SEE(epoll_ctl, poller, EPOLL_CTL_ADD, far, 8);
    for (int round = 0; round < 2; round++)
      SEE(epoll_ctl, poller, EPOLL_CTL_ADD, far, EVENT(EPOLLIN | modes[place], place));
    LATER(write, near, "x", 1);
    GET(16, epoll_wait, outer, out, 4, -1);
    join_all();
    for (int round = 0; round < 2; round++) GET(40, epoll_wait, poller, out, 4, 0);
  }
  SEE(epoll_ctl, poller, EPOLL_CTL_MOD, far, EVENT(EPOLLIN | EPOLLOUT, 7));
  for (int round = 0; round < 3; round++) GET(16, epoll_wait, poller, out, 1, 0);
  SEE(epoll_ctl, poller, EPOLL_CTL_ADD, counter, EVENT(EPOLLIN, 8));
  GET(40, epoll_wait, poller, out, 4, 0), SEE(epoll_wait, poller, out, 0, 0), see_events(poller);
  SEE(epoll_ctl, poller, EPOLL_CTL_DEL, far, 0), GET(40, epoll_wait, poller, out, 4, 0);
}

void unix_sockets(void) {
  static const char address[] = "\1\0/run/socket";
  long server = SEE(socket, AF_UNIX, SOCK_STREAM, 0), client = SEE(socket, AF_UNIX, SOCK_STREAM, 0);
  SEE(bind, server, address, sizeof address), SEE(listen, server, 1);
  handle(SIGALRM, 0);
  BREAK(accept, server, 0, 0);
  LATER(connect, client, address, sizeof address);
  long peer = SEE(accept4, server, 0, 0, 0);
  wipe(), show(out, 4, SEE(getsockopt, peer, SOL_SOCKET, SO_PEERCRED, out, INTS(12)));
  GET(16, getsockname, peer, out, INTS(16));
  // What lies on a read-only mount belongs to the machine.
  static const char foreign[] = "\1\0/scenario/pinned";
  long datagram = SEE(socket, AF_UNIX, SOCK_DGRAM, 0);
  SEE(connect, datagram, foreign, sizeof foreign), SEE(sendto, datagram, "x", 1, 0, foreign, sizeof foreign);
}
