// Two threads add to a counter without a lock, and with an atomic instruction; it prints how many updates were lost.
#include <assert.h>
#include <pthread.h>
#include <stdio.h>

static volatile int plain;
static int atomic;

static void *add(void *unused) {
  for (int lap = 0; lap < 3; lap++) {
    plain += 1;
    __atomic_fetch_add(&atomic, 1, __ATOMIC_SEQ_CST);
  }
  return unused;
}

int main(void) {
  pthread_t threads[2];
  for (int place = 0; place < 2; place++) pthread_create(threads + place, 0, add, 0);
  for (int place = 0; place < 2; place++) pthread_join(threads[place], 0);
  assert(atomic == 6);
  printf("lost %d\n", 6 - plain);
}
