# One Redis that syncs every write, under the faults that concern its disk.
system: { name: redis }
workload: { name: set, clients: 4 }
time: 5s
explore: { faults: [crash, power-loss, disk] }
