#!/usr/bin/env bash
# Tests host attached with three members of etcd that run before Faultline does.
#
#   .ci/support/machines.sh bash .ci/attached.sh
set -u
source .ci/support/machine-runs.sh
cat >member <<'END'
#!/bin/sh
# member start NODE, or member SIGNAL NODE
[ "$1" = start ] || exec kill -s "$1" "$(cat "$2.pid")"
address=10.44.0.${2#m}
ip netns exec "$2" etcd --name "$2" --data-dir "$2.data" \
  --listen-client-urls "http://$address:2379" --advertise-client-urls "http://$address:2379" \
  --listen-peer-urls "http://$address:2380" --initial-advertise-peer-urls "http://$address:2380" \
  --initial-cluster m1=http://10.44.0.1:2380,m2=http://10.44.0.2:2380,m3=http://10.44.0.3:2380 >>"$2.log" 2>&1 &
echo $! >"$2.pid"
END
cat >link <<'END'
#!/bin/sh
# link cut|heal|seen FROM TO
case $1 in
  cut) ip netns exec "$3" nft "table ip from_$2 { chain input { type filter hook input priority 0; ip saddr 10.44.0.${2#m} counter drop; }; }" ;;
  heal) ip netns exec "$3" nft delete table ip "from_$2" ;;
  seen)
    # Sends a datagram, and checks that the rule has dropped packets.
    ip netns exec "$2" bash -c "echo >/dev/udp/10.44.0.${3#m}/9"
    ip netns exec "$3" nft list table ip "from_$2" | grep -q 'packets [1-9]'
    ;;
esac
END
chmod +x member link
cat >base.yaml <<END
system:
  name: etcd
  at: { m1: 10.44.0.1, m2: 10.44.0.2, m3: 10.44.0.3 }
  ready: { http: 'GET :2379/version', within: 1m }
  faults:
    crash: { start: './member KILL {node}', stop: './member start {node}' }
    pause: { start: './member STOP {node}', stop: './member CONT {node}' }
    partition: { start: './link cut {from} {to}', stop: './link heal {from} {to}', seen: './link seen {from} {to}' }
workload: { name: kv, clients: 6, rate: 60/s, keys: 2, ops: { get: 1, put: 1 }, opTimeout: 3s }
require: { okOps: 1 }
settle: 1m
END
# Faults get runs of their own, because a probe cannot tell which of two overlapping faults has silenced a node.
for fault in 'partition, shape: one' pause crash; do
  printf '%s\n' 'extends: base.yaml' 'time: 3s' \
    "nemesis: [{ fault: $fault, target: follower, after: 500ms, for: 1500ms, every: 1m }]" >"${fault%,*}.yaml"
done
printf '%s\n' 'extends: base.yaml' 'time: 3s' >neighbour.yaml
cat >stale.yaml <<END
extends: base.yaml
system: { options: { reads: serializable } }
nemesis: [{ fault: partition, shape: one, target: follower, after: 500ms, for: 4s, every: 5s }]
time: 1m
expect: invalid
END
cat >held.yaml <<END
extends: base.yaml
nemesis:
  - { fault: partition, shape: one, target: m1, after: 100ms, for: 9m, every: 10m }
  - { fault: pause, target: m2, after: 100ms, for: 9m, every: 10m }
time: 10m
END

leftovers() {
  for machine in m1 m2 m3; do ip netns exec $machine nft list tables; done
  ps -eo stat=,args= | grep -E '^T|[s]andbox-main|[p]roject/(link|member)'
}

is_healthy() {
  for n in 1 2 3; do curl -sf --noproxy '*' -m 10 -o /dev/null "http://10.44.0.$n:2379/health" || return 1; done
}
recover() { eventually is_healthy || fail 'the cluster is not healthy' m1.log; }

for machine in m1 m2 m3; do ./member start $machine; done
recover
# Both runs use the keys k1 and k2, so each would see the other's values without its prefix.
meets neighbour &
meets partition
wait $! || exit 1
for plan in pause crash stale; do recover && meets $plan; done
recover && hands_over
vanishes 'the procedure' leftovers

recover
hold held 2
[ -n "$(ip netns exec m1 nft list tables)" ] || fail 'the partition is not in effect' held.log
kill -9 "$harness"
wait "$harness" 2>/dev/null
vanishes 'SIGKILL of the harness' leftovers
