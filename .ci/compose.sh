#!/usr/bin/env bash
# Runs compose files beside a private Docker engine, directly and with the sandbox in a container. Needs root, Debian's
# docker.io, busybox-static and socat, and docker-compose on the PATH.
#
#   .ci/compose.sh [CASE...]    the cases are the functions named case_*
set -u
cd "$(dirname "$0")/.." || exit 1
if [ -z "${COMPOSE_SCRATCH:-}" ]; then
  COMPOSE_SCRATCH=$(mktemp -d)
  export COMPOSE_SCRATCH
  trap 'rm -rf "$COMPOSE_SCRATCH"' EXIT
  .ci/support/with-engine.sh "$COMPOSE_SCRATCH/engine" bash .ci/compose.sh "$@"
  exit
fi
scratch=$COMPOSE_SCRATCH
main=$PWD/dist/harness/cli/main.js
export XDG_CACHE_HOME=$scratch/cache
.ci/support/make-image.sh local/etcd etcd &
.ci/support/make-image.sh local/redis redis-server redis-cli &
.ci/support/make-image.sh local/tools socat &
cp -r .ci/compose "$scratch/projects"
cd "$scratch/projects" || exit 1
files() { find . -type f -exec sha256sum {} + | sort; find . | sort; }
before=$(files)
wait

run() { timeout 300 node "$main" run "$@" --out "$scratch/out/$name"; }
contained() { FAULTLINE_SANDBOX=container "$@"; }
printed() { grep -q -- "$1" "$scratch/$name.log" || { echo "not printed: $1" && return 1; }; }
# Succeeds if only the checker $1 has findings, and the kind of at least one is among the other arguments.
violates() {
  node -e 'const [file, checker, ...kinds] = process.argv.slice(1);
    const signatures = require(file).findings.map(({ signature }) => signature);
    assert.ok(signatures.every((one) => one.startsWith(`${checker}: `)), signatures.join());
    assert.ok(kinds.some((kind) => signatures.includes(`${checker}: ${kind}`)), signatures.join());' \
    "$scratch/out/$name/latest/verdict.json" "$@"
}
has_no_secret() { ! grep -r open-sesame "$scratch/out/$name" "$scratch/$name.log" "$@"; }

case_faults() { run etcd/faults.yaml && printed '8 faults observed'; }
# In real time, writes that overlap the stale read can turn it into the second pattern.
case_stale() { run etcd/stale.yaml && violates linearizable 'stale read' 'two values at once'; }
case_contained_faults() { contained case_faults && printed 'runs in a docker container'; }
case_contained_stale() { contained case_stale; }
case_lockstep() { run etcd/stale.yaml --host lockstep --seed 1 && violates linearizable 'stale read'; }
case_shop() { run shop/plan.yaml && grep -qx done "$scratch/out/$name/latest/jobs/prepare.log"; }
case_behind_api() { run replicated/plan.yaml && printed '1 fault observed'; }
# A run with a violation keeps its data folders, but not the user's files in the copy of the bind mount `conf`.
case_lost_writes() {
  FSYNC=no run shop/plan.yaml --set expect=invalid --set require.faults=some && printed 'lost' &&
    [ -d "$scratch/out/$name/latest/nodes/store/data/volumes" ] && ! find "$scratch/out/$name" -name redis.conf | grep .
}
# The first plan crashes the Redis that takes writes, on its own port and with the password from .env.
# It runs without compare-and-set, which would report the same loss as a wrong mismatch if it came before a read.
case_first_plan() {
  node "$main" init "$scratch/first.yaml" --from cache &&
    run "$scratch/first.yaml" --set expect=invalid --set 'workload.ops={get: 2, put: 1}' &&
    violates linearizable 'lost write' && has_no_secret "$scratch/first.yaml" &&
    grep -q 'requirepass \*\*\*' "$scratch/out/$name/latest/nodes/store/output.log"
}
# An exploration chooses lockstep, and its finding replays.
case_explore() {
  timeout 600 node "$main" explore cache/crashes.yaml --seed 1 --seeds 8 --jobs 1 --no-shrink --out "$scratch/out/$name"
  [ $? = 1 ] && printed 'on host lockstep' && has_no_secret || return
  timeout 300 node "$main" replay "$(dirname "$(find "$scratch/out/$name" -name verdict.json | head -1)")" --out "$scratch/out/$name"
  violates set-full 'lost element' && printed 'identical, byte for byte'
}
case_image() { run etcd/image.yaml; }
# The same exit is a warning or a crash, as the service's `restart` says.
case_restart() {
  RESTART=on-failure run supervised/plan.yaml && printed 'its supervisor restarts it' || return
  RESTART=no run supervised/plan.yaml
  [ $? = 1 ] && violates nodes 'crash: Error: bad job'
}
case_requests() {
  ATOMIC=1 run names/plan.yaml || return
  run names/plan.yaml
  [ $? = 1 ] && violates races 'POST /cgi-bin/claim?{fresh} twice'
}

