#!/usr/bin/env bash
# Fills the disk for results during a run: the harness must print a clear error, exit with 255 and stop every node.
# Mounting the small file system needs root; without root the check is skipped.
set -u
mount=$1
mkdir -p "$mount"
if ! mount -t tmpfs -o size=1m tmpfs "$mount" 2>/dev/null; then
  echo "no right to mount a small file system here: not tried"
  exit 0
fi
out=$(node dist/harness/cli/main.js run plans/raft-kv.yaml --time 10m --out "$mount/results" 2>&1)
code=$?
echo "$out" | tail -4
source .ci/support/eventually.sh
is_gone() { left=$(pgrep -f "$mount/results" | wc -l) && [ "$left" -eq 0 ]; }
eventually is_gone
umount "$mount"
echo "exit $code, $left processes left"
[ "$code" -eq 255 ] && [ "$left" -eq 0 ] && grep -q 'no space left' <<<"$out"
