#!/usr/bin/env bash
# Runs a correct node in each Gossip Glomers challenge that `faultline maelstrom` offers, or in the given ones. Only the time is shortened.
#
#   .ci/challenges.sh [CHALLENGE...]
set -u
cd "$(dirname "$0")/.." || exit 1
out=$(mktemp -d)
trap 'rm -rf "$out"' EXIT
all=$(node -e 'import("./dist/harness/plan/starters/maelstrom/challenges.js").then((module) => console.log(...Object.keys(module.CHALLENGES)))')
good=0
bad=0
for challenge in ${*:-$all}; do
  if said=$(node dist/harness/cli/main.js maelstrom test --challenge "$challenge" --bin .ci/support/challenge-node.mjs \
    --time-limit 6 --out "$out" --plain -- "$challenge" 2>&1); then
    good=$((good + 1))
  else
    bad=$((bad + 1))
    printf '%s\n' "challenge $challenge does not pass" "$said" | tail -40
  fi
done
echo "$good passed, $bad failed"
[ $bad = 0 ] && [ $good -gt 0 ]
