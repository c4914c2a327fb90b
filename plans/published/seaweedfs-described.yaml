# SeaweedFS described from nothing, as an example of kinds. The filer loses acknowledged files when it loses power.
name: seaweedfs-described
system:
  kinds:
    master:
      nodes: 3
      command: weed -logtostderr master -ip {ip} -mdir {data} -peers {masters} -electionTimeout 1s -resumeState -telemetry=false
      args: -defaultReplication 001 -volumeSizeLimitMB 1024
      status: { http: 'GET :9333/cluster/status', leads: Leader }
    volume:
      {
        nodes: 3,
        after: master,
        command: 'weed -logtostderr volume -ip {ip} -dir {data} -master {masters} -max 50',
        ready: { port: 8080 },
      }
    filer:
      { after: volume, command: 'weed -logtostderr filer -ip {ip} -master {masters} -localSocket filer.sock' }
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
  - { fault: partition, among: master, every: 60s, for: 1s, after: 8s }
  - { fault: power-loss, target: filer, every: 60s, for: 500ms, after: 4s }
time: 15s
settle: 40s
expect: invalid
