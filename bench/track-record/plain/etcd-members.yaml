# etcd through its JSON gateway, with a compare-and-set by revision and changes of membership.
name: etcd-members
system:
  nodes: 3
  command: >-
    etcd --name {node}-{life} --data-dir {data}/etcd --initial-cluster {peers}
    --listen-peer-urls http://{ip}:2380 --initial-advertise-peer-urls http://{ip}:2380
    --listen-client-urls http://{ip}:2379 --advertise-client-urls http://{ip}:2379
  lists: { peers: { each: '{node}-{life}=http://{ip}:2380' } }
  ready: { http: 'GET :2379/health' }
  status:
    http: POST :2379/v3/maintenance/status
    body: '{}'
    leads: leader
    id: header.member_id
    term: raftTerm
    commit: raftIndex
  membership:
    remove:
      - {
          on: self,
          http: 'POST :2379/v3/maintenance/status',
          body: '{}',
          take: { id: json.header.member_id },
        }
      - { http: 'POST :2379/v3/cluster/member/remove', json: { ID: '{id}' }, ok: [200, 404] }
    add:
      http: POST :2379/v3/cluster/member/add
      json: { peerURLs: ['http://{ip}:2380'] }
      ok: [200, 400, 412]
      match: '"member"|already exist'
    args: --initial-cluster-state existing
  client:
    http: 2379
    get:
      do: POST /v3/kv/range
      json: { key: '{key|base64}' }
      ok: { 200: 'json.kvs.0.value | unbase64 | or:null' }
    put: { do: POST /v3/kv/put, json: { key: '{key|base64}', value: '{value|base64}' }, ok: 200 }
    cas:
      - do: POST /v3/kv/range
        json: { key: '{key|base64}' }
        ok: 200
        compare: json.kvs.0.value | unbase64 | or:null
        take: { revision: json.kvs.0.mod_revision }
      - do: POST /v3/kv/txn
        json:
          compare: [{ key: '{key|base64}', target: MOD, mod_revision: '{revision}' }]
          success: [{ request_put: { key: '{key|base64}', value: '{new|base64}' } }]
        ok: { 200: json.succeeded }
workload: { name: register, clients: 3, rate: 10/s }
time: 20s
