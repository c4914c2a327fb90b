# The load and the faults of every server. They are fixed, so that each seed, each checkout and the untraced run do the same work.
workload: { name: kv, clients: 4, keys: 3, rate: 40/s, ops: { get: 1, put: 1 }, opTimeout: 1s }
time: 5s
schedule:
  - { at: 500ms, for: 1500ms, fault: partition, links: [n1-n2, n1-n3], mode: stall }
  - { at: 2500ms, for: 500ms, fault: power-loss, nodes: [n2] }
explore: { clients: [4], keys: [3], rate: [40/s], ops: { get: [1], put: [1] }, options: {} }
