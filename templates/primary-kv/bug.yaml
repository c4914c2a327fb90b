# yaml-language-server: $schema=./plan.schema.json
#
# Enables a seeded bug, which the run must find. This checks that the test can fail.
name: NAME-bug
system:
  name: ./system
  nodes: 3
  bugs: [read-from-followers]
workload: { name: kv, clients: 8, rate: 300/s, keys: 6 }
nemesis:
  - { fault: partition, shape: one, target: follower, every: 4s, for: 2s, after: 1s }
time: 8s
seed: 1
expect: invalid
