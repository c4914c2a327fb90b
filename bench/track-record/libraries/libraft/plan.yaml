# Run it with --bin and the folder of `libraft-kv`, which is built from server.c.
name: libraft
system:
  nodes: 3
  command: libraft-kv {ip} {members} {data}
  lists: { members: { each: '{ip}' } }
  status: { http: 'GET :8080/', role: role, term: term, commit: commit, applied: applied, logEnd: logEnd }
  client:
    http: 8080
    get: { do: 'POST /{key}', ok: { 200: text, 404: null } }
    put: { do: 'POST /{key}/{value}', ok: 200 }
    refused: 503
workload: { name: kv, clients: 3, rate: 20/s }
time: 10s
