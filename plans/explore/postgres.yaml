# A swarm for any release of PostgreSQL. Each seed draws some forms of each kind of statement, and expects what the manual's
# chapter "Concurrency Control" promises at its isolation level.
name: postgres-swarm
system: { name: postgres, nodes: 1, options: { statements: all } }
workload: { name: list-append, opTimeout: 3s }
time: 8s
settle: 30s
# Corrupt tables or indexes, and crashes of the server's own making.
logPattern: ' XX00[12] ERROR: | PANIC: |terminated by signal (6|11)'
explore:
  keepGoing: true
  # Rare anomalies need many transactions, which are far cheaper in real time.
  realTime: true
  clients: { min: 8, max: 24 }
  rate: { min: 150/s, max: 500/s }
  keys: { min: 3, max: 12 }
  options:
    subset: { min: 1000, max: 1000000000 }
    tables: [1, 1, 2, 3]
    pause: [2ms, 10ms, 10ms, 30ms]
  faults: []
  nemesis:
    - { fault: do, run: maintain, target: leader, every: 500ms }
    - { fault: do, run: maintain, target: leader, every: 100ms }
    - { fault: do, run: check-indexes, target: leader, every: 1s }
  variants:
    isolation:
      # Serializable has by far the most code, so it has four variants.
      serializable: { system.options.isolation: serializable, isolation: serializable }
      serializable-long:
        { system.options.isolation: serializable, isolation: serializable, workload.txnLength: 8 }
      # Further indexes take coarser predicate locks, which abort the transactions that a race in conflict detection needs.
      serializable-basic:
        system.options.isolation: serializable
        isolation: serializable
        system.options.statements: basic
        explore.options.pause: [10ms]
        explore.clients: { min: 16, max: 24 }
        explore.variants.workload: &short
          new-rows: { workload.writesPerKey: 2 }
          short-lists: { workload.writesPerKey: 4 }
          registers: { workload.name: rw-register, workload.writesPerKey: 4 }
      serializable-short:
        system.options.isolation: serializable
        isolation: serializable
        system.options.statements: basic
        workload.txnLength: 3
        explore.options.pause: [10ms]
        explore.variants.workload: *short
      repeatable-read: { system.options.isolation: repeatable read, isolation: snapshot-isolation }
      repeatable-read-contended:
        system.options.isolation: repeatable read
        isolation: snapshot-isolation
        explore.keys: { min: 2, max: 4 }
      # Only at read committed does a statement continue with a row that another transaction has changed.
      read-committed: { system.options.isolation: read committed, isolation: monotonic-atomic-view }
      read-committed-contended:
        system.options.isolation: read committed
        isolation: monotonic-atomic-view
        workload.txnLength: 2
        explore.keys: { min: 1, max: 3 }
      # The same few rows are updated and pruned again and again while each phase of an index build scans the table.
      read-committed-hot-rows:
        system.options.isolation: read committed
        isolation: monotonic-atomic-view
        workload.txnLength: 1
        time: 16s
        explore.keys: [2]
        explore.clients: [4]
        explore.rate: [1000/s]
        explore.options.pause: [0s]
        explore.variants.workload:
          registers: { workload.name: rw-register, workload.writesPerKey: 1000 }
        explore.variants.faults:
          online-builds:
            system.options.statements: >-
              large-table, secondary-key, primary-key, upsert, update-or-insert, savepoint-insert, index-scans, commit,
              reindex-concurrently, create-index-concurrently, index-changing-column
            explore.options.tables: [1]
            explore.nemesis: []
            nemesis: [{ fault: do, run: maintain, target: leader, every: 20ms }]
      # A standby makes commits visible in the order of the log, which can differ from the primary's order.
      standby:
        system.nodes: 2
        system.options.isolation: repeatable read
        system.options.reads: any
        isolation: parallel-snapshot-isolation
    workload:
      new-rows: { workload.writesPerKey: 2 }
      short-lists: { workload.writesPerKey: 4 }
      long-lists: { workload.writesPerKey: 32 }
      registers: { workload.name: rw-register, workload.writesPerKey: 4 }
      predicates: { workload.name: predicate }
    server:
      default: {}
      small-buffers: { system.options.settings: shared_buffers=1MB wal_buffers=32kB bgwriter_delay=10ms }
      small-log:
        { system.options.settings: min_wal_size=32MB max_wal_size=32MB wal_log_hints=on wal_level=logical }
      few-predicate-locks: { system.options.settings: max_pred_locks_per_transaction=10 }
      eager-vacuum:
        {
          system.options.settings: autovacuum_naptime=1s autovacuum_vacuum_threshold=1 vacuum_freeze_min_age=0,
        }
    faults:
      none: {}
      # Restarts take time from the transactions, so most seeds have none.
      none-2: {}
      none-3: {}
      none-4: {}
      # An index build misses a write only in a narrow window, so these seeds build indexes without a break.
      online-builds:
        system.options.statements: >-
          large-table, secondary-key, primary-key, upsert, update-or-insert, savepoint-insert, index-scans, commit, two-phase,
          reindex-concurrently, create-index-concurrently, index-changing-column
        explore.options.tables: [1]
        explore.nemesis: []
        nemesis: [{ fault: do, run: maintain, target: leader, every: 20ms }]
      processes: { explore.faults: [crash, pause, shutdown], explore.lanes: 1 }
      failover:
        system.nodes: 2
        system.options.replication: sync
        nemesis:
          - { fault: crash, target: n1, after: 4s, every: 1h, for: 4s }
          - { fault: do, run: promote, target: n2, after: 4500ms, every: 1h }
      power-loss:
        {
          explore.nemesis:
            [{ fault: power-loss, every: 3s, for: 200ms }, { fault: do, run: checkpoint, every: 1s }],
        }
