# Compaction removes a log file before it has written the file's last job again. A crash in between loses that job.
extends: ./beanstalkd.yaml
host: lockstep
workload: { name: acked-queue, rate: 100/s }
nemesis: [{ fault: crash, on: { after: remove, file: 'binlog.#' }, every: 1ms, for: 100ms }]
expect: invalid
