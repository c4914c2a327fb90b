# A swarm for any release of Redis or Valkey with Sentinels. A failover may lose writes, even those that WAIT has confirmed.
name: redis-sentinel-swarm
system: { name: redis-sentinel }
workload: { name: set, clients: 4, keys: 1 }
time: 15s
settle: 30s
explore:
  faults: [partition, pause]
  options: { wait: [false, true] }
  subsets:
    system.options.commands: [plain, synonyms, script, cached-script, function, transaction, watch, pipeline]
    system.options.settings:
      - repl-diskless-sync=no
      - repl-diskless-load=swapdb
      - repl-backlog-size=16kb
      - aof-use-rdb-preamble=no
      - auto-aof-rewrite-min-size=2kb
  variants:
    promise:
      # Without a failover, the master is linearizable.
      no-failover:
        workload: { name: kv, clients: 4, keys: 3 }
        explore.faults: []
        explore.nemesis:
          - { fault: crash, target: random, among: sentinel, every: 3s, for: 1s }
          - { fault: crash, target: replica, every: 4s, for: 1s }
          - { fault: do, run: rewrite, every: 2s }
          - { fault: do, run: drop-replicas, target: master, every: 3s }
      failover: { explore.faults: [partition, pause, crash, shutdown], expect: invalid }
  nemesis:
    - { fault: do, run: rewrite, every: 2s }
    - { fault: do, run: snapshot, every: 3s }
    - { fault: do, run: flush-scripts, target: all, every: 2s }
    - { fault: do, run: drop-replicas, target: master, every: 3s }
