# The benchmark compiles small.c, and puts the program on the PATH.
extends: ./load.yaml
name: small
system:
  nodes: 3
  command: small-server {node} {data}/log {addresses}
  lists: { addresses: { of: all, each: '{ip}' } }
  status: { log: '^STATUS ', role: role, term: term, commit: commit, applied: applied }
  client:
    http: 8080
    get: { do: 'GET /{key}', ok: { 200: text, 404: null } }
    put: { do: 'PUT /{key}', body: '{value}', ok: 200 }
    refused: 503
