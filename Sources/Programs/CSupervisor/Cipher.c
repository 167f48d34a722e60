// ChaCha8, sixteen blocks at a time, whose words stay interleaved: so it is fast in a debug build too.
#include "CSupervisor.h"
#include <string.h>

typedef uint32_t lanes __attribute__((vector_size(64)));

#define STEP(a, b, d, bits) x[a] += x[b], x[d] ^= x[a], x[d] = x[d] << bits | x[d] >> (32 - bits)

void orrery_cipher(const uint8_t *key, uint64_t nonce, uint32_t part, uint8_t *bytes, unsigned long count) {
  uint32_t words[16] = {0x61707865, 0x3320646e, 0x79622d32, 0x6b206574, [13] = part, (uint32_t)nonce, nonce >> 32};
  memcpy(words + 4, key, 32);
  lanes start[16], x[16], text[16] = {0};
  for (int word = 0; word < 16; word++) start[word] = (lanes){0} + words[word];
  for (int lane = 0; lane < 16; lane++) start[12][lane] = lane;
  for (unsigned long size; count; bytes += size, count -= size, start[12] += 16) {
    memcpy(x, start, sizeof x);
    for (int step = 0; step < 32; step++) {
      int a = step % 4, slant = step / 4 % 2;
      int b = 4 + (a + slant) % 4, c = 8 + (a + 2 * slant) % 4, d = 12 + (a + 3 * slant) % 4;
      STEP(a, b, d, 16), STEP(c, d, b, 12), STEP(a, b, d, 8), STEP(c, d, b, 7);
    }
    size = count < sizeof text ? count : sizeof text;
    memcpy(text, bytes, size);
    for (int word = 0; word < 16; word++) text[word] ^= x[word] + start[word];
    memcpy(bytes, text, size);
  }
}
