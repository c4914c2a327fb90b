# yaml-language-server: $schema=./plan.schema.json
#
# The lab's server keeps its state in memory, so the only faults are lost and delayed messages.
name: NAME
system: { protocol: labrpc, command: ./server, nodes: 1 }
network: { latency: 5ms, spread: uniform, loss: 10% }
workload: { name: kv, ops: { get: 2, put: 1, append: 2 }, clients: 4, rate: 30/s, keys: 3, opTimeout: 10s }
time: 10s
require: { okOps: 10 } # fewer operations would prove nothing
expect: valid
explore:
  faults: [delay]
