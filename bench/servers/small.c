// A replicated store that does almost nothing, so that a seed of it shows the cost of the harness. The first node leads,
// serves HTTP, and copies its log to the others over UDP. Every node prints its status after each message.
//
//   small-server NODE LOG_FILE ADDRESS,ADDRESS,ADDRESS
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <fcntl.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/timerfd.h>
#include <unistd.h>

enum { NODES = 3, PORT = 8080, MAX_ENTRIES = 1 << 16, MAX_POLLED = 256, HEARTBEAT_NS = 20000000 };
enum { LISTENER, PEERS, TIMER, FIRST_CLIENT };

struct entry { char key[32], value[32]; };
// From the leader, `index` is that of `entry`, or 0 in a heartbeat. From a follower, it is the length of its log.
struct message { int from, index; struct entry entry; };

static struct entry entries[MAX_ENTRIES];
static struct sockaddr_in addresses[NODES];
static struct pollfd polled[MAX_POLLED];
static char requests[MAX_POLLED][1024];
static int self, length, log_file, copied[NODES];

static void print_status(void) {
  dprintf(1, "STATUS {\"role\":\"%s\",\"term\":1,\"commit\":%d,\"applied\":%d}\n", self ? "follower" : "leader", length, length);
}

static void append(struct entry entry) {
  if (length == MAX_ENTRIES || pwrite(log_file, &entry, sizeof entry, length * sizeof entry) != sizeof entry) exit(1);
  if (fdatasync(log_file)) exit(1);
  entries[length++] = entry;
}

static void send_to(int node, struct message message) {
  sendto(polled[PEERS].fd, &message, sizeof message, 0, (void *)&addresses[node], sizeof addresses[node]);
}

static void replicate_to(int node) {
  int next = copied[node];
  send_to(node, next < length ? (struct message){0, next + 1, entries[next]} : (struct message){0});
}

static void receive_message(void) {
  struct message message;
  if (recv(polled[PEERS].fd, &message, sizeof message, 0) != sizeof message) return;
  if (self == 0) {
    int has_advanced = message.index > copied[message.from];
    copied[message.from] = message.index;
    if (has_advanced && message.index < length) replicate_to(message.from);
  } else {
    if (message.index == length + 1) append(message.entry);
    send_to(0, (struct message){.from = self, .index = length});
  }
  print_status();
}

static void respond(int fd, int code, const char *body) {
  char text[128];
  send(fd, text, sprintf(text, "HTTP/1.1 %d -\r\ncontent-length: %zu\r\n\r\n%s", code, strlen(body), body), MSG_NOSIGNAL);
}

static void serve(int fd, const char *request, const char *body) {
  struct entry entry = {0};
  if (self != 0) return respond(fd, 503, "");
  if (sscanf(request, "PUT /%31s", entry.key) == 1) {
    sscanf(body, "%31s", entry.value);
    append(entry);
    return respond(fd, 200, "");
  }
  sscanf(request, "GET /%31s", entry.key);
  for (int at = length - 1; at >= 0; at--)
    if (strcmp(entries[at].key, entry.key) == 0) return respond(fd, 200, entries[at].value);
  respond(fd, 404, "");
}

// Returns 0 if the client has left.
static int read_request(int fd, char *request) {
  size_t size = strlen(request);
  ssize_t added = read(fd, request + size, sizeof *requests - 1 - size);
  if (added <= 0) return 0;
  request[size + added] = 0;
  char *end = strstr(request, "\r\n\r\n"), *header = strcasestr(request, "content-length:");
  if (end == NULL || (header && strlen(end + 4) < strtoul(strchr(header, ':') + 1, NULL, 10))) return 1;
  serve(fd, request, end + 4);
  print_status();
  *request = 0;
  return 1;
}

static int bound_socket(int type) {
  int fd = socket(AF_INET, type, 0);
  setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
  if (bind(fd, (void *)&addresses[self], sizeof addresses[self])) exit(1);
  return fd;
}

int main(int argc, char **argv) {
  if (argc != 4) return 2;
  self = atoi(argv[1] + 1) - 1;
  for (int node = 0; node < NODES; node++)
    addresses[node] = (struct sockaddr_in){AF_INET, htons(PORT), {inet_addr(strsep(&argv[3], ","))}};
  log_file = open(argv[2], O_RDWR | O_CREAT, 0600);
  length = read(log_file, entries, sizeof entries) / sizeof *entries;
  polled[LISTENER] = (struct pollfd){bound_socket(SOCK_STREAM), POLLIN};
  polled[PEERS] = (struct pollfd){bound_socket(SOCK_DGRAM), POLLIN};
  polled[TIMER] = (struct pollfd){timerfd_create(CLOCK_MONOTONIC, 0), POLLIN};
  listen(polled[LISTENER].fd, 64);
  if (self == 0) timerfd_settime(polled[TIMER].fd, 0, &(struct itimerspec){{0, HEARTBEAT_NS}, {0, HEARTBEAT_NS}}, NULL);
  print_status();
  for (int count = FIRST_CLIENT;;) {
    if (poll(polled, count, -1) < 0) continue;
    if (polled[PEERS].revents) receive_message();
    if (polled[TIMER].revents && read(polled[TIMER].fd, &(uint64_t){0}, sizeof(uint64_t)) > 0)
      for (int node = 1; node < NODES; node++) replicate_to(node);
    for (int at = count - 1; at >= FIRST_CLIENT; at--) {
      if (!polled[at].revents || read_request(polled[at].fd, requests[at])) continue;
      close(polled[at].fd);
      polled[at] = polled[--count];
      memmove(requests[at], requests[count], sizeof *requests);
    }
    if (polled[LISTENER].revents && count < MAX_POLLED) {
      *requests[count] = 0;
      polled[count++] = (struct pollfd){accept(polled[LISTENER].fd, NULL, NULL), POLLIN};
    }
  }
}
