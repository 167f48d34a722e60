// A `Mutex` is inlined as a `lock cmpxchg`, and calls its library only if that fails. So before `main`, each such
// instruction of the program is replaced by one that always fails, and the hooks of the slow paths do its work.
#include "Fiber.h"

#ifdef HAS_FIBERS
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>

typedef unsigned char Byte;

static Byte *after_operand(Byte *at) {
  int mode = *at >> 6, base = *at & 7;
  if (mode != 3 && base == 4) base = *++at & 7;
  return at + 1 + (mode == 1 ? 1 : mode == 2 || (mode == 0 && base == 5) ? 4 : 0);
}

static Byte *target(Byte *end) {
  int32_t distance;
  memcpy(&distance, end - 4, 4);
  return end + distance;
}

// The end of a move, a test or plain arithmetic; null for any other instruction.
static Byte *after_plain(Byte *at) {
  int size = 4;
  for (; *at == 0x66 || *at == 0x64 || *at == 0x2e || *at == 0xf2 || *at == 0xf3; at++)
    if (*at == 0x66) size = 2;
  bool is_wide = (*at & 0xf8) == 0x48;
  if ((*at & 0xf0) == 0x40) at++;
  Byte code = *at++;
  if (code == 0x0f)
    return (*at & 0xf0) == 0x90 || (*at && strchr("\x10\x11\x1f\x28\x29\x57\x6e\x6f\x7e\x7f\xb6\xb7\xd6", *at))
      ? after_operand(at + 1) : NULL;
  if ((code < 0x40 && (code & 7) < 4) || code == 0x63 || (code >= 0x84 && code <= 0x8d)) return after_operand(at);
  if ((code < 0x40 && (code & 7) == 4) || code == 0xa8 || (code & 0xf8) == 0xb0) return at + 1;
  if (code == 0x80 || code == 0x83 || code == 0xc6 || code == 0xc1 || (code == 0xf6 && !(*at & 0x38)))
    return after_operand(at) + 1;
  if (code == 0x81 || code == 0xc7) return after_operand(at) + size;
  if ((code & 0xf8) == 0xb8) return at + (is_wide ? 8 : size);
  return (code & 0xf0) == 0x50 || code == 0x90 ? at : NULL;
}

static bool is_slow_call(Byte *at, void *const paths[3]) {
  if ((*at & 0xfe) != 0xe8) return false;
  void *callee = target(at + 5);
  return callee == paths[0] || callee == paths[1] || callee == paths[2];
}

// The call of a slow path that comes before any other call, over at most one conditional jump.
static Byte *slow_call(Code code, Byte *at, void *const paths[3], bool may_branch) {
  for (int steps = 0; steps < 48 && contains(code, at) && contains(code, at + 16); steps++) {
    if (is_slow_call(at, paths)) return at;
    bool is_short = (*at & 0xf0) == 0x70, is_long = *at == 0x0f && (at[1] & 0xf0) == 0x80;
    if (is_short || is_long) {
      if (!may_branch) return NULL;
      Byte *next = at + (is_short ? 2 : 6), *found = slow_call(code, next, paths, false);
      return found ? found : slow_call(code, is_short ? next + (int8_t)at[1] : target(next), paths, false);
    }
    at = *at == 0xeb ? at + 2 + (int8_t)at[1] : *at == 0xe9 ? target(at + 5) : after_plain(at);
  }
  return NULL;
}

bool orrery_divert_mutexes(Code code, void *const paths[3]) {
  Byte *page = (Byte *)((uintptr_t)code.start & ~4095ul), *last = code.end - 16;
  if (mprotect(page, code.end - page, PROT_READ | PROT_WRITE | PROT_EXEC)) return false;
  bool *is_reached = calloc(code.end - code.start, 1), is_complete = true;
  for (Byte *at = code.start; (at = memchr(at, 0xf0, last - at)); at++) {
    Byte *opcode = at + ((at[1] & 0xf8) == 0x40 ? 2 : 1);
    if (opcode[0] != 0x0f || opcode[1] != 0xb1) continue;
    Byte *end = after_operand(opcode + 2), *call = slow_call(code, end, paths, true);
    if (!call) continue;
    is_reached[call - code.start] = true;
    memset(at, /* nop */ 0x90, end - at);
    memcpy(at, /* test rsp, rsp */ "\x48\x85\xe4", 3);
  }
  for (int opcode = 0xe8; opcode <= 0xe9; opcode++)
    for (Byte *at = code.start; (at = memchr(at, opcode, last - at)); at++)
      if (is_slow_call(at, paths) && !is_reached[at - code.start]) is_complete = false;
  free(is_reached);
  mprotect(page, code.end - page, PROT_READ | PROT_EXEC);
  return is_complete;
}
#endif
