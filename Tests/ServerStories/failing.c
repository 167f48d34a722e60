// `failing MODE`: a store with known bugs, its driver and its tests. Like the pinned programs it links no library,
// so what Orrery tells of it is the same on every machine.
#include "runtime.h"

#define PORT 6379
#define MOST_MEMBERS 4096

static void say(long descriptor, const char *text) {
  long length = 0;
  while (text[length]) length++;
  CALL(write, descriptor, text, length);
}

/// The text after the first occurrence of a word; null if there is none.
static const char *after(const char *text, const char *word) {
  for (; *text; text++) {
    int length = 0;
    while (word[length] && word[length] == text[length]) length++;
    if (!word[length]) return text + length;
  }
  return 0;
}

static long number_at(const char *text) {
  long number = 0;
  while (*text >= '0' && *text <= '9') number = number * 10 + *text++ - '0';
  return number;
}

static char *put_bulk_string(char *end, long number) {
  char digits[24];
  long length = put_number(digits, number) - digits;
  return put(put(put(put_number(put(end, "$"), length), "\r\n"), digits), "\r\n");
}

/// Reads one message of Redis, which is a line or an array of bulk strings; false if the connection fails.
static int receive(long connection, char *message) {
  char *end = message;
  for (long lines = 0; lines < (end > message && *message == '*' ? 1 + 2 * number_at(message + 1) : 1);) {
    long count = CALL(read, connection, end, 256);
    if (count <= 0) return 0;
    for (; count > 0; count--) lines += *end++ == '\n';
    *end = 0;
  }
  return 1;
}

static long members[MOST_MEMBERS], member_count;

/// Answers SADD and SMEMBERS of Redis. The bug: it acknowledges a member before its log is synced.
static void answer(long client, long log, long count_file) {
  static char request[512], reply[MOST_MEMBERS * 16];
  if (!receive(client, request)) return (void)CALL(close, client);
  const char *member = after(request, "SADD\r\n$1\r\ns\r\n$");
  char *end = reply;
  if (member) {
    members[member_count] = number_at(after(member, "\n"));
    CALL(write, log, members + member_count++, sizeof *members);
    if (member_count % 8 == 0) CALL(fdatasync, log);
    if (count_file >= 0) CALL(pwrite64, count_file, &member_count, sizeof member_count, 0);
    end = put(end, ":1\r\n");
  } else {
    end = put(put_number(put(end, "*"), member_count), "\r\n");
    for (long index = 0; index < member_count; index++) end = put_bulk_string(end, members[index]);
  }
  CALL(sendto, client, reply, end - reply, MSG_NOSIGNAL, 0, 0);
}

/// A strict store syncs the number of its members, and refuses to start if its log has fewer.
static int serve(int is_strict) {
  long log = CALL(open, "members.log", O_CREAT | O_RDWR | O_APPEND, 0644), expected = 0;
  long count_file = is_strict ? CALL(open, "count", O_CREAT | O_RDWR | O_DSYNC, 0644) : -1;
  long folder = CALL(open, ".", O_RDONLY);
  CALL(fsync, folder);
  member_count = CALL(read, log, members, sizeof members) / sizeof *members;
  CALL(read, count_file, &expected, sizeof expected);
  if (expected > member_count) return say(2, "INFO recovering\nFATAL members.log is truncated\n"), 3;
  long listener = CALL(socket, AF_INET, SOCK_STREAM, 0), poller = CALL(epoll_create1, 0);
  CALL(setsockopt, listener, SOL_SOCKET, SO_REUSEADDR, INTS(1), 4);
  CALL(bind, listener, ADDRESS(0, PORT), 16);
  CALL(listen, listener, 8);
  CALL(epoll_ctl, poller, EPOLL_CTL_ADD, listener, EVENT(EPOLLIN, listener));
  say(2, "INFO ready\n");
  for (struct epoll_event event; CALL(epoll_wait, poller, &event, 1, -1) == 1;) {
    if (event.data.u64 != (unsigned long)listener) {
      answer(event.data.u64, log, count_file);
      continue;
    }
    long client = CALL(accept, listener, 0, 0);
    CALL(epoll_ctl, poller, EPOLL_CTL_ADD, client, EVENT(EPOLLIN, client));
  }
  return 1;
}

static char reply[MOST_MEMBERS * 16];

