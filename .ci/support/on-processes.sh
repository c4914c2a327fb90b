#!/usr/bin/env bash
# Runs plans on real processes, two at a time. A run that proves too little or misses its seeded bug is retried with a
# new seed, up to TRIES times. A violation in a correct system is never retried.
#
#   .ci/support/on-processes.sh TRIES OUT PLAN... [-- option of faultline run...]
set -u
tries=$1
out=$2
shift 2
cd "$(dirname "$0")/../.." || exit 1
plans=()
while [ $# -gt 0 ] && [ "$1" != -- ]; do plans+=("$1"); shift; done
[ "${1:-}" = -- ] && shift

# run_plan PLAN [OPTION...]
run_plan() {
  local plan=$1 log begin=$SECONDS try seed code said
  shift
  log=$(mktemp)
  for try in $(seq 1 "$tries"); do
    seed=$((RANDOM * 32768 + RANDOM))
    node dist/harness/cli/main.js run "$plan" --host process --seed "$seed" --out "$out/$BASHPID" "$@" >"$log" 2>&1
    code=$?
    case $code in
      0) said="as expected with seed $seed, try $try"; break ;;
      1) grep -q '^expect: invalid' "$plan" || { said='VIOLATION of a correct system'; break; } ;;
      2) ;;
      *) said="exit $code"; break ;;
    esac
    said="NOT as expected in $tries tries"
    echo "$plan, seed $seed: exit $code, once more; $(grep -m1 -E ' \? | ✗ ' "$log")"
  done
  echo "$plan: $said ($((SECONDS - begin)) s)"
  [ "$code" -eq 0 ] || grep -v ' s  *[0-9,]* ok' "$log" | tail -40
  rm -f "$log"
  return "$code"
}

bad=0
running=0
for plan in "${plans[@]}"; do
  if [ "$running" -eq 2 ]; then
    wait -n || bad=1
    running=1
  fi
  run_plan "$plan" "$@" &
  running=$((running + 1))
done
while [ "$running" -gt 0 ]; do
  wait -n || bad=1
  running=$((running - 1))
done
exit "$bad"
