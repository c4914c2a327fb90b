# yaml-language-server: $schema=./plan.schema.json
#
# Enables the seeded bug, which the run must find. This checks that the test can fail.
name: NAME-bug
host: sim
system:
  name: ./system
  nodes: 3
  bugs: [ack-before-sync]
workload: { name: kv, clients: 8, rate: 300/s, keys: 6 }
sim: { fsync: { min: 5ms, max: 30ms } } # a slow disk, so that a crash often meets a write that is not synced
nemesis:
  - { fault: crash, target: primary, every: 500ms, for: 50ms }
time: 8s
seed: 1
expect: invalid
