#!/usr/bin/env bash
# Tests host ssh with three members of etcd, and with a second run on the same machines.
#
#   .ci/support/machines.sh bash .ci/ssh.sh verdicts|orphans
set -u
source .ci/support/machine-runs.sh
cp "$root/templates/program/server.py" .
printf '%s\n' '# the nodes' m1 m2 m3 >machines
cat >base.yaml <<END
system: { name: etcd, machines: ./machines, ssh: ssh -F ssh-config }
workload: { name: kv, clients: 6, rate: 60/s, keys: 2, ops: { get: 1, put: 1 }, opTimeout: 3s }
require: { okOps: 1 }
settle: 1m
END
cat >etcd.yaml <<END
extends: base.yaml
nemesis:
  - { fault: partition, shape: one, target: n1, after: 1s, for: 1500ms, every: 1m }
  - { fault: partition, shape: one, target: n2, mode: reset, after: 3s, for: 500ms, every: 1m }
  - { fault: pause, target: n3, after: 4s, for: 500ms, every: 1m }
  - { fault: crash, target: n1, after: 5s, for: 200ms, every: 1m }
time: 7s
END
# A member shuts down in time only while the others are reachable, so these faults have a run of their own.
cat >maintenance.yaml <<END
extends: base.yaml
nemesis:
  - { fault: shutdown, target: n2, after: 1s, for: 200ms, every: 1m }
  - { fault: do, run: defrag, target: n3, after: 500ms, every: 1m }
time: 3s
END
# The run ends at the first stale read.
cat >stale.yaml <<END
extends: base.yaml
system: { options: { reads: serializable } }
nemesis: [{ fault: partition, shape: one, target: follower, after: 500ms, for: 4s, every: 5s }]
time: 1m
expect: invalid
END
cat >held.yaml <<END
extends: base.yaml
workload: { rate: 5/s }
nemesis:
  - { fault: partition, shape: one, target: n1, after: 100ms, for: 9m, every: 10m }
  - { fault: pause, target: n2, after: 100ms, for: 9m, every: 10m }
time: 10m
END
# Clients reach the primary on m1 only through the other machines, across the links that held.yaml cuts.
cat >neighbour.yaml <<END
system:
  machines: [m1, m2, m3]
  ssh: ssh -F ssh-config
  upload: [server.py]
  download: ['*.json']
  command: python3 server.py --node {node} --nodes {nodes} --listen {ip} --data {data}/store.json
  lists: { nodes: { of: all, each: '{node}={host}:8080' } }
  client:
    to: [n2, n3]
    http: 8080
    get: { do: 'GET /kv/{key}', ok: { 200: text, 404: null } }
    put: { do: 'PUT /kv/{key}', body: '{value}', ok: 204 }
    refused: 503
workload: { name: kv, clients: 4, rate: 30/s, keys: 2, opTimeout: 5s }
time: 3s
require: { okOps: 1 }
END

processes() { ip netns pids "$1" | xargs -r ps -o stat=,args= -p | grep -vE 'unshare|listener'; }
leftovers() {
  for machine in m1 m2 m3; do
    processes $machine
    ip netns exec $machine nft list tables
    ls "$MACHINES/$machine"
  done
  ps -eo args= | grep -E '^ssh |[s]andbox-main'
}
is_held() {
  processes m2 | grep -q '^T.*etcd' && ip netns exec m1 nft list ruleset | grep -q 'tcp timeout'
}

verdicts() {
  meets etcd
  grep -q '4 faults observed' etcd.log || fail 'not every fault was observed' etcd.log
  grep -q 'became' etcd/latest/nodes/n1/output.log || fail 'the log of n1 did not come back'
  meets maintenance
  meets stale
  hands_over --set "system.started={ command: [sh, -c, 'echo {node} >>$MACHINES/started'] }"
  [ "$(wc -l <"$MACHINES/started")" = 4 ] || fail '`started` must follow three starts and one restart' "$MACHINES/started"
  vanishes 'the last run' leftovers
}

orphans() {
  hold held 2
  meets neighbour
  [ -s neighbour/latest/nodes/n1/files/store.json ] || fail 'store.json was not downloaded'
  is_held || fail 'the second run disturbed the first' held.log
  kill -9 "$harness"
  wait "$harness" 2>/dev/null
  vanishes 'SIGKILL of the harness' leftovers

  hold held 2
  is_held || fail 'the faults are not in effect' held.log
  ip link set uplink-port nomaster
  vanishes 'a silent loss of the network' leftovers
  wait "$harness"
  [ $? = 2 ] && grep -q 'lost the connection' held.log || fail 'the verdict of a lost run must be unknown' held.log
}

"$1"
