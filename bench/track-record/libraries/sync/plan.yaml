# Select a library with `--set system.name=./rxdb.mjs`. The adapters keep their data in memory, so the search may not crash a node.
name: sync
host: sim
system: { name: ./hocuspocus.mjs }
workload: { name: set, clients: 4, rate: 20/s, keys: 2 }
checks: [replicas, set-full]
time: 3s
explore: { faults: [partition, pause, delay] }