/// Adds a member, or with a negative one reads all into `reply`; false if the connection fails.
static int ask(long member) {
  static long connection;
  if (!connection) {
    connection = CALL(socket, AF_INET, SOCK_STREAM, 0);
    CALL(setsockopt, connection, SOL_SOCKET, SO_RCVTIMEO, WORDS(0, 300000), 16);
    CALL(connect, connection, ADDRESS(NODE(1), PORT), 16);
  }
  char request[96];
  char *end = member < 0 ? put(request, "*2\r\n$8\r\nSMEMBERS\r\n$1\r\ns\r\n")
                         : put_bulk_string(put(request, "*3\r\n$4\r\nSADD\r\n$1\r\ns\r\n"), member);
  if (CALL(sendto, connection, request, end - request, MSG_NOSIGNAL, 0, 0) > 0 && receive(connection, reply)) return 1;
  CALL(close, connection);
  return connection = 0;
}

static char *put_members(char *end) {
  const char *separator = "";
  for (const char *rest = reply; (rest = after(rest, "$")); separator = ",")
    end = put_number(put(end, separator), number_at(after(rest, "\n")));
  return end;
}

static char *put_string_member(char *end, const char *line, const char *name) {
  for (const char *text = after(after(line, name), "\""); *text != '"'; text++) *end++ = *text;
  return end;
}

/// The driver of the workload `set`, in Maelstrom's protocol.
static int drive(void) {
  static char line[1024], message[sizeof reply];
  for (char *last = line; CALL(read, 0, last, 1) == 1;) {
    if (*last++ != '\n') continue;
    *last = 0, last = line;
    char *end = put_string_member(put(message, "{\"src\":\""), line, "\"dest\":");
    end = put(put_string_member(put(end, "\",\"dest\":\""), line, "\"src\":"), "\",\"body\":{\"type\":");
    const char *element = after(line, "\"element\":");
    if (after(line, "\"init\"")) end = put(end, "\"init_ok\"");
    else if (!ask(element ? number_at(element) : -1)) end = put(end, "\"error\",\"code\":13");
    else end = element ? put(end, "\"add_ok\"") : put(put_members(put(end, "\"read_ok\",\"value\":[")), "]");
    put(put_number(put(end, ",\"in_reply_to\":"), number_at(after(line, "\"msg_id\":"))), "}}\n");
    say(1, message);
  }
  return 0;
}

/// Prints a result in the Test Anything Protocol; returns 1 for a failure.
static int report(int has_passed, const char *test, const char *diagnostics) {
  char text[256];
  put(put(put(put(text, has_passed ? "ok " : "not ok "), test), "\n"), has_passed ? "" : diagnostics);
  say(1, text);
  return !has_passed;
}

/// Waits without a timeout for a message that nobody sends.
static int test_waiting(void) {
  long connection = CALL(socket, AF_INET, SOCK_STREAM, 0);
  CALL(connect, connection, ADDRESS(NODE(1), PORT), 16);
  return !receive(connection, reply);
}

/// The second test fails if the connection of the first has broken.
static int test_store(void) {
  say(1, "TAP version 13\n1..2\n");
  int failures = report(ask(41), "1 - adds a member", "");
  nap(2 * SECOND);
  return failures + report(ask(42), "2 - keeps its connection", "  ---\n  error: 'read ECONNRESET'\n  ...\n");
}

/// One test passes, one fails with every other seed, and one always fails.
static int test_alone(void) {
  unsigned char coin;
  CALL(getrandom, &coin, 1, 0);
  say(1, "TAP version 13\n1..3\n");
  report(1, "1 - adds up", "");
  report(coin % 2, "2 - draws a coin", "  ---\n  error: 'tails'\n  name: 'AssertionError'\n  ...\n");
  return report(0, "3 - is broken", "");
}

int main(int count, char **words) {
  const char *mode = count > 1 ? words[1] : "";
  if (same(mode, "store") || same(mode, "strict-store")) return serve(same(mode, "strict-store"));
  if (same(mode, "driver")) return drive();
  if (same(mode, "test-store")) return test_store();
  if (same(mode, "test-waiting")) return test_waiting();
  if (same(mode, "test-alone")) return test_alone();
  if (same(mode, "refused")) return CALL(io_uring_setup, 1, out), test_alone();
  return say(2, "INFO starting\nERROR no such mode; the store cannot start\n"), 2;
}
