# While a candidate syncs its new term, the transport handles a heartbeat of the old one, and stores that term over it.
extends: ./plan.yaml
host: lockstep
nemesis:
  - { fault: pause, target: leader, every: 1s, for: { min: 300ms, max: 700ms } }
  - { fault: disk, target: all, trouble: slow, delay: 100ms, after: 500ms, for: 9s, every: 20s }
expect: ['invariants: term-never-decreases']
