# The fault that the plan asks for counts, although it cannot reach a client.
system:
  name: redis
  compose: compose.yaml
  client: { to: api }
workload: { name: set, clients: 3, rate: 40/s }
nemesis:
  - { fault: partition, among: [primary, replica], after: 1s, every: 1h, for: 1s }
time: 3s
