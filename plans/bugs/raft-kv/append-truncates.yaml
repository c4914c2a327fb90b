# A repeated append shortens a follower's log after the leader has counted it, and the leader is then cut off.
name: bug-append-truncates
system:
  name: raft-kv
  nodes: 3
  bugs: [append-truncates]
  options: { electionTimeout: 100ms, heartbeat: 20ms, maxBatch: 2 }
host: sim
workload: { name: kv, clients: 20, rate: 200/s, keys: 5, ops: { get: 1, append: 1 }, opTimeout: 2s }
nemesis:
  - { fault: partition, shape: isolate-leader, every: 600ms, for: 400ms, mode: discard }
  - { fault: delay, links: nodes, delay: 5ms, jitter: 5ms, always: true }
  - { fault: packet, links: nodes, duplicate: 30%, reorder: 30%, always: true }
time: 60s
seed: 1
checks: [linearizable, invariants]
expect: invalid
