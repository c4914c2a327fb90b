# One PostgreSQL with synchronous commits, under the faults that concern its disk.
system: { name: postgres, nodes: 1 }
workload: { name: set, clients: 3 }
time: 4s
fromCopy: true
explore: { faults: [crash, power-loss, disk], clients: 3, time: 4s }
