# yaml-language-server: $schema=./plan.schema.json
#
# Simulates many seeds. Each has its own cluster size, load, network, disks and faults:
#
#   faultline explore explore.yaml --seeds 200
#   faultline explore explore.yaml --set 'system.bugs=[ack-before-sync]'
name: NAME-explore
system: { name: ./system }
host: sim
workload: { name: kv, clients: 6, rate: 100/s, keys: 4 }
time: 5s
seed: 1
