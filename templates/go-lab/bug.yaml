# yaml-language-server: $schema=./plan.schema.json
#
# Enables the clerk's seeded bug, which makes an append happen twice. The run must find it.
name: NAME-bug
system: { protocol: labrpc, command: ./server wrong, nodes: 1 }
network: { latency: 5ms, spread: uniform, loss: 20% }
workload: { name: kv, ops: { get: 1, append: 1 }, clients: 4, rate: 30/s, keys: 2, opTimeout: 10s }
time: 20s
expect: invalid
