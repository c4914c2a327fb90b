// Two threads increment a counter without a lock.
#include <pthread.h>

static volatile int counter;

static void *increment(void *unused) {
  int value = counter;
  counter = value + 1;
  return unused;
}

int main(void) {
  pthread_t threads[2];
  for (int index = 0; index < 2; index++) pthread_create(&threads[index], NULL, increment, NULL);
  for (int index = 0; index < 2; index++) pthread_join(threads[index], NULL);
  return counter != 2;
}
