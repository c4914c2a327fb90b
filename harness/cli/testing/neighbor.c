// `neighbor FOLDER COMMAND...` offers a port, sockets, shared memory and a signal handler, runs the command, and prints
// what has reached it. `neighbor FOLDER` tries to reach them, and prints what it sees of itself.
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/shm.h>
#include <sys/syscall.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <unistd.h>

#define SHOW(call) printf("%s: %s\n", #call, (call) < 0 ? strerrorname_np(errno) : "ok")
#define AT(address) (struct sockaddr *)&address, sizeof address
#define KEY 1234

static struct sockaddr_in port;
static struct sockaddr_un file = { AF_UNIX }, abstract = { AF_UNIX, "\0neighbor" };
static volatile sig_atomic_t signals;
static void count(int signal) { signals++; }

static int offer(int family, int type, struct sockaddr *address, socklen_t length) {
  int fd = socket(family, type | SOCK_CLOEXEC, 0);
  if (bind(fd, address, length) < 0 || (type == SOCK_STREAM && listen(fd, 8) < 0)) perror("offer"), exit(9);
  return fd;
}

static int serve(char **command) {
  // The command signals every low process id, so it must have a PID namespace.
  if (getpid() != 1) return 9;
  sigaction(SIGUSR1, &(struct sigaction){ .sa_handler = count, .sa_flags = SA_RESTART }, NULL);
  struct sockaddr_in any = { AF_INET, port.sin_port };
  unlink(file.sun_path);
  struct pollfd offers[] = {
    { offer(AF_INET, SOCK_STREAM, AT(any)), POLLIN }, { offer(AF_INET, SOCK_DGRAM, AT(any)), POLLIN },
    { offer(AF_UNIX, SOCK_STREAM, AT(file)), POLLIN }, { offer(AF_UNIX, SOCK_STREAM, AT(abstract)), POLLIN },
  };
  int memory = shmget(KEY, 4096, IPC_CREAT | 0666);
  pid_t child = fork();
  if (child == 0) execvp(*command, command), exit(9);
  waitpid(child, NULL, 0);
  struct shm_info usage;
  shmctl(0, SHM_INFO, (void *)&usage);
  printf("neighbor: %d signals, %d sockets reached, memory %s, %d segments\n", signals, poll(offers, 4, 0),
         shmget(KEY, 0, 0) == memory ? "kept" : "lost", usage.used_ids);
  return 0;
}

static void *describe_thread(void *unused) {
  printf("thread %d, stack %p\n", gettid(), (void *)&unused);
  // The older of the two calls, which sanitizers use to find the threads of a process.
  char entries[512];
  long length = syscall(SYS_getdents, open("/proc/self/task", O_RDONLY), entries, sizeof entries);
  for (long at = 0; at < length; at += *(short *)(entries + at + 16)) printf("%s/", entries + at + 18);
  printf("\n");
  return NULL;
}

int main(int length, char **arguments) {
  port = (struct sockaddr_in){ AF_INET, htons(7070), { htonl(INADDR_LOOPBACK) } };
  snprintf(file.sun_path, sizeof file.sun_path, "%s/socket", arguments[1]);
  if (length > 2) return serve(arguments + 2);

  for (pid_t other = 1; other < 100; other++) kill(other, SIGUSR1), tgkill(other, other, SIGUSR1);
  SHOW(connect(socket(AF_INET, SOCK_STREAM, 0), AT(port)));
  SHOW(sendto(socket(AF_INET, SOCK_DGRAM, 0), "x", 1, 0, AT(port)));
  SHOW(connect(socket(AF_UNIX, SOCK_STREAM, 0), AT(file)));
  SHOW(connect(socket(AF_UNIX, SOCK_STREAM, 0), AT(abstract)));
  SHOW(shmget(KEY, 0, 0));
  SHOW(shmctl(0, IPC_RMID, NULL));

  // The same names are free for the run itself.
  int listener = offer(AF_INET, SOCK_STREAM, AT(port));
  offer(AF_UNIX, SOCK_STREAM, AT(abstract));
  connect(socket(AF_INET, SOCK_STREAM, 0), AT(port));
  accept(listener, (void *)&port, &(socklen_t){ sizeof port });
  printf("peer %s:%d, memory %d\n", inet_ntoa(port.sin_addr), ntohs(port.sin_port), shmget(KEY, 4096, IPC_CREAT | IPC_EXCL | 0600));
  char host[65];
  gethostname(host, sizeof host);
  printf("process %d of %d on %s, code %p, heap %p\n", getpid(), getppid(), host, (void *)main, malloc(1));
  pthread_t thread;
  pthread_create(&thread, NULL, describe_thread, NULL);
  return pthread_join(thread, NULL);
}
