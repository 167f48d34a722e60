// What a C library would do, and the transcript. One thread runs at a time, from call to call, so nothing is locked.
#include "runtime.h"

union Out result;
char bulk[3 << 19];
char **arguments;
long *auxiliary;

/// Child processes share it.
static struct {
  unsigned long hash;
  char *end;
  char text[1 << 20];
} *transcript;

int main(int count, char **words);

__asm__(
    ".text\n.globl _start, call, clone_onto, restore\n"
    "_start: mov %rsp, %rdi; and $-16, %rsp; call begin\n"
    "call: mov %rdi, %rax; mov %rsi, %rdi; mov %rdx, %rsi; mov %rcx, %rdx; mov %r8, %r10; mov %r9, %r8\n"
    "  mov 8(%rsp), %r9; syscall; ret\n"
    "clone_onto: mov %rcx, %r10; mov $56, %eax; syscall; test %rax, %rax; jz 1f; ret\n"
    "1: pop %rax; pop %rdi; call *%rax; xor %edi, %edi; mov $60, %eax; syscall\n"
    "restore: mov $15, %eax; syscall\n");
/// `clone`; the child calls the function on top of its stack with the word above that, and exits.
long clone_onto(long flags, long *stack, long unused, volatile int *cleared);
void restore(void);

void begin(long *stack) {
  arguments = (char **)stack + 1;
  for (auxiliary = stack + stack[0] + 2; *auxiliary++;) {}
  transcript = (void *)CALL(mmap, 0, sizeof *transcript, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  transcript->end = transcript->text;
  for (unsigned long place = 0; place < sizeof bulk; place++) bulk[place] = 'a' + place % 23;
  CALL(exit_group, main(stack[0], arguments));
}

// The compiler may call these two by itself.
void *memset(void *start, int byte, unsigned long count) {
  void *place = start;
  __asm__ volatile("rep stosb" : "+D"(place), "+c"(count) : "a"(byte) : "memory");
  return start;
}

void *memcpy(void *start, const void *source, unsigned long count) {
  void *place = start;
  __asm__ volatile("rep movsb" : "+D"(place), "+S"(source), "+c"(count) : : "memory");
  return start;
}

long now(int clock) {
  long time[2];
  CALL(clock_gettime, clock, time);
  return time[0] * SECOND + time[1];
}

void nap(long time) { CALL(nanosleep, SPAN(time)); }

int same(const char *one, const char *other) {
  while (*one && *one == *other) one++, other++;
  return *one == *other;
}

char *put(char *end, const char *text) {
  while ((*end = *text++)) end++;
  return end;
}

char *put_number(char *end, long number) {
  if (number < 0) return put_number(put(end, "-"), -number);
  if (number > 9) end = put_number(end, number / 10);
  return put(end, (char[]){'0' + number % 10, 0});
}

unsigned long mix(unsigned long hash, const char *bytes, long count) {
  while (count-- > 0) hash = (hash ^ (unsigned char)*bytes++) * 0x100000001b3 % (1UL << 52);
  return hash;
}

long see(const char *name, long value) {
  long time = now(CLOCK_MONOTONIC);
  char *end = put_number(put(put(transcript->end, name), " = "), value);
  transcript->end = put(put_number(put(end, " at "), time), "\n");
  return value;
}

long show(const void *bytes, long count, long value) {
  char *end = transcript->end;
  for (long place = 0; place < count; place++) {
    unsigned char byte = ((const char *)bytes)[place];
    if (place % 8 == 0) *end++ = ' ';
    *end++ = "0123456789abcdef"[byte >> 4];
    *end++ = "0123456789abcdef"[byte & 15];
  }
  transcript->end = put(end, "\n");
  return value;
}

void wipe(void) { memset(out, 0x55, sizeof out); }

void drain(long descriptor) {
  static char buffer[200000];
  unsigned long hash = 0;
  for (long count; (count = SEE(read, descriptor, buffer, sizeof buffer)) > 0;) hash = mix(hash, buffer, count);
  see("drained", hash);
}

long flush(void) {
  static char copy[sizeof transcript->text];
  long count = transcript->end - transcript->text;
  memcpy(copy, transcript->text, count);
  transcript->hash = mix(transcript->hash, copy, count);
  transcript->end = transcript->text;
  CALL(write, 2, copy, count);
  return transcript->hash;
}

static struct Thread {
  _Alignas(16) long stack[8192];
  volatile int is_alive;
  const char *name;
  long words[7];
} pool[8];

static struct Thread *free_thread(void) {
  struct Thread *thread = pool;
  while (thread->is_alive) thread++;
  return thread;
}

long spawn(void (*work)(long), long argument) {
  struct Thread *thread = free_thread();
  long *top = thread->stack + 8190;
  top[0] = (long)work, top[1] = argument, thread->is_alive = 1;
  long flags = CLONE_VM | CLONE_FS | CLONE_FILES | CLONE_SIGHAND | CLONE_THREAD | CLONE_CHILD_CLEARTID;
  return see("clone", clone_onto(flags, top, 0, &thread->is_alive));
}

static void call_later(long place) {
  long *words = pool[place].words;
  nap(MS);
  see(pool[place].name, call(words[0], words[1], words[2], words[3], words[4], words[5], words[6]));
}

long later(const char *name, const long *words) {
  struct Thread *thread = free_thread();
  thread->name = name;
  memcpy(thread->words, words, sizeof thread->words);
  return spawn(call_later, thread - pool);
}

void join_all(void) {
  for (struct Thread *thread = pool; thread < pool + 8; thread++)
    while (thread->is_alive) SEE(futex, &thread->is_alive, FUTEX_WAIT, 1);
}

void show_signal(const void *info) {
  int words[12];
  memcpy(words, info, sizeof words);
  // The user is the machine's; a timer has its overrun there.
  if (words[2] != SI_TIMER) words[5] = 0;
  show(words, sizeof words, 0);
}

static void on_signal(int signal, void *info) {
  (void)signal;
  show_signal(info);
  SEE(gettid);
}

void handle(int signal, long flags) {
  const long has_restorer = 0x4000000;
  CALL(rt_sigaction, signal, WORDS((long)on_signal, flags | SA_SIGINFO | has_restorer, (long)restore, 0), 0, 8);
}

void ring(void) { CALL(setitimer, ITIMER_REAL, WORDS(0, 0, 0, 300)); }
