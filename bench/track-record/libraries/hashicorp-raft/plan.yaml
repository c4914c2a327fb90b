# Run it with --bin and the folder of `hashicorp-kv`, which is built from server.go.
name: hashicorp-raft
system:
  nodes: 3
  command: hashicorp-kv {ip} {members} {data}
  lists: { members: { each: '{ip}' } }
  status:
    http: GET :8080/status
    role: state
    term: term
    commit: commit_index
    applied: applied_index
    logEnd: last_log_index
    lastTerm: last_log_term
    snapshot: last_snapshot_index
  client:
    http: 8080
    get: { do: 'POST /get?key={key}', ok: { 200: json.result } }
    put: { do: 'POST /put?key={key}&new={value}', ok: 200 }
    cas: { do: 'POST /cas?key={key}&old={old}&new={new}', ok: { 200: json.result } }
    refused: 503
workload: { name: kv, clients: 3 }
time: 10s
