# The log is in memory, so the search may not crash a node.
name: liferaft
system: { name: ./system.mjs }
workload: { name: kv, clients: 3, rate: 10/s, keys: 2 }
time: 4s
explore: { faults: [partition, pause], nodes: [3], sim: { loss: [0], duplicate: [0], reorder: [0] } }
