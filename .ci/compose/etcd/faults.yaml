# Linearizable reads stay valid under each kind of fault.
system: { name: etcd, compose: compose.yaml }
workload: { name: kv, clients: 6, rate: 40/s, keys: 3 }
nemesis:
  - { fault: disk, target: all, trouble: slow, delay: 10ms, after: 100ms, every: 1h, for: 2s }
  - { fault: delay, delay: 10ms, after: 200ms, every: 1h, for: 2s }
  - { fault: clock, target: etcd1, mode: bump, offset: 5s, after: 300ms, every: 1h, for: 1s }
  - { fault: partition, target: etcd2, after: 2s, every: 1h, for: 1500ms }
  - { fault: pause, target: etcd3, after: 3500ms, every: 1h, for: 500ms }
  - { fault: power-loss, target: etcd1, after: 4s, every: 1h, for: 200ms }
  - { fault: shutdown, target: etcd2, after: 5s, every: 1h, for: 200ms }
  - { fault: crash, target: etcd3, after: 6s, every: 1h, for: 200ms }
time: 8s
settle: 60s
