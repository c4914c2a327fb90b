# With FSYNC=no, the power loss takes acknowledged writes.
system:
  name: redis
  compose: compose.yaml
  client: { to: front_end-1 }
workload: { name: set, clients: 3, rate: 40/s }
nemesis:
  - { fault: crash, target: front_end-2, after: 200ms, every: 1h, for: 200ms }
  - { fault: power-loss, target: store, after: 2s, every: 1h, for: 200ms }
time: 3s
settle: 60s
