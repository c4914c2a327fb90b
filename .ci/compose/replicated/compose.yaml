# Clients talk only to the API, which uses only the primary.
services:
  api:
    image: local/tools
    command: socat TCP-LISTEN:6379,fork,reuseaddr TCP:primary:6379
    depends_on:
      primary: { condition: service_healthy }
  primary:
    image: local/redis
    command: redis-server --protected-mode no --repl-diskless-sync-delay 0
    healthcheck: { test: redis-cli ping }
  replica:
    image: local/redis
    command: redis-server --replicaof primary 6379
    depends_on: [primary]
