# A member that is cut off serves stale serializable reads. A key's first violation can be an order flip, if a write is
# still in progress, so the run continues until several keys have one.
system: { name: etcd, compose: compose.yaml, options: { reads: serializable } }
workload: { name: kv, clients: 9, rate: 60/s, keys: 6, opTimeout: 300ms }
nemesis:
  - { fault: partition, shape: one, after: 500ms, every: 4s, for: 3s }
time: 12s
onViolation: continue
expect: invalid
