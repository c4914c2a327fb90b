system:
  name: redis
  compose: compose.yaml
  client: { to: store }
workload: { name: set, clients: 3, keys: 3, rate: 20/s }
host: lockstep
seed: 1
time: 3s
