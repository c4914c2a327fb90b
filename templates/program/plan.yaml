# yaml-language-server: $schema=./plan.schema.json
#
# Tests server.py with partitions, pauses and crashes. It must stay linearizable.
name: NAME
system:
  nodes: 3
  # Starts one node. {node} is its name, {ip} its address and {data} its directory; {nodes} is defined below.
  command: python3 server.py --node {node} --nodes {nodes} --listen {ip} --data {data}/store.json
  lists:
    nodes: { of: all, each: '{node}={host}:8080' }
  # Polled during the run, so that faults can target the primary.
  status: { http: 'GET :8080/status', role: role }
  leader: primary
  # Maps operations to HTTP requests. A write with any other status has an unknown outcome, so list a status under
  # `refused` only if the write definitely had no effect.
  client:
    http: 8080
    get: { do: 'GET /kv/{key}', ok: { 200: text, 404: null } }
    put: { do: 'PUT /kv/{key}', body: '{value}', ok: 204 }
    cas: { do: 'POST /kv/{key}', json: { expect: '{old}', value: '{new}' }, ok: 204, mismatch: 409 }
    refused: 503
workload: { name: kv, clients: 6, rate: 100/s, keys: 5 }
nemesis:
  - { fault: partition, shape: one, target: backup, every: 4s, for: 2s, after: 1s }
  - { fault: pause, target: primary, every: 6s, for: 1s, after: 4s }
  - { fault: crash, target: primary, every: 5s, for: 500ms, after: 6s }
time: 10s
require: { okOps: 100 } # with fewer successful operations, the verdict is unknown
expect: valid
