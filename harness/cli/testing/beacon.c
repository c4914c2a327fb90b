// A node that announces its host name by multicast, IPv6 multicast and broadcast every 20 ms, and prints the announcements of others.
// It answers each HTTP request with an empty list.
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <net/if.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#define AT(address) (struct sockaddr *)&address, sizeof address

static long now(void) {
  struct timespec time;
  clock_gettime(CLOCK_MONOTONIC, &time);
  return time.tv_sec * 1000 + time.tv_nsec / 1000000;
}

int main(void) {
  struct sockaddr_in http = { AF_INET, htons(8080) }, any = { AF_INET, htons(5000) }, peer;
  struct sockaddr_in group = { AF_INET, any.sin_port, { inet_addr("239.1.2.3") } };
  struct sockaddr_in all = { AF_INET, any.sin_port, { INADDR_BROADCAST } };
  int listener = socket(AF_INET, SOCK_STREAM, 0), udp = socket(AF_INET, SOCK_DGRAM, 0);
  if (bind(listener, AT(http)) || listen(listener, 8) || bind(udp, AT(any)) ||
      setsockopt(udp, SOL_SOCKET, SO_BROADCAST, &(int){ 1 }, sizeof(int)) ||
      setsockopt(udp, IPPROTO_IP, IP_ADD_MEMBERSHIP, &(struct ip_mreq){ group.sin_addr }, sizeof(struct ip_mreq)))
    return 1;
  int udp6 = socket(AF_INET6, SOCK_DGRAM, 0), device = if_nametoindex("eth0");
  struct sockaddr_in6 any6 = { AF_INET6, htons(5006) }, group6 = { AF_INET6, any6.sin6_port, .sin6_scope_id = device }, peer6;
  inet_pton(AF_INET6, "ff02::123", &group6.sin6_addr);
  struct ipv6_mreq membership = { group6.sin6_addr, device };
  if (bind(udp6, AT(any6)) || setsockopt(udp6, IPPROTO_IPV6, IPV6_JOIN_GROUP, &membership, sizeof membership)) return 1;
  char name[65], text[4096];
  gethostname(name, sizeof name);
  for (long due = 0;;) {
    if (now() >= due) {
      due = now() + 20;
      sendto(udp, text, sprintf(text, "multicast from %s", name), 0, AT(group));
      sendto(udp, text, sprintf(text, "broadcast from %s", name), 0, AT(all));
      sendto(udp6, "?", 1, 0, AT(group6));
    }
    struct pollfd ready[] = { { listener, POLLIN }, { udp, POLLIN }, { udp6, POLLIN } };
    poll(ready, 3, 20);
    if (ready[2].revents) {
      int length = recvfrom(udp6, text, sizeof text, 0, (void *)&peer6, &(socklen_t){ sizeof peer6 });
      if (length == 1) sendto(udp6, text, sprintf(text, "IPv6 answer from %s", name), 0, AT(peer6));
      else if (peer6.sin6_scope_id == device) dprintf(1, "%ld %.*s\n", now(), length, text);
    }
    if (ready[0].revents) {
      int client = accept(listener, NULL, NULL);
      if (read(client, text, sizeof text) > 0) dprintf(client, "HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: 2\r\n\r\n[]");
      close(client);
    }
    if (ready[1].revents) {
      int length = recvfrom(udp, text, sizeof text, 0, (void *)&peer, &(socklen_t){ sizeof peer });
      dprintf(1, "%ld %.*s at %s\n", now(), length, text, inet_ntoa(peer.sin_addr));
    }
  }
}
