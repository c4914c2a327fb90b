# A second copy of a snapshot arrives late, and the follower forgets the entries that it has acknowledged since.
name: bug-old-snapshot-installed
system:
  name: raft-kv
  nodes: 3
  bugs: [old-snapshot-installed]
  options: { electionTimeout: 100ms, heartbeat: 20ms, snapshotEvery: 10, attemptTimeout: 100ms }
host: sim
workload: { name: kv, clients: 20, rate: 200/s, keys: 5, ops: { get: 1, append: 1 }, opTimeout: 2s }
nemesis:
  - { fault: partition, shape: isolate-leader, every: { min: 250ms, max: 400ms }, for: 220ms, mode: discard }
  - { fault: packet, links: nodes, duplicate: 30%, reorder: 30%, always: true }
  - { fault: delay, links: nodes, delay: 1ms, jitter: 15ms, always: true }
time: 60s
seed: 1
checks: [linearizable, invariants]
expect: invalid
