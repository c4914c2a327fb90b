# A member that is cut off serves stale serializable reads. The run ends at the first one.
system: { name: etcd, compose: compose.yaml, options: { reads: serializable } }
workload: { name: kv, clients: 9, rate: 60/s, keys: 2, opTimeout: 300ms }
nemesis:
  - { fault: partition, shape: one, after: 500ms, every: 4s, for: 3s }
time: 2m
expect: invalid
