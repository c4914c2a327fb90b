# The server of `faultline init --program`.
extends: ./load.yaml
name: python
system:
  nodes: 3
  command: python3 ../../templates/program/server.py --node {node} --nodes {nodes} --listen {ip} --data {data}/store.json --sync-folder
  lists: { nodes: { of: all, each: '{node}={host}:8080' } }
  status: { http: 'GET :8080/status', role: role }
  leader: primary
  client:
    http: 8080
    get: { do: 'GET /kv/{key}', ok: { 200: text, 404: null } }
    put: { do: 'PUT /kv/{key}', body: '{value}', ok: 204 }
    refused: 503
