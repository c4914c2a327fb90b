# A plain plan: the system, a workload, and documented settings that make snapshots and elections frequent.
system: { name: etcd, nodes: 3, options: { snapshotCount: 20, electionTimeout: 500ms } }
workload: { name: set }
time: 10s
explore: { nodes: [1, 3] }
