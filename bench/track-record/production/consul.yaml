# Consul's key-value store with consistent reads. Run it with --bin and the folder of `consul`.
system:
  nodes: 3
  command: >-
    consul agent -server -bootstrap-expect 3 -node {node} -bind {ip} -client {ip} {peers}
    -data-dir {data}/consul -config-file {data}/config.hcl
  lists: { peers: { of: others, each: '-retry-join {ip}', split: true } }
  files:
    config.hcl: |
      disable_update_check = true
      disable_coordinates = true
      retry_interval = "1s"
      raft_snapshot_threshold = 20
      raft_snapshot_interval = "1s"
      raft_trailing_logs = 10
      ports { dns = -1, serf_wan = -1 }
      performance { raft_multiplier = 1, leave_drain_time = "100ms" }
      autopilot { cleanup_dead_servers = false, server_stabilization_time = "1s" }
  ready: { http: 'GET :8500/v1/status/leader', match: '8300' }
  prepare: { http: 'GET :8500/v1/operator/raft/configuration', match: '("Voter":true.*){3}' }
  status:
    http: GET :8500/v1/agent/self
    role: Stats.raft.state
    term: Stats.raft.term
    commit: Stats.raft.commit_index
    applied: Stats.raft.applied_index
    logEnd: Stats.raft.last_log_index
    lastTerm: Stats.raft.last_log_term
    snapshot: Stats.raft.last_snapshot_index
  actions:
    snapshot: { http: 'GET :8500/v1/snapshot?stale' }
  client:
    http: 8500
    get: { do: 'GET /v1/kv/{key}?raw&consistent', ok: { 200: text, 404: null } }
    local: { do: 'GET /v1/kv/{key}?raw&stale', ok: { 200: text, 404: null } }
    put: { do: 'PUT /v1/kv/{key}', body: '{value}', ok: { 200: json } }
    cas:
      - do: GET /v1/kv/{key}?consistent
        ok: 200
        mismatch: 404
        compare: json.0.Value | unbase64
        take: { index: json.0.ModifyIndex }
      - { do: 'PUT /v1/kv/{key}?cas={index}', body: '{new}', ok: { 200: json } }
workload: { name: kv, rate: 30/s }
time: 10s
