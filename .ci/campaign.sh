#!/usr/bin/env bash
# Runs a campaign on a queue and kills a worker, the client and Redis in turn; the totals must equal those of one machine.
# Then one worker and two workers must find a seeded bug at the same seed.
set -u
cd "$(dirname "$0")/.." || exit 1
main=$PWD/dist/harness/cli/main.js
plans=$PWD/plans
out=$(mktemp -d)
cd "$out" || exit 1
# Below the range that the kernel assigns and the range of testing/ports.ts, so nothing takes it while Redis is down.
port=20000
while [ -n "$(ss -Htan "sport = :$port")" ]; do port=$((port + 1)); done
export FAULTLINE_QUEUE=redis://127.0.0.1:$port NO_COLOR=1 CI=true
started=()
trap 'for pid in "${started[@]}"; do kill -9 "$pid" 2>/dev/null; done; wait 2>/dev/null; rm -rf "$out"' EXIT
bad=0
redis() {
  redis-server --port "$port" --bind 127.0.0.1 --dir "$out" --appendonly yes --save '' >>redis.log 2>&1 &
  server=$!
  started+=("$server")
}
worker() {
  TMPDIR=$out node "$main" worker --jobs 1 >>workers.log 2>&1 &
  workers+=($!)
  started+=($!)
}
known() { cat results/small/*/campaign.jsonl 2>/dev/null | wc -l; }
until_known() { until [ "$(known)" -ge "$1" ] || ! kill -0 "$2" 2>/dev/null; do sleep 0.05; done; }
sums() {
  node -e 'const { tally, marks } = JSON.parse(require("fs").readFileSync(process.argv[1], "utf8"));
    console.log(JSON.stringify({ ...tally, virtual: Math.round(tally.virtual) }), marks.map(({ seeds }) => seeds).join())' "$1"
}

cat >small.yaml <<'PLAN'
name: small
system: { name: raft-kv, nodes: 3 }
workload: { name: kv, clients: 4, rate: 100/s, keys: 3 }
time: 2s
seed: 5
explore: { nodes: 3, clients: [2, 4], faults: [crash, partition], lanes: 1, options: { preVote: [true, false] } }
PLAN
FAULTLINE_QUEUE='' node "$main" explore small.yaml --seeds 200 --json --out alone >alone.json 2>alone.log
redis
workers=()
worker
worker
asked() { exec node "$main" explore small.yaml --seeds 200 --json "$@" >asked.json 2>>asked.log; }
asked &
asker=$!
started+=("$asker")
until_known 30 "$asker"
kill -9 "${workers[0]}" && echo "a worker is killed, $(known) seeds are known"
until_known 70 "$asker"
kill -9 "$asker" && echo "the client is killed, $(known) seeds are known"
wait "$asker" 2>/dev/null
worker
asked --resume &
asker=$!
started+=("$asker")
until_known 120 "$asker"
kill -9 "$server" && echo "Redis is killed, $(known) seeds are known"
wait "$server" 2>/dev/null
redis
wait "$asker"
code=$?
echo "one machine:  $(sums alone.json)"
echo "the campaign: $(sums asked.json)"
[ "$code" -eq 0 ] && [ "$(sums alone.json)" = "$(sums asked.json)" ] && [ "$(known)" -eq 201 ] ||
  { bad=1 && echo "exit $code, $(known) lines: the seeds do not add up" && tail -n 20 alone.log asked.log workers.log; }

find_bug() {
  node "$main" explore "$plans/explore/raft-kv.yaml" --set 'system.bugs=[stale-read]' --set 'checks=[linearizable]' \
    --set expect=invalid --seed 1 --seeds 5000 --no-shrink --json --out "found-$1" >"found-$1.json" 2>>asked.log || bad=1
  node -e 'const { failures: [{ failures: [{ seed, plan }] }], recorded: [{ folder }] } = JSON.parse(require("fs").readFileSync(process.argv[1], "utf8"));
    console.log(seed, plan, folder)' "found-$1.json"
}
read -r again plan folder < <(find_bug two)
kill "${workers[2]}" && wait "${workers[2]}"
read -r seed _ _ < <(find_bug one)
echo "a seeded bug was found at seed $seed"
[ -n "$seed" ] && [ "$seed" = "$again" ] || { bad=1 && echo "one worker found seed $seed, two found $again"; }
node "$main" run "$plan" --out again >/dev/null 2>&1
cmp again/latest/history.jsonl "$folder/history.jsonl" && echo "faultline run repeats it byte for byte" || bad=1
exit "$bad"
