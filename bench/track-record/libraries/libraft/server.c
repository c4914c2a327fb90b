// A key-value store on Debian's libraft. Every operation, also a read, goes through the log.
//
// Usage: libraft-kv IP IP,IP,... FOLDER
#include <raft.h>
#include <raft/uv.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

// As an entry of the log, a pair without a value is a read.
struct pair {
  char key[16], value[16];
};

struct client {
  uv_tcp_t socket;
  struct raft_apply request;
  char text[1024];
  size_t length;
};

static struct raft node;
static struct pair *pairs;
static size_t pair_count;

static void check(int status) {
  if (status == 0) return;
  fprintf(stderr, "error %d: %s\n", status, raft_errmsg(&node));
  exit(1);
}

static struct raft_buffer copy(const void *data, size_t size) {
  return (struct raft_buffer){memcpy(raft_malloc(size), data, size), size};
}

static int apply(struct raft_fsm *fsm, const struct raft_buffer *entry, void **result) {
  const struct pair *pair = entry->base;
  size_t at = 0;
  while (at < pair_count && strcmp(pairs[at].key, pair->key) != 0) at++;
  bool is_new = at == pair_count;
  if (is_new) pairs = raft_realloc(pairs, ++pair_count * sizeof *pairs);
  if (is_new || pair->value[0]) pairs[at] = *pair;
  *result = pairs[at].value;
  return 0;
}

static int snapshot(struct raft_fsm *fsm, struct raft_buffer *buffers[], unsigned *count) {
  *count = 1;
  *buffers = raft_malloc(sizeof **buffers);
  **buffers = copy(pairs, pair_count * sizeof *pairs);
  return 0;
}

static int restore(struct raft_fsm *fsm, struct raft_buffer *buffer) {
  raft_free(pairs);
  pairs = buffer->base;
  pair_count = buffer->len / sizeof *pairs;
  return 0;
}

static void on_close(uv_handle_t *client) { free(client); }

static void reply(struct client *client, int status, const char *body) {
  int length = sprintf(client->text, "HTTP/1.1 %d -\r\nConnection: close\r\nContent-Length: %zu\r\n\r\n%s",
                       status, strlen(body), body);
  uv_try_write((uv_stream_t *)client, &(uv_buf_t){client->text, length}, 1);
  uv_close((uv_handle_t *)client, on_close);
}

static void on_applied(struct raft_apply *request, int status, void *value) {
  if (status != 0) reply(request->data, 500, raft_strerror(status));
  else reply(request->data, *(char *)value ? 200 : 404, value);
}

static void serve(struct client *client) {
  struct pair pair = {0};
  if (sscanf(client->text, "POST /%15[^/ ]/%15[^ ]", pair.key, pair.value) < 1) {
    const char *roles[] = {"unknown", "follower", "candidate", "leader"};
    char status[256];
    sprintf(status, "{\"role\":\"%s\",\"term\":%llu,\"commit\":%llu,\"applied\":%llu,\"logEnd\":%llu}",
            roles[node.state], node.current_term, node.commit_index, node.last_applied, raft_last_index(&node));
    return reply(client, 200, status);
  }
  if (node.state != RAFT_LEADER) return reply(client, 503, "not the leader");
  struct raft_buffer entry = copy(&pair, sizeof pair);
  client->request.data = client;
  int status = raft_apply(&node, &client->request, &entry, 1, on_applied);
  if (status != 0) reply(client, 500, raft_strerror(status));
}

static void on_allocate(uv_handle_t *handle, size_t size, uv_buf_t *buffer) {
  struct client *client = (struct client *)handle;
  *buffer = uv_buf_init(client->text + client->length, sizeof client->text - 1 - client->length);
}

static void on_read(uv_stream_t *stream, ssize_t count, const uv_buf_t *buffer) {
  struct client *client = (struct client *)stream;
  if (count < 0) return uv_close((uv_handle_t *)stream, on_close);
  client->length += count;
  if (!strstr(client->text, "\r\n\r\n")) return;
  uv_read_stop(stream);
  serve(client);
}

static void on_connection(uv_stream_t *listener, int status) {
  if (status != 0) return;
  struct client *client = calloc(1, sizeof *client);
  check(uv_tcp_init(listener->loop, &client->socket));
  check(uv_accept(listener, (uv_stream_t *)client));
  check(uv_read_start((uv_stream_t *)client, on_allocate, on_read));
}

static void start(const char *ip, char *members, const char *folder) {
  static struct raft_uv_transport transport;
  static struct raft_io io;
  static struct raft_fsm fsm = {.version = 1, .apply = apply, .snapshot = snapshot, .restore = restore};
  check(raft_uv_tcp_init(&transport, uv_default_loop()));
  check(raft_uv_init(&io, uv_default_loop(), folder, &transport));
  raft_uv_set_segment_size(&io, 64 * 1024);
  struct raft_configuration cluster;
  raft_configuration_init(&cluster);
  for (char *member; (member = strsep(&members, ","));) {
    char address[64];
    snprintf(address, sizeof address, "%s:7000", member);
    check(raft_configuration_add(&cluster, cluster.n + 1, address, RAFT_VOTER));
    if (strcmp(member, ip) == 0) check(raft_init(&node, &io, &fsm, cluster.n, address));
  }
  int status = raft_bootstrap(&node, &cluster);
  if (status != RAFT_CANTBOOTSTRAP) check(status);
  raft_set_election_timeout(&node, 500);
  raft_set_snapshot_threshold(&node, 20);
  raft_set_snapshot_trailing(&node, 10);
  check(raft_start(&node));
}

int main(int argc, char **argv) {
  signal(SIGPIPE, SIG_IGN);
  // The library rejects an empty snapshot.
  pairs = raft_calloc(pair_count = 1, sizeof *pairs);
  start(argv[1], argv[2], argv[3]);
  uv_tcp_t listener;
  struct sockaddr_in address;
  check(uv_ip4_addr(argv[1], 8080, &address));
  check(uv_tcp_init(uv_default_loop(), &listener));
  check(uv_tcp_bind(&listener, (struct sockaddr *)&address, 0));
  check(uv_listen((uv_stream_t *)&listener, 128, on_connection));
  return uv_run(uv_default_loop(), UV_RUN_DEFAULT);
}
