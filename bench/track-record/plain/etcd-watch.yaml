# A plain plan: the system, a workload, and documented settings that make snapshots and compactions frequent.
system:
  name: etcd
  nodes: 3
  options: { snapshotCount: 20, compactionBatch: 1, progressInterval: 200ms, electionTimeout: 500ms }
workload: { name: watch }
time: 10s
