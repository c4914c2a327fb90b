# A swarm for any release of etcd: one or three members that take snapshots often, under every fault they must survive.
name: etcd-swarm
system: { name: etcd, nodes: 3 }
workload: { name: kv, clients: 4, keys: 3 }
time: 10s
explore:
  nodes: [1, 3, 3]
  faults: [partition, pause, crash, power-loss, shutdown]
  variants:
    snapshots:
      often: { system.args: [--snapshot-count, '20'] }
      sometimes: { system.args: [--snapshot-count, '100'] }
