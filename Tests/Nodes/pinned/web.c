// A server and a client with just enough HTTP for its faults.
#include "runtime.h"

static const char request[] = "POST /a HTTP/1.1\r\n\r\n";
static const char response[] = "HTTP/1.1 200 OK\r\nContent-Length: 6\r\n\r\nabcdef";

void web(void) {
  long listener = SEE(socket, AF_INET, SOCK_STREAM, 0), udp = SEE(socket, AF_INET, SOCK_DGRAM | SOCK_NONBLOCK, 0);
  SEE(bind, listener, ADDRESS(0, 7000), 16), SEE(listen, listener, 8), SEE(bind, udp, ADDRESS(0, 7000), 16);
  for (long client; (client = SEE(accept4, listener, 0, 0, 0)) >= 0; flush()) {
    if (SEE(recvfrom, client, out, sizeof request - 1, MSG_WAITALL, 0, 0) > 0)
      SEE(write, client, response, sizeof response - 1);
    SEE(close, client);
    drain(udp);
  }
}

long ask_web(void) {
  long server = SEE(socket, AF_INET, SOCK_STREAM, 0), udp = SEE(socket, AF_INET, SOCK_DGRAM, 0);
  long time = now(CLOCK_MONOTONIC);
  SEE(sendto, udp, &time, 8, 0, ADDRESS(NODE(1), 7000), 16);
  SEE(connect, server, ADDRESS(NODE(1), 7000), 16), SEE(write, server, request, sizeof request - 1);
  drain(server);
  SEE(close, server), SEE(close, udp);
  return 0;
}
