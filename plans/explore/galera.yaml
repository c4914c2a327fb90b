# A swarm for MariaDB with Galera. Galera certifies writes but does not lock across nodes, so no level promises more than
# reads of committed data. With `syncWait`, single statements are linearizable.
name: galera-swarm
system: { name: galera, nodes: 3 }
workload: { name: list-append, opTimeout: 3s }
time: 30s
settle: 90s
explore:
  # Rare anomalies need many transactions, which are far cheaper in real time.
  realTime: true
  clients: { min: 6, max: 15 }
  rate: { min: 30/s, max: 150/s }
  keys: { min: 3, max: 12 }
  # A cluster that loses all nodes at once needs an operator, so no fault is generated.
  faults: []
  nemesis:
    - { fault: partition, shape: one, every: 12s, for: 6s }
    - { fault: pause, target: one, every: 10s, for: 3s }
  variants:
    workload:
      transactions:
        isolation: read-committed
        system.options.statements: all
        explore.options:
          isolation: [read committed, repeatable read, serializable]
          subset: { min: 1000, max: 1000000000 }
          tables: [1, 2, 3]
          pause: [2ms, 10ms]
      keys: { workload.name: kv, system.options.syncWait: true }
      set: { workload.name: set, system.options.syncWait: true }
