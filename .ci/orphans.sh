#!/usr/bin/env bash
# Ends a run with SIGINT, SIGTERM and SIGKILL while a node is paused. No process or listening port of the run may
# remain, and the partial history must be readable.
set -u
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
bad=0
source .ci/support/descendants.sh
source .ci/support/eventually.sh

# Succeeds once the operating system reports a stopped node.
is_paused() {
  nodes=$(descendants "$harness")
  paused=$(for pid in $nodes; do awk '{ print $3 }' "/proc/$pid/stat" 2>/dev/null; done | grep -c T)
  [ "$paused" -gt 0 ]
}
is_gone() {
  left=$(for pid in $nodes $harness; do grep -s '^State:.[^Z]' "/proc/$pid/status"; done | wc -l)
  open=$(ss -Hltne | grep -cFw "${ports:-none}")
  [ "$left$open" = 00 ]
}

for signal in INT TERM KILL; do
  out=$scratch/$signal
  setsid node dist/harness/cli/main.js run plans/raft-kv-pause.yaml --time 10m --out "$out" >"$scratch/$signal.log" 2>&1 &
  harness=$!
  eventually is_paused
  # Sockets are identified by inode, because another program may take a port as soon as it is free.
  ports=$(for pid in $nodes $harness; do ss -Hltnpe 2>/dev/null | grep "pid=$pid," | grep -o 'ino:[0-9]*'; done | sort -u)
  kill -s "$signal" "$harness"
  wait "$harness" 2>/dev/null
  code=$?
  eventually is_gone
  node dist/harness/cli/main.js check "$out/latest" >"$scratch/check.log" 2>&1
  checked=$?
  echo "SIG$signal with $paused paused, $(wc -w <<<"$ports") ports: exit $code, left: $left processes, $open ports; check of its history: exit $checked"
  # Exit 2 is expected for a run that ended early; 1 is a violation and 254 an unreadable history.
  if [ "$paused" -eq 0 ] || [ "$left" -ne 0 ] || [ "$open" -ne 0 ] || { [ "$checked" -ne 0 ] && [ "$checked" -ne 2 ]; }; then
    bad=1
    cat "$scratch/$signal.log" "$scratch/check.log"
  fi
done
exit $bad
