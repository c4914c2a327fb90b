#!/usr/bin/env bash
# Runs plans of plans/real against the installed servers, then the project of `faultline init --program` as root and
# as an ordinary user.
#
#   .ci/real.sh PLAN...    for example: .ci/real.sh etcd violations/redis-sentinel
set -u
cd "$(dirname "$0")/.." || exit 1
out=$(mktemp -d)
trap 'rm -rf "$out"' EXIT
main=$PWD/dist/harness/cli/main.js
bad=0
try() {
  local name=$1
  shift
  # Retries a run that proves too little (exit 2) or misses a race. A false violation is never retried.
  for _ in 1 2 3; do
    "$@" >"$out/log" 2>&1
    code=$?
    [ "$code" -eq 0 ] && break
    [ "$code" -eq 1 ] && grep -q '^VALID, expected invalid' "$out/log" || [ "$code" -eq 2 ] || break
  done
  echo "$name: exit $code, $(grep -m1 -E '^(IN)?VALID|^UNKNOWN|^faultline:' "$out/log")"
  [ "$code" -eq 0 ] || { bad=1; tail -30 "$out/log"; }
}
for plan in "$@"; do
  try "$plan" node "$main" run "plans/real/$plan.yaml" --out "$out/results"
done
chmod 755 "$out"
node "$main" init "$out/mine" --program >/dev/null
try "bug.yaml of init --program" node "$main" run "$out/mine/bug.yaml" --out "$out/results"
as_user=()
[ "$(id -u)" -ne 0 ] || as_user=(runuser -u nobody --)
mkdir -m 777 "$out/user"
try "plan.yaml, as an ordinary user" "${as_user[@]}" node "$main" run "$out/mine/plan.yaml" --out "$out/user"
try "a program where namespaces are refused" node "$main" run plans/real/redis.yaml --host proxies --time 15s --out "$out/results"
bash .ci/support/real-orphans.sh 2 netns || bad=1
bash .ci/support/real-orphans.sh 1 proxies || bad=1
exit $bad
