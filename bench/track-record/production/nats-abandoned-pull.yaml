# A client abandons a pull before its delivery has a quorum. Pulls then find nothing while a message is stored.
# The control is --set workload.opTimeout=5s --set expect=valid.
extends: ./nats.yaml
host: lockstep
workload:
  clients: 1
  rate: null
  opTimeout: 200ms
  operations:
    - { at: 100ms, client: 0, f: enqueue, key: k1, value: 1 }
    - { at: 300ms, client: 0, f: enqueue, key: k1, value: 2 }
    - { at: 1100ms, client: 0, f: receive, key: k1 }
schedule:
  - { at: 1s, for: 2s, fault: delay, links: [n1-n2, n1-n3, n2-n3], delay: 300ms }
time: 4s
settle: 65s
seed: 1
require: { okOps: 1 }
expect: ['acked-queue: lost message']
