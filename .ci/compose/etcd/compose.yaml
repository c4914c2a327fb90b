# Three members of etcd.
x-member: &member
  image: local/etcd
  pull_policy: never
  restart: unless-stopped
  command: >
    sh -c 'exec etcd --name $$HOSTNAME --initial-advertise-peer-urls http://$$HOSTNAME:2380
    --advertise-client-urls http://$$HOSTNAME:2379'
  environment:
    ETCD_DATA_DIR: /var/lib/etcd/data
    ETCD_LISTEN_PEER_URLS: http://0.0.0.0:2380
    ETCD_LISTEN_CLIENT_URLS: http://0.0.0.0:2379
    ETCD_INITIAL_CLUSTER: etcd1=http://etcd1:2380,etcd2=http://etcd2:2380,etcd3=http://etcd3:2380
    ETCD_ELECTION_TIMEOUT: ${ELECTION_TIMEOUT:-500}
    ETCD_HEARTBEAT_INTERVAL: 50
  healthcheck:
    test: [CMD, wget, -qO-, 'http://127.0.0.1:2379/health']

services:
  etcd1: { <<: *member, hostname: etcd1, volumes: ['data1:/var/lib/etcd'], ports: ['2379:2379'] }
  etcd2: { <<: *member, hostname: etcd2, volumes: ['data2:/var/lib/etcd'] }
  etcd3: { <<: *member, hostname: etcd3, volumes: ['data3:/var/lib/etcd'] }

volumes: { data1, data2, data3 }
