# yaml-language-server: $schema=./plan.schema.json
#
# One server on a network that loses messages. The server also crashes, and must stay linearizable.
name: NAME
system: { protocol: labrpc, command: ./server, nodes: 1 }
network: { latency: 5ms, spread: uniform, loss: 10% }
workload: { name: kv, ops: { get: 2, put: 1, append: 2 }, clients: 4, rate: 30/s, keys: 3, opTimeout: 5s }
nemesis:
  - { fault: crash, target: leader, every: 3s, for: 200ms, after: 2s }
time: 10s
require: { okOps: 20 } # fewer operations would prove nothing
expect: valid
