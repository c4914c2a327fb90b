# A swarm for any release of one Redis or Valkey server: every form of command, every durability mode, log rewrites and snapshots.
name: redis-swarm
system: { name: redis }
workload: { name: set, clients: 6, keys: 1 }
time: 10s
explore:
  faults: [pause, crash, power-loss, shutdown]
  subsets:
    system.options.commands: [plain, synonyms, script, slow-script, transaction, pipeline]
    system.options.settings:
      - aof-use-rdb-preamble=no
      - auto-aof-rewrite-min-size=2kb
      - aof-rewrite-incremental-fsync=no
      - io-threads=2,io-threads-do-reads=yes
      - lua-time-limit=1
      - lazyfree-lazy-user-del=yes,lazyfree-lazy-server-del=yes
      - set-max-intset-entries=4
      # Rewrites and snapshots then take seconds, as on a large database.
      - rdb-key-save-delay=4000000
  variants:
    workload:
      set: {}
      kv:
        { workload: { name: kv, clients: 6, keys: 3, ops: { get: 4, put: 3, cas: 2, append: 1, delete: 1 } } }
      counter: { workload: { name: counter, clients: 6, keys: 1 } }
      queue: { workload: { name: queue, clients: 6, keys: 1 } }
      transactions: { workload: { name: list-append, clients: 6, keys: 3 } }
    durability:
      always: {}
      # Redis delays a write for up to 2 s while an earlier sync is running.
      everysec:
        {
          system.options.appendfsync: everysec,
          workload: { name: set, clients: 6, keys: 1 },
          checks: [set-full],
          durableAfter: 3s,
        }
      waitaof:
        system.options.appendfsync: everysec
        system.options.waitaof: true
        workload: { name: set, clients: 20, keys: 1, opTimeout: 3s }
        checks: [set]
      kills-only:
        system.options.appendfsync: 'no'
        explore.faults: [pause, crash, shutdown]
        explore.nemesis:
          [{ fault: do, run: rewrite, every: 1s }, { fault: crash, on: rewriting, every: 2s, for: 0s }]
  nemesis:
    - { fault: do, run: rewrite, every: { min: 500ms, max: 3s } }
    - { fault: do, run: snapshot, every: 3s }
    - { fault: do, run: flush-scripts, every: 2s }
    - { fault: do, run: drop-clients, every: 3s }
    - { fault: power-loss, on: rewriting, after: 3500ms, every: 1s, for: 100ms }
    - { fault: power-loss, on: rewritten, every: 2s, for: 100ms }