# Prints the processes, containers, mounts and rules of all runs. The engine's namespaces contain nothing else of ours.
traces() {
  pgrep -a 'etcd|perl' || true
  pgrep -af 'sandbox-main|container-main|disk-main' || true
  docker ps --all --quiet
  docker volume ls --quiet | grep -vx faultline-images
  grep faultline /proc/mounts | grep -v "$scratch"
  nft list tables | grep faultline
}

# Kills a direct and a contained run while their nodes are paused and cut off.
killed() {
  local place pid pids=() nemesis
  nemesis='[{fault: pause, target: etcd1, after: 1ms, every: 1h, for: 5m}, {fault: partition, target: etcd2, after: 1ms, every: 1h, for: 5m}, {fault: disk, target: etcd3, trouble: slow, delay: 5ms, after: 1ms, every: 1h, for: 5m}]'
  for place in namespaces container; do
    FAULTLINE_SANDBOX=$place node "$main" run etcd/faults.yaml --set "nemesis=$nemesis" --time 6m \
      --out "$scratch/out/killed-$place" >"$scratch/killed-$place.log" 2>&1 &
    pids+=($!)
  done
  faulty() { [ "$(cat "$scratch"/killed-*.log | grep -c '▼')" -ge 6 ]; }
  until faulty; do
    for pid in "${pids[@]}"; do kill -0 "$pid" || { cat "$scratch"/killed-*.log && return 1; }; done
    sleep 0.1
  done
  echo "running: $(pgrep -c etcd) members, $(docker ps --quiet | wc -l) container"
  kill -9 "${pids[@]}"
  local start=$SECONDS
  while [ -n "$(traces)" ] && [ $((SECONDS - start)) -lt 120 ]; do sleep 0.1; done
  echo "after $((SECONDS - start)) s, left: [$(traces)]"
  [ -z "$(traces)" ]
}

cases=("$@")
[ $# -gt 0 ] || cases=(faults contained_stale shop first_plan explore killed)
status=0
pids=()
# The cases run side by side, which also shows that runs do not disturb each other.
for name in "${cases[@]}"; do
  [ "$name" != killed ] || continue
  "case_$name" >"$scratch/$name.log" 2>&1 &
  pids+=("$name:$!")
done
for entry in "${pids[@]}"; do
  name=${entry%:*}
  if wait "${entry#*:}"; then echo "ok: $name: $(grep -E '^(IN)?VALID' "$scratch/$name.log")"; else
    status=1
    echo "FAILED: $name" && tail -40 "$scratch/$name.log"
  fi
done
if [[ " ${cases[*]} " == *' killed '* ]]; then killed 2>&1 || status=1; fi
[ "$(files)" = "$before" ] || { echo "FAILED: a run changed the project's files" && status=1; }
exit $status
