# yaml-language-server: $schema=./plan.schema.json
#
# The faults of the course's tests: lost and delayed messages, partitions and crashes.
name: NAME
system: { protocol: labrpc, command: ./server, nodes: 3 }
network: { latency: 5ms, spread: uniform, loss: 5% }
workload: { name: kv, ops: { get: 2, put: 1, append: 2 }, clients: 4, rate: 30/s, keys: 3, opTimeout: 10s }
nemesis:
  - { fault: partition, shape: isolate-leader, every: 15s, for: 1500ms, after: 3s }
  - { fault: crash, target: leader, every: 15s, for: 300ms, after: 7s }
  - { fault: crash, target: all, every: 15s, for: 100ms, after: 11s }
time: 15s
require: { okOps: 10 } # fewer operations would prove nothing
expect: valid
explore:
  nodes: [3, 3, 5]
  faults: [partition, crash, delay]
