# Three Nomad servers, with Variables as a key-value store. Run it with --bin and the folder of `nomad`.
system:
  nodes: 3
  command: nomad agent -config {data}/server.hcl -data-dir {data}/nomad -node {node} -bind {ip}
  lists: { peers: { of: others, each: '"{ip}"' } }
  files:
    server.hcl: |
      disable_update_check = true
      consul {
        auto_advertise   = false
        server_auto_join = false
      }
      server {
        enabled                 = true
        bootstrap_expect        = 3
        num_schedulers          = 1
        raft_snapshot_threshold = 20
        raft_snapshot_interval  = "1s"
        raft_trailing_logs      = 10
        server_join {
          retry_join     = [{peers}]
          retry_interval = "1s"
        }
      }
  status:
    http: GET :4646/v1/agent/self
    role: stats.raft.state
    term: stats.raft.term
    commit: stats.raft.commit_index
    applied: stats.raft.applied_index
    logEnd: stats.raft.last_log_index
    lastTerm: stats.raft.last_log_term
    snapshot: stats.raft.last_snapshot_index
  prepare: { http: 'PUT :4646/v1/var/ready', json: { Items: { v: ready } } } # waits for the keyring
  actions:
    snapshot: { http: 'GET :4646/v1/operator/snapshot' }
    transfer-leader: { http: 'PUT :4646/v1/operator/raft/transfer-leadership?address={ip}:4647' }
    rotate-key: { http: 'PUT :4646/v1/operator/keyring/rotate?full=true' }
  client:
    http: 4646
    get: { do: 'GET /v1/var/{key}', ok: { 200: json.Items.v, 404: null } }
    local: { do: 'GET /v1/var/{key}?stale', ok: { 200: json.Items.v, 404: null } }
    put: { do: 'PUT /v1/var/{key}', json: { Items: { v: '{value}' } }, ok: 200 }
    cas:
      - { do: 'GET /v1/var/{key}', ok: 200, compare: json.Items.v, take: { index: json.ModifyIndex } }
      - { do: 'PUT /v1/var/{key}?cas={index}', json: { Items: { v: '{new}' } }, ok: 200, mismatch: 409 }
workload: { name: kv, clients: 6, rate: 30/s, keys: 3 }
time: 15s
