# SeaweedFS described from nothing, as an example of kinds. The filer loses acknowledged files when it loses power.
name: seaweedfs-described
system:
  command: weed -logtostderr {kind} -ip {ip}
  kinds:
    master:
      nodes: 3
      args: -mdir {data} -peers {masters} -electionTimeout 1s -resumeState -telemetry=false -defaultReplication 001
      status: { http: 'GET :9333/cluster/status', leads: Leader }
    volume: { nodes: 3, after: master, args: '-dir {data} -master {masters} -max 50', ready: { port: 8080 } }
    filer: { after: volume, args: '-master {masters} -localSocket filer.sock' }
  lists: { masters: { of: master, each: '{ip}:9333' } }
  version: weed version
  prepare: [{ on: master, http: 'GET :9333/vol/grow?count=2' }, { http: 'PUT :8888/ready', body: ready }]
  client:
    to: filer
    http: 8888
    get: { do: 'GET /t/{key}', ok: { 200: text, 404: null } }
    put: { do: 'PUT /t/{key}?fsync=true', body: '{value}', ok: 201 }
workload: { name: kv, clients: 4, rate: 30/s, keys: 20, opTimeout: 3s }
nemesis:
  - { fault: power-loss, target: filer, every: 60s, for: 500ms, after: 4s }
  - { fault: partition, among: master, every: 60s, for: 1s, after: 8s }
time: 15s
settle: 40s
expect: invalid
