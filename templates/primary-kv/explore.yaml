# yaml-language-server: $schema=./plan.schema.json
#
# Simulates many seeds, each with a different cluster, load, network and faults:
#
#   faultline explore explore.yaml --seeds 500
#   faultline explore explore.yaml --set 'system.bugs=[ack-before-sync]'
name: NAME-explore
system: { name: ./system, nodes: 3 }
host: sim
workload: { name: kv, clients: 8, rate: 200/s, keys: 6 }
time: 8s
seed: 1
checks: [linearizable, invariants] # checks the history and the nodes' statuses
require: { okOps: 30 }
explore:
  nodes: [2, 3, 4, 5]
  options: { resendEvery: { min: 10ms, max: 300ms } }
  faults: [partition, pause, crash, delay, packet, clock, disk]
  triggers: [recovered, caught-up]
