// A node whose code is large enough to be shared with the tracer. Its threads compete while it forks or patches itself,
// as its argument says. It prints its uptime in µs with each line, and answers each HTTP request with an empty list.
#include <arpa/inet.h>
#include <pthread.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <time.h>
#include <unistd.h>

int answer(void);
__asm__(".text; .skip 600000; answer: mov $1, %eax; ret");

static volatile long counter;

static void *count(void *unused) {
  for (;;) counter++, counter--, usleep(2000);
}

static void *report(void *action) {
  char line[512];
  for (FILE *maps = fopen("/proc/self/maps", "r"); fgets(line, sizeof line, maps);)
    if (strstr(line, "r-xp") && strchr(line, '/')) dprintf(1, "code in %s", strrchr(line, '/') + 1);
  for (int round = 0;; round++) {
    pthread_t thread;
    if (round == 4 && strcmp(action, "fork") == 0 && fork() == 0) pthread_create(&thread, 0, count, 0), count(0);
    if (round == 4 && strcmp(action, "patch") == 0) {
      mprotect((void *)((long)answer & -4096), 4096, PROT_READ | PROT_WRITE | PROT_EXEC);
      ((char *)answer)[1] = 2;
    }
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    dprintf(1, "%ld answer %d\n", now.tv_sec * 1000000 + now.tv_nsec / 1000, answer());
    usleep(100000);
  }
}

int main(int argc, char **args) {
  pthread_t thread;
  pthread_create(&thread, 0, count, 0), pthread_create(&thread, 0, count, 0), pthread_create(&thread, 0, report, args[1]);
  struct sockaddr_in http = {AF_INET, htons(8080)};
  int listener = socket(AF_INET, SOCK_STREAM, 0);
  if (bind(listener, (void *)&http, sizeof http) || listen(listener, 8)) return 1;
  for (char text[4096];;) {
    int client = accept(listener, 0, 0);
    if (read(client, text, sizeof text) > 0) dprintf(client, "HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: 2\r\n\r\n[]");
    close(client);
  }
}
