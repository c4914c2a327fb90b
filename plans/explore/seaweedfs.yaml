# A swarm for any release of SeaweedFS: one or three masters, one to three copies, and compaction under faults.
name: seaweedfs-swarm
system: { name: seaweedfs }
workload: { name: kv, clients: 4, keys: 3, opTimeout: 3s, ops: { get: 5, put: 4, delete: 1 } }
time: 20s
settle: 60s
explore:
  faults: [partition, pause, crash, shutdown]
  variants:
    workload:
      files: {}
      directories: { workload: { name: set, clients: 4, keys: 1, opTimeout: 3s } }
    masters:
      one: { system.kinds.master.nodes: 1 }
      three: {}
    copies:
      one: { system.options.replication: '000' }
      two: {}
      three: { system.options.replication: '002' }
    index:
      memory: {}
      leveldb: { system.kinds.volume.args: [-index=leveldb] }
  nemesis:
    - { fault: do, run: vacuum, target: master, every: 4s }
    - { fault: crash, on: vacuum, target: trigger, every: 5s, for: 200ms }
    # The filer does not sync its metadata, so only the volume servers lose power.
    - { fault: power-loss, target: volume, every: 8s, for: 500ms }
