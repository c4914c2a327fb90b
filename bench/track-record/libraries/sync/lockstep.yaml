# Hocuspocus as three programs, to compare the cost of a seed with that of `plan.yaml`.
name: sync-programs
host: lockstep
system:
  nodes: 3
  command: node {folder}/hocuspocus-program.mjs {node} n1
  ready: { port: 8080 }
  client:
    http: 8080
    add: { do: 'POST /add/{key}/{value}', ok: 200 }
    read: { do: 'GET /read/{key}', ok: { 200: json } }
    local: { do: 'GET /read/{key}', ok: { 200: json } }
workload: { name: set, clients: 4, rate: 20/s, keys: 2 }
checks: [replicas, set-full]
time: 3s
explore: { faults: [partition, pause, delay], time: 3s }
