# Every write is synced (-f0), and small log files (-s) are compacted often.
name: beanstalkd
system:
  nodes: 1
  command: beanstalkd -l {ip} -p 11300 -b {data} -f0 -s 4096 -z 100
  ready: { port: 11300 }
  client: { module: ./beanstalkd-client.mjs, operations: [enqueue, receive, ack] }
workload: acked-queue
time: 10s
