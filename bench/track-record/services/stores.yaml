# A power loss erases a store's file, or its acknowledged writes.
host: sim
system:
  nodes: 1
  command: node stores.mjs
  env: { STORE: lowdb }
  client:
    http: 3000
    add: { do: 'POST /{key}/{value}', ok: 200 }
    read: { do: 'GET /{key}', ok: { 200: json } }
workload: set
explore: { time: 3s, faults: [power-loss] }
