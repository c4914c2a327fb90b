#!/usr/bin/env bash
# Runs each named plan several times per seed on host lockstep; the histories, schedules and bytes must be the same.
# "python" is the server of `init --program`. Then kills the harness during a run or a campaign, after which no process may remain.
#   SEEDS=10 TIMES=3 KILLS=10 .ci/lockstep.sh etcd redis-sentinel postgres python
set -u
scratch=$(mktemp -d)
chmod 711 "$scratch"
trap 'rm -rf "$scratch"' EXIT
main=$PWD/dist/harness/cli/main.js
bad=0

node "$main" init "$scratch/python" --program >/dev/null || exit 1
for name in "$@"; do
  plan=$name
  [ "$name" != python ] || plan=$scratch/python/plan.yaml
  for seed in $(seq "${SEED:-1}" $((${SEED:-1} + ${SEEDS:-1} - 1))); do
    printf '%s, seed %s: ' "$name" "$seed"
    node "$main" repeat "$plan" --host lockstep --seed "$seed" --times "${TIMES:-2}" --time 12s --set workload.rate=20/s \
      2>"$scratch/repeat.log" || { bad=1 && cat "$scratch/repeat.log"; }
  done
done

# A seed has the same hash and history in a campaign as alone.
node dist/bench/lockstep-campaign.js --seed "${SEED:-1}" --seeds "${CAMPAIGN_SEEDS:-2}" redis-sentinel || bad=1

source .ci/support/descendants.sh
source .ci/support/eventually.sh
has_recorded() { [ "$(find "$out" -name history.jsonl -exec cat {} + 2>/dev/null | wc -l)" -ge "$1" ]; }
is_gone() {
  left=$(for pid in $processes; do grep -s '^State:.[^Z]' "/proc/$pid/status"; done | wc -l)
  [ "$left" -eq 0 ]
}

for round in $(seq "${KILLS:-2}"); do
  out=$scratch/killed-$round
  command=(run etcd --time 1h --set workload.rate=20/s)
  [ $((round % 2)) -eq 1 ] || command=(explore redis --seed "$round" --time 1h --jobs 2)
  node "$main" "${command[@]}" --host lockstep --out "$out" >/dev/null 2>&1 &
  harness=$!
  # Each round waits for a longer history, so that the kills meet different faults.
  eventually has_recorded $((round * 60 - 59))
  processes=$(descendants "$harness")
  kill -KILL "$harness"
  wait "$harness" 2>/dev/null
  eventually is_gone
  echo "SIGKILL $round: $left of $(wc -w <<<"$processes") processes left"
  [ "$left" -eq 0 ] && [ "$(wc -w <<<"$processes")" -ge 5 ] || bad=1
done
exit $bad
