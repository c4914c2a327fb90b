# The worker exits once, when the clients have written some data.
services:
  store:
    image: local/redis
    command: redis-server --protected-mode no
  worker:
    image: local/redis
    restart: ${RESTART:?}
    depends_on: [store]
    command:
      - sh
      - -c
      - |
        [ ! -e /exited ] || exec sleep 3600
        until [ "$$(redis-cli -h store dbsize)" -gt 1 ]; do sleep 0.1; done
        touch /exited && echo 'Error: bad job' >&2 && exit 3
