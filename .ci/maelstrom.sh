#!/usr/bin/env bash
# Runs a correct and a buggy node for each of Maelstrom's workloads.
#
#   .ci/maelstrom.sh FOLDER [WORKLOAD...]
#
# FOLDER holds WORKLOAD.mjs, which enables its bug if started with the argument `wrong`. Defaults to all workloads.
set -u
nodes=$1
selected=${*:2}
out=$(mktemp -d)
trap 'rm -rf "$out"' EXIT
good=0
bad=0
try() {
  local workload=$1 code said
  shift
  [[ -z $selected || " $selected " = *" $workload "* ]] || return 0
  for want in 0 1; do
    # A race does not show in every run, so a buggy node is retried. A correct node never is.
    for _ in 1 2 3; do
      said=$(node dist/harness/cli/main.js maelstrom test -w "$workload" --bin "$nodes/$workload.mjs" "$@" \
        --time-limit 4 --settle 5 --out "$out" --plain -- $([ $want = 1 ] && echo wrong) 2>&1)
      code=$?
      [ $want = 1 ] && [ $code = 0 ] || break
    done
    if [ $code = $want ]; then
      good=$((good + 1))
    else
      bad=$((bad + 1))
      printf '%s\n' "$workload, exit $code, not $want" "$said" | tail -40
    fi
  done
}
try echo --node-count 2 --rate 300 --concurrency 4n
try unique-ids --node-count 3 --rate 100
try broadcast --node-count 5 --rate 30 --latency 10 --nemesis partition --nemesis-interval 1
try g-set --node-count 5 --rate 30 --latency 10 --nemesis partition --nemesis-interval 1
try g-counter --node-count 3 --rate 50 --latency 5
try pn-counter --node-count 3 --rate 50 --nemesis partition --nemesis-interval 1
try lin-kv --node-count 3 --rate 300 --concurrency 4n --key-count 1
try txn-list-append --node-count 3 --rate 40
try txn-rw-register --node-count 2 --rate 100 --concurrency 2n --latency 20 --latency-dist exponential \
  --consistency-models read-committed
try kafka --node-count 2 --rate 100 --concurrency 2n
echo "$good passed, $bad failed"
[ $bad = 0 ] && [ $good -gt 0 ]
