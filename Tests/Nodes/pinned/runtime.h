// A program whose runs are pinned by their digests. It links no library; the headers give only constants and structs.
//
// All that it sees goes into a transcript, and the transcript into the digest. So it must never note an address, a
// real ID or a limit of the machine, and never make two calls in one expression, whose order the compiler chooses.
#pragma once
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <linux/futex.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <sys/epoll.h>
#include <sys/file.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/sem.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/wait.h>
#include <time.h>

#define US 1000L
#define MS 1000000L
#define SECOND 1000000000L

#define SIX(_, a, b, c, d, e, f, ...) (long)(a), (long)(b), (long)(c), (long)(d), (long)(e), (long)(f)
/// Makes a system call.
#define CALL(name, ...) call(SYS_##name, SIX(0, ##__VA_ARGS__, 0, 0, 0, 0, 0, 0, 0))
/// Makes it, and notes its result and the time after it.
#define SEE(name, ...) see(#name, CALL(name, ##__VA_ARGS__))
/// The same for a call whose result is the machine's: only its success is noted.
#define TRY(name, ...) see(#name, CALL(name, ##__VA_ARGS__) >= 0)
/// The same for a call that writes to `out`, of which so many bytes are noted.
#define GET(count, name, ...) (wipe(), show(out, count, SEE(name, ##__VA_ARGS__)))
/// The same for a wait into which SIGALRM falls after 300 µs.
#define BREAK(name, ...) (ring(), SEE(name, ##__VA_ARGS__))
/// Lets another thread make the call after a millisecond.
#define LATER(name, ...) later(#name, WORDS(SYS_##name, SIX(0, ##__VA_ARGS__, 0, 0, 0, 0, 0, 0, 0)))

#define WORDS(...) ((long[]){__VA_ARGS__})
#define INTS(...) ((int[]){__VA_ARGS__})
#define SPAN(time) WORDS((time) / SECOND, (time) % SECOND)
#define TIMER(first, period) WORDS((period) / SECOND, (period) % SECOND, (first) / SECOND, (first) % SECOND)
#define MASK(signal) WORDS(1L << ((signal)-1))
#define EVENT(mask, tag) (&(struct epoll_event){(mask), {.u64 = (tag)}})
#define LOOPBACK 0x7f000001
#define NODE(number) (0x0a000000 + (number))
#define ADDRESS(host, port) \
  (&(struct sockaddr_in){AF_INET, __builtin_bswap16(port), {__builtin_bswap32(host)}, {0}})

/// Room for results. `wipe` fills it with a pattern, so that the transcript shows how much a call has written.
extern union Out {
  char bytes[1024];
  int ints[256];
  long words[128];
} result;
#define out (result.bytes)
/// Data to send; its bytes differ, so that a wrong offset shows.
extern char bulk[3 << 19];
extern char **arguments;
extern long *auxiliary;

long call(long number, long a, long b, long c, long d, long e, long f);
long now(int clock);
void nap(long time);
int same(const char *one, const char *other);
char *put(char *end, const char *text);
char *put_number(char *end, long number);
unsigned long mix(unsigned long hash, const char *bytes, long count);

long see(const char *name, long value);
long show(const void *bytes, long count, long value);
void wipe(void);
/// Reads a descriptor until it ends or fails, and notes each count and a hash of all.
void drain(long descriptor);
/// Writes the transcript to stderr; returns the hash of all transcripts so far.
long flush(void);

/// Returns the new thread's ID.
long spawn(void (*work)(long), long argument);
long later(const char *name, const long *words);
void join_all(void);

/// Handles a signal by noting its details.
void handle(int signal, long flags);
void show_signal(const void *info);
void ring(void);

void see_status(const char *path), see_file(const char *path), list(const char *path, int room);

void clocks(void), timers(void), machine(void), busy(void), spinning(void);
void threads(void), futexes(void), locks(void), signals(void), interruptions(void), processes(void);
void pipes(void), polls(void), pairs(void), refusals(void), output(void);
void streams(void), endings(void), datagrams(void), options(void), epolls(void), unix_sockets(void);
void writes(void), names(void), statuses(void), see_remains(void);
void mappings(void), copies(void), system_v(void), proc(void), terminals(void);
void attributes(void), users(void), image(void);
void after_exec(void), store(void), master(void), uploader(void);
void web(void);
long ask_web(void), ask_store(void), ask_by_name(void);
