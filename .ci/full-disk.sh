#!/usr/bin/env bash
# Runs a plan whose results do not fit on their disk. The harness must print the verdict and a clear error, exit with 255,
# keep the whole run in the folder that it names, and stop every node. Mounting the small file system needs root.
set -u
mount=$1
mkdir -p "$mount"
if ! mount -t tmpfs -o size=64k tmpfs "$mount" 2>/dev/null; then
  echo "no right to mount a small file system here: not tried"
  exit 77
fi
source .ci/support/descendants.sh
source .ci/support/eventually.sh
log=$mount.log
node dist/harness/cli/main.js run plans/raft-kv.yaml --time 10s --out "$mount/results" >"$log" 2>&1 &
harness=$!
eventually grep -q 'first operation answered' "$log"
processes=$(descendants "$harness")
wait "$harness"
code=$?
tail -4 "$log"
is_gone() { left=$(for pid in $processes; do grep -s '^State:.[^Z]' "/proc/$pid/status"; done | wc -l) && [ "$left" -eq 0 ]; }
eventually is_gone
umount "$mount"
echo "exit $code, $left of $(wc -w <<<"$processes") processes left"

kept=$(grep -oP 'no space left.*the whole run stays in \K[^\s;,]+' "$log")
[ -s "$kept/history.jsonl" ] && [ -s "$kept/verdict.json" ] && rm -r "$kept" || exit 1
[ "$code" -eq 255 ] && [ -n "$processes" ] && [ "$left" -eq 0 ] && grep -qE '^(VALID|UNKNOWN)' "$log"
