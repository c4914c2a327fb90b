# A short plan to explore: any crash of the store loses its writes.
system:
  name: redis
  compose: compose.yaml
  services: [store]
  client: { port: 6380 }
  login: { password: '${store:requirepass}' }
workload: { name: set, clients: 2, rate: 20/s }
nemesis:
  - { fault: crash, after: 500ms, every: 1s, for: 100ms }
time: 2s
