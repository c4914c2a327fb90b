# A JetStream stream on all five nodes of Debian's nats-server. The load has only writes.
name: nats-stream
system:
  nodes: 5
  command: >-
    nats-server -js -n {node} -a {ip} -m 8222 -sd {data}
    --cluster_name c --cluster nats://{ip}:6222 --routes {routes}
  lists: { routes: { of: others, each: 'nats://{host}:6222' } }
  ready: { port: 4222 }
  status:
    http: 'GET :8222/jsz?accounts=true&streams=true'
    leads: account_details.0.stream_detail.0.cluster.leader
  prepare:
    - port: 4222
      send: "SUB r 1\r\nPUB $JS.API.STREAM.CREATE.S r 48\r\n{\"name\":\"S\",\"subjects\":[\"s.*\"],\"num_replicas\":5}\r\nPING"
      match: '"created"'
  client: { module: ./nats-client.mjs, operations: [get, put] }
workload: { name: kv, rate: 5/s, clients: 5, keys: 1, ops: { put: 1 } }
time: 3s
host: lockstep
require: { outage: 30s }
