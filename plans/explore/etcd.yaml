# A swarm for any release of etcd: every kind of request and maintenance operation, under every fault it must survive.
name: etcd-swarm
system: { name: etcd, nodes: 3, options: { electionTimeout: 500ms } }
workload: { name: kv, clients: 4, keys: 3 }
time: 8s
explore:
  keepGoing: true
  nodes: [3]
  options:
    snapshotCount: [20, 20, 100]
    compactionBatch: [0, 1]
    commitInterval: [0s, 1s]
    commitBatch: [0, 0, 3]
    preVote: [false, true]
    progressInterval: [0s, 200ms]
    auth: [false, false, false, true]
  subsets:
    system.options.requests:
      [plain, transaction, else-branch, previous-value, interval, past-revision, leased, chosen-lease]
  nemesis:
    - { fault: do, run: compact, every: 2s }
    - { fault: do, run: defrag, every: 3s }
    - { fault: do, run: snapshot, every: 5s }
    - { fault: do, run: compact-physically, every: 5s }
    - { fault: do, run: grant, every: 2s }
    - { fault: do, run: toggle-learner, every: 3s }
  variants:
    cluster:
      single: { explore.nodes: [1], explore.faults: [pause, crash, power-loss, shutdown, quiet, stall] }
      replicated:
        explore.faults: [partition, pause, crash, power-loss, shutdown, quiet, stall]
        explore.nemesis.6: { fault: do, run: move-leader, target: leader, every: 3s }
      # A leader that has restarted keeps no entries before its last snapshot, so n3 can catch up only by a snapshot.
      lagging:
        # Leaves time for requests to n3 after it has caught up.
        time: 12s
        explore.options.snapshotCount: [20]
        explore.rate: { min: 60/s, max: 120/s }
        explore.nemesis: []
        nemesis:
          - { fault: partition, target: n3, after: 1500ms, for: 4500ms, every: 1h }
          - { fault: power-loss, target: n1, after: 4s, for: 0s, every: 1h }
          - { fault: do, run: defrag, target: n1, after: 3s, every: 1h }
          - { fault: crash, target: n2, after: 4s, for: 0s, every: 1h }
        # A snapshot replaces a member's keys, its leases and the history that its open streams read.
        explore.variants.workload:
          kv: { workload.ops: { get: 4, put: 3, cas: 2, delete: 1 } }
          lease: { workload.name: lease, workload.ops: { acquire: 1, renew: 8, release: 3 } }
          watch:
            workload.name: watch
            workload.clients: 6
            explore.ops:
              { put: [2, 20], delete: [2, 20], batch: [0, 4], poll: [20], trim: [0], open: [1], close: [0] }
          future-watch:
            workload.name: watch
            workload.openAhead: 1000
            explore.ops: { put: [20], delete: [2], batch: [0], poll: [10], trim: [0], open: [0], close: [0] }
    workload:
      kv:
        workload.ops: { get: 4, put: 3, cas: 2, delete: 1 }
        explore.subsets:
          system.options.requests:
            [plain, transaction, else-branch, previous-value, interval, past-revision, leased, beside-history]
      set: { workload.name: set, workload.keys: 1 }
      lists: { workload.name: list-append }
      lease:
        workload.name: lease
        workload.ops: { acquire: 1, renew: 8, release: 3 }
        explore.subsets: { system.options.requests: [plain, transaction, chosen-lease] }
        explore.nemesis:
          - { fault: do, run: compact, every: 2s }
          - { fault: do, run: defrag, every: 3s }
          - { fault: crash, on: defragmenting, target: trigger, every: 2s, for: 0s }
      # A sync that outlasts the leases stops a leader's Raft loop, but not its timers.
      stalled-leader:
        workload.name: lease
        workload.opTimeout: 2s
        time: 14s
        explore.clients: [10]
        explore.keys: [6]
        explore.rate: [30/s]
        explore.ops: { acquire: [1], renew: [30], release: [1] }
        explore.faults: []
        explore.nemesis: []
        nemesis: [{ fault: disk, trouble: slow, delay: 4s, target: leader, after: 1s, every: 6s, for: 3s }]
      lock-service:
        workload.name: lease
        system.options.locks: service
        explore.ops: { acquire: [1], renew: [4, 12], release: [3], revoke: [0, 1] }
      # The check `watch` must know of every compaction, so its workload compacts by itself.
      watch:
        workload.name: watch
        workload.clients: 6
        explore.subsets:
          { system.options.requests: [plain, transaction, previous-value, leased, progress-request] }
        explore.ops:
          { put: [2, 20], delete: [2, 20], batch: [0, 4], trim: [0, 0, 2], poll: [20], open: [1], close: [0] }
        explore.nemesis:
          - { fault: do, run: defrag, every: 3s }
          - { fault: crash, on: defragmenting, target: trigger, every: 2s, for: 0s }
          - { fault: crash, on: compacted, target: trigger, every: 500ms, for: 0s }
      compacting:
        workload.name: watch
        explore.rate: { min: 10/s, max: 20/s }
        explore.ops: { put: [3], delete: [3], batch: [0, 1], trim: [4], poll: [2, 6], open: [0], close: [0] }
        explore.options.compactionBatch: [1, 2]
        explore.nemesis:
          - { fault: crash, on: compacted, target: trigger, every: 100ms, for: 0s }
          - { fault: power-loss, on: compacted, target: trigger, every: 100ms, for: 0s }
