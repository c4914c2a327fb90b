# Two replicas of a proxy in front of Redis, whose volume a one-time job prepares.
services:
  prepare:
    image: local/tools
    command:
      [sh, -c, 'chown 999:999 /volume && echo "$$GREETING" >/volume/prepared && echo done >/dev/stdout']
    env_file: job.env
    volumes: ['store:/volume']
  store:
    build: store
    user: app
    command: redis-server /etc/redis/redis.conf --appendfsync ${FSYNC:?set it in .env}
    depends_on:
      prepare: { condition: service_completed_successfully }
    volumes:
      - { type: volume, source: store, target: /data }
      - ./conf:/etc/redis
    networks:
      default: { aliases: [cache.internal], ipv4_address: 172.28.0.10 }
    healthcheck:
      test: redis-cli -h 172.28.0.10 ping && [ "$$(id -u) $$(cat /data/prepared)" = '999 hello $$5' ] && date >/data/checked
  front_end:
    image: local/tools
    command: socat TCP-LISTEN:6379,fork,reuseaddr TCP:cache.internal:6379
    deploy: { replicas: 2 }
    depends_on:
      store: { condition: service_healthy }
    entrypoint: [sh, -c, 'echo started >>/state/starts && exec "$$@"', sh]
    volumes: ['./state:/state']

networks:
  default: { ipam: { config: [{ subnet: 172.28.0.0/24 }] } }

volumes:
  store:
