# yaml-language-server: $schema=./plan.schema.json
#
# Tests the system in ./system with partitions, pauses and crashes. It must stay linearizable.
#
#   faultline run plan.yaml               on real processes
#   faultline run plan.yaml --host sim    the same in virtual time
name: NAME
system:
  name: ./system # a file, or a folder with index.ts; relative to this file
  nodes: 3
workload:
  name: kv # see "faultline list workloads"
  clients: 8
  rate: 100/s
  keys: 6
nemesis:
  - { fault: partition, shape: one, every: 4s, for: 1s, after: 2s }
  - { fault: crash, target: primary, every: 5s, for: 500ms, after: 3s }
  - { fault: pause, target: one, every: 6s, for: 1s, after: 5s }
time: 12s
seed: 1
require: { okOps: 100 } # with fewer successful operations, the verdict is unknown
expect: valid
