#include "CSupervisor.h"
#include <stdio.h>
#include <string.h>

static uint64_t absorb(uint64_t sum, uint64_t word) {
  __uint128_t product = (__uint128_t)(sum ^ 0x9e3779b97f4a7c15) * (word ^ 0xb7e151628aed2a6b);
  return ((uint64_t)product ^ (uint64_t)(product >> 64)) + (sum << 23 | sum >> 41) + word;
}

uint64_t orrery_checksum(const char *path) {
  FILE *file = fopen(path, "re");
  if (!file) return 0;
  uint64_t words[2048], sum = 0, length = 0;
  for (size_t count; (count = fread(words, 1, sizeof words, file)); length += count) {
    memset((char *)words + count, 0, -count % 8);
    for (size_t place = 0; place * 8 < count; place++) sum = absorb(sum, words[place]);
  }
  fclose(file);
  return absorb(sum, length);
}

uint64_t orrery_checksum_of(const uint8_t *bytes, unsigned long count) {
  uint64_t sum = 0, word;
  for (; count >= 8; bytes += 8, count -= 8) memcpy(&word, bytes, 8), sum = absorb(sum, word);
  word = (uint64_t)count << 56;
  if (count) memcpy(&word, bytes, count);
  return absorb(sum, word);
}
