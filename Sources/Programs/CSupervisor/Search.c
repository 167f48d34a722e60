#define _GNU_SOURCE
#include "CSupervisor.h"
#include <string.h>

const void *orrery_find(const void *bytes, unsigned long count, const void *wanted, unsigned long length) {
  if (length != 2 || count < 2) return memmem(bytes, count, wanted, length);
  // memmem looks for a pair byte by byte, while memchr is vectorised, and an opcode's second byte is rare.
  const char *pair = wanted, *next = bytes, *last = next + count - 1;
  while ((next = memchr(next + 1, pair[1], last - next)))
    if (next[-1] == pair[0]) return next - 1;
  return 0;
}
