# Two leaders cannot reach each other, and the follower between them accepts the entries of both.
name: bug-old-term-append
system:
  name: raft-kv
  nodes: 3
  bugs: [old-term-append]
  options: { electionTimeout: 100ms, heartbeat: 20ms, checkQuorum: false, attemptTimeout: 200ms }
host: sim
workload: { name: kv, clients: 20, rate: 200/s, keys: 5, ops: { get: 1, append: 1 }, opTimeout: 2s }
nemesis:
  - { fault: partition, shape: isolate-leader, mode: discard, every: 1s, for: 300ms }
  - { fault: partition, shape: bridge, mode: discard, after: 1250ms, every: 1s, for: 500ms }
  - { fault: delay, links: nodes, delay: 5ms, jitter: 5ms, always: true }
time: 60s
seed: 1
checks: [linearizable, invariants]
expect: invalid
