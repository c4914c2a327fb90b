#!/usr/bin/env bash
# Kills the harness while a program with daemons runs under a pause, a partition and a disk fault. No process,
# mount, namespace or firewall rule of the run may remain.
#
#   .ci/support/real-orphans.sh TIMES [HOST]
set -u
cd "$(dirname "$0")/../.." || exit 1
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
host=${2:-netns}
daemon=9$$$RANDOM
cp templates/program/server.py "$scratch"
disk='- { fault: disk, target: one, trouble: slow, delay: 20ms, after: 200ms, every: 60m, for: 50m }'
[ "$host" = netns ] || disk=
cat >"$scratch/plan.yaml" <<END
name: orphans
system:
  nodes: 3
  command: sh -c 'setsid sleep $daemon & exec python3 $scratch/server.py --node {node} --nodes {nodes} --listen {ip} --data {data}/store.json'
  lists: { nodes: { of: all, each: '{node}={host}:8080' } }
  client: { http: 8080, get: { do: 'GET /kv/{key}', ok: { 200: text, 404: null } }, put: { do: 'PUT /kv/{key}', body: '{value}', ok: 204 } }
workload: { name: kv, clients: 3, rate: 20/s }
nemesis:
  - { fault: pause, target: one, after: 300ms, every: 60m, for: 50m }
  - { fault: partition, shape: one, after: 400ms, every: 60m, for: 50m }
  $disk
time: 55m
END
# The daemons, and processes whose command line names the run's folder.
processes() { pgrep -f "$scratch/|sleep $daemon"; }
networks() { readlink $(printf '/proc/%s/ns/net ' $1) 2>/dev/null | sort -u; }
# A run must never add mounts or rules outside its namespaces.
traces() { echo "$(grep -c faultline /proc/mounts) mounts, $(nft list tables 2>/dev/null | grep -c faultline) rules"; }
source .ci/support/eventually.sh
is_faulty() { [ "$(grep -c '▼' "$scratch/log")" -ge 2 ] || ! kill -0 "$harness" 2>/dev/null; }
is_gone() {
  left=$(processes | wc -l)
  held=$(networks "$(ls /proc | grep -E '^[0-9]+$')" | grep -cFx "${own:-none}")
  [ "$left$held" = 00 ]
}
bad=0
for round in $(seq "$1"); do
  : >"$scratch/log"
  node dist/harness/cli/main.js run "$scratch/plan.yaml" --host "$host" --out "$scratch/out" >"$scratch/log" 2>&1 &
  harness=$!
  eventually is_faulty
  during=$(processes)
  # The kernel gives the number of a freed namespace to the next one, which may be another step's. An open file prevents that.
  for pid in $during; do { exec {pinned}<"/proc/$pid/ns/net"; } 2>/dev/null; done
  own=$(networks "$during" | grep -vFx "$(readlink /proc/self/ns/net)")
  kill -9 "$harness" 2>/dev/null
  wait "$harness" 2>/dev/null
  eventually is_gone
  on=$(grep -c '▼' "$scratch/log")
  echo "$round: killed with $on faults on, $(wc -w <<<"$during") processes, $(wc -w <<<"$own") networks; left: $left processes, $held networks, $(traces)"
  if [ "$(wc -w <<<"$during")" -lt 7 ] || [ "$on" -lt 2 ] || [ "$left$held" != 00 ] || [ "$(traces)" != '0 mounts, 0 rules' ]; then
    bad=1
    tail -5 "$scratch/log"
  fi
done
exit $bad
