# A swarm for any release of MongoDB. The strongest concerns must give what the manual promises for them, and a release's
# default concerns must not lose acknowledged writes.
name: mongodb-swarm
system: { name: mongodb }
workload: { name: list-append, opTimeout: 3s }
time: 20s
settle: 90s
explore:
  # Rare anomalies need many transactions, which are far cheaper in real time.
  realTime: true
  clients: { min: 6, max: 18 }
  rate: { min: 40/s, max: 150/s }
  keys: { min: 5, max: 30 }
  options:
    retries: [false, true]
    socketTimeout: [0s, 1s]
  faults: [partition, pause, crash, shutdown]
  lanes: [0, 1, 1]
  nemesis:
    - { fault: partition, shape: one, target: leader, every: 6s, for: 4s, after: 2s }
    - { fault: do, run: step-down, target: leader, every: 7s }
  variants:
    concerns:
      default-transactions: { isolation: snapshot-isolation }
      # The default read concern may return writes that are later rolled back.
      default-writes: { workload.name: set, explore.keys: 1, system.options.readConcern: majority }
      snapshot:
        {
          system.options.readConcern: snapshot,
          system.options.writeConcern: majority,
          isolation: snapshot-isolation,
        }
      linearizable:
        { workload.name: kv, system.options.readConcern: linearizable, system.options.writeConcern: majority }
      sharded:
        system.kinds: { config: { nodes: 1 }, shard: { nodes: 2 }, router: { nodes: 1 } }
        system.options.readConcern: snapshot
        system.options.writeConcern: majority
        isolation: snapshot-isolation
        workload.opTimeout: 15s
        explore.nemesis:
          - { fault: partition, shape: clients, target: router, direction: out, every: 8s, for: 3s }
          - { fault: crash, target: shard, every: 8s, for: 100ms }
