// `pinned MODE`: a Maelstrom node, a real server, a driver or a test program.
#include "runtime.h"

static void (*const common[])(void) = {
    clocks, timers, machine, busy, threads, futexes, locks, signals, interruptions, processes, pipes, polls, pairs,
    refusals, output, 0};
static void (*const of_servers[])(void) = {
    streams, endings, datagrams, options, epolls, unix_sockets, writes, names, statuses, mappings, copies, system_v,
    proc, terminals, attributes, users, 0};

static long perform(void (*const *exercises)(void)) {
  for (; *exercises; exercises++) {
    (*exercises)();
    join_all();
    SEE(close_range, 3, ~0U, 0);
    CALL(rt_sigprocmask, SIG_SETMASK, WORDS(0), 0, 8);
    flush();
  }
  return flush();
}

/// Copies the text or number of the first member with a name, which is given with its quotes and colon.
static char *put_member(char *end, const char *line, const char *name) {
  for (; *line; line++) {
    int length = 0;
    while (name[length] && name[length] == line[length]) length++;
    if (name[length]) continue;
    for (line += length; *line != ',' && *line != '}'; line++)
      if (*line != '"') *end++ = *line;
    break;
  }
  return put(end, "");
}

static int read_line(char *line) {
  static char buffer[4096];
  static long start, count;
  for (;; line++) {
    while (start == count) {
      while (!SEE(poll, INTS(0, POLLIN), 1, 150)) {}
      start = 0, count = SEE(read, 0, buffer, sizeof buffer);
      if (count <= 0) return 0;
    }
    if ((*line = buffer[start++]) == '\n') return *line = 0, 1;
  }
}

static char own_name[16];

/// Speaks Maelstrom's protocol. Each request but `init` gets what some work returns, or an error if that is negative.
static void serve(long (*work)(void), void (*after_init)(long)) {
  char line[4096], type[32], reply[512];
  while (read_line(line)) {
    put_member(type, line, "\"type\":");
    put_member(own_name, line, "\"dest\":");
    if (same(type, "tick")) {
      see("tick", mix(0, line, put(line, line) - line));
      continue;
    }
    long seen = same(type, "init") ? 0 : work(), hash = flush();
    char *end = put(put(put(reply, "{\"src\":\""), own_name), "\",\"dest\":\"");
    end = put(put_member(end, line, "\"src\":"), "\",\"body\":{\"type\":\"");
    end = seen < 0 ? put(end, "error\",\"code\":13") : put(put(end, type), "_ok\"");
    end = put_member(put(end, ",\"in_reply_to\":"), line, "\"msg_id\":");
    end = put(put_number(put(end, ",\"id\":"), hash), "}}\n");
    SEE(write, 1, reply, end - reply);
    if (after_init && same(type, "init")) spawn(after_init, 0);
  }
}

/// Tells each of three nodes the time, and keeps it in a file that outlives a crash.
static void ticker(long unused) {
  (void)unused;
  long file = SEE(open, "ticks", O_CREAT | O_RDWR | O_APPEND, 0644), timer = SEE(timerfd_create, CLOCK_MONOTONIC, 0);
  drain(file);
  SEE(timerfd_settime, timer, 0, TIMER(MS, 90 * MS), 0);
  for (long count = 0, expiries; count < 20; count += expiries) {
    char message[128];
    SEE(read, timer, &expiries, 8);
    char *end = put_number(put(put(put(message, "{\"src\":\""), own_name), "\",\"dest\":\"n"), count % 3);
    end = put_number(put(end, "\",\"body\":{\"type\":\"tick\",\"wall\":"), now(CLOCK_REALTIME) / US);
    end = put(end, "}}\n");
    SEE(write, 1, message, end - message);
    SEE(write, file, message, end - message);
  }
}

static long read_wall_clock(void) { return see("wall", now(CLOCK_REALTIME)); }

static long perform_once(void) {
  static int is_done;
  if (!is_done++) perform(common);
  return 0;
}

int main(int count, char **words) {
  const char *mode = count > 1 ? words[1] : "";
  if (same(mode, "node")) serve(perform_once, 0);
  else if (same(mode, "peer")) serve(read_wall_clock, ticker);
  else if (same(mode, "driver")) serve(ask_store, 0);
  else if (same(mode, "resolver")) serve(ask_by_name, 0);
  else if (same(mode, "browser")) serve(ask_web, 0);
  else if (same(mode, "web")) web();
  else if (same(mode, "store")) store();
  else if (same(mode, "master")) master();
  else if (same(mode, "mapper")) mappings(), store();
  else if (same(mode, "image")) image(), store();
  else if (same(mode, "inspector")) see_remains();
  else if (same(mode, "sleeper")) nap(2 * SECOND);
  else if (same(mode, "root")) attributes(), users();
  else if (same(mode, "uploader")) uploader();
  else if (same(mode, "spinner")) spinning();
  else if (same(mode, "exec")) after_exec();
  else if (same(mode, "calls")) perform(common), perform(of_servers);
  else return 64;
  see("finished", 0);
  flush();
  return 0;
}
