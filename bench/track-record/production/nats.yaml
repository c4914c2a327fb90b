# A JetStream work queue with three replicas. Run it with --bin and the folder of `nats-server`.
system:
  nodes: 3
  command: >-
    nats-server -c {data}/nats.conf -n {node} -a {ip} -m 8222 -sd {data}
    --cluster_name c --cluster nats://{ip}:6222 --routes {routes}
  lists: { routes: { of: others, each: 'nats://{host}:6222' } }
  files: { nats.conf: "jetstream { sync_interval: always }\n" }
  ready: { http: 'GET :8222/healthz?js-server-only=true' }
  # The name of the stream's Raft group starts with S, and that of the consumer's with C.
  status:
    http: 'GET :8222/raftz?acc=$G'
    role: $G.S-*.state
    term: $G.S-*.term
    commit: $G.S-*.committed
    applied: $G.S-*.applied
    logEnd: $G.S-*.pindex
    lastTerm: $G.S-*.pterm
  prepare:
    - port: 4222
      send: "SUB r 1\r\nPUB $JS.API.STREAM.CREATE.S r 72\r\n{\"name\":\"S\",\"subjects\":[\"s.*\"],\"num_replicas\":3,\"retention\":\"workqueue\"}\r\nPING"
      match: '"created"'
    - port: 4222
      send: "SUB r 1\r\nPUB $JS.API.CONSUMER.CREATE.S.C r 95\r\n{\"stream_name\":\"S\",\"config\":{\"durable_name\":\"C\",\"ack_policy\":\"explicit\",\"ack_wait\":3000000000}}\r\nPING"
      match: '"created"'
  actions:
    transfer-leader:
      port: 4222
      send: "SUB r 1\r\nPUB $JS.API.STREAM.LEADER.STEPDOWN.S r 0\r\n\r\nPING"
      match: '"success"'
  client: { module: ./nats-client.mjs, operations: [enqueue, receive, ack, nack] }
workload: { name: acked-queue, rate: 20/s, clients: 6, keys: 1 }
explore: { keys: 1 }
time: 30s
