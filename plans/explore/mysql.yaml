# A swarm for any release of MySQL or MariaDB. Each seed draws a few forms of each kind of statement, and expects what the manual
# describes for its isolation level.
name: mysql-swarm
system: { name: mysql, nodes: 1, options: { statements: all } }
workload: { name: list-append, opTimeout: 3s }
time: 10s
settle: 60s
explore:
  # Rare anomalies need many transactions, which are far cheaper in real time.
  realTime: true
  clients: { min: 6, max: 20 }
  rate: { min: 100/s, max: 400/s }
  keys: { min: 3, max: 12 }
  options:
    subset: { min: 1000, max: 1000000000 }
    tables: [1, 1, 2, 3]
    pause: [2ms, 10ms, 30ms]
  faults: []
  nemesis:
    - { fault: do, run: maintain, target: leader, every: 1s }
  variants:
    isolation:
      serializable: { system.options.isolation: serializable, isolation: serializable }
      # Writes and locking reads bypass the snapshot, so only reads of committed data are certain.
      repeatable-read: { system.options.isolation: repeatable read, isolation: read-committed }
      # Reports the documented departures from the level's definition as known findings.
      standard-repeatable-read:
        { system.options.isolation: repeatable read, isolation: repeatable-read, expect: invalid }
      # Repeatable read is the default level, so half of the seeds use it.
      standard-repeatable-read-long:
        system.options.isolation: repeatable read
        isolation: repeatable-read
        expect: invalid
        workload.txnLength: 8
      read-committed: { system.options.isolation: read committed, isolation: monotonic-atomic-view }
      # With the default level on the primary, only reads of committed data are certain.
      standby:
        {
          system.nodes: 2,
          system.options.replication: sync,
          system.options.reads: any,
          isolation: read-committed,
        }
    workload:
      short-lists: { workload.writesPerKey: 4 }
      long-lists: { workload.writesPerKey: 32 }
      registers: { workload.name: rw-register, workload.writesPerKey: 4 }
      predicates: { workload.name: predicate }
    server:
      default: {}
      small-buffers:
        { system.options.settings: innodb-buffer-pool-size=8M innodb-online-alter-log-max-size=1M }
      small-binlogs: { system.options.settings: max-binlog-size=4096 binlog-cache-size=4096 }
      shared-tablespace: { system.options.settings: innodb-file-per-table=0 innodb-adaptive-hash-index=1 }
    faults:
      none: {}
      # Restarts take time from the transactions, so most seeds have none.
      none-2: {}
      processes: { explore.faults: [crash, pause, shutdown], explore.lanes: 1 }
