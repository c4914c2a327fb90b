#!/usr/bin/env bash
# Runs the package with Node.js for Windows under Wine. It needs Debian's wine64 in release 10, and micromamba.
#
#   .ci/wine.sh            the checks of CI
#   .ci/wine.sh ARGUMENT…  one command of Faultline, such as: run raft-kv
#
# WINEPREFIX names a folder that keeps Node.js for the next time.
set -u
cd "$(dirname "$0")/.." || exit 1
source .ci/support/installed-copy.sh
root=$PWD scratch=$(mktemp -d) wine=/usr/lib/wine/wine64 server=/usr/lib/wine/wineserver64
export WINEPREFIX=${WINEPREFIX:-$scratch/prefix} WINEDEBUG=-all WINEDLLOVERRIDES='mscoree,mshtml,winebus.sys=' WINEPATH='C:\node'
export LC_ALL=C.UTF-8 NO_COLOR=1
unset CI
trap '"$server" -k; "$server" -w; rm -rf "$scratch"' EXIT

mkdir -p "$WINEPREFIX" && "$server" -p && "$wine" winecfg -v win10 >/dev/null 2>&1 || exit 1
[ -f "$WINEPREFIX/drive_c/node/node.exe" ] ||
  micromamba create -q -y -p "$WINEPREFIX/drive_c/node" --override-channels -c conda-forge --platform win-64 'nodejs>=26.10' ||
  { echo 'cannot install Node.js 26 for Windows' && exit 77; }
# The project gets a drive of its own, because /proc would lead to that of Linux on Z:.
ln -sfn "$scratch" "$WINEPREFIX/dosdevices/f:"
install_copy "$scratch/my app" && cd "$scratch/my app" || exit 1

main=node_modules/faultline/dist/harness/cli/main.js
# Wine's consoles have an empty title, at which Node.js aborts.
under_wine() { env -u NODE_EXTRA_CA_CERTS NODE_OPTIONS=--title=node timeout -k 5 600 "$wine" "$@"; }
windows() { under_wine node.exe "$main" "$@"; }
linux() { node "$main" "$@"; }
: >input && under_wine node.exe -e 0 >output 2>&1 <input ||
  { echo "Node.js does not start under $("$wine" --version); see .ci/support/with-wine-10.sh" && exit 77; }

if [ $# -gt 0 ]; then
  windows "$@" >output 2>&1 <input
  status=$?
  cat output
  exit $status
fi

# Low rates and long timeouts, because other steps share the cores.
for system in raft-kv:kv primary-backup:kv gfs:gfs-append; do
  cat >plan.yaml <<END
system: ${system%:*}
workload: { name: ${system#*:}, clients: 3, rate: 20/s, opTimeout: 5s }
nemesis:
  - { fault: partition, shape: one, after: 3s, every: 1m, for: 1s }
  - { fault: pause, target: one, after: 6s, every: 1m, for: 1s }
  - { fault: crash, target: one, after: 9s, every: 1m, for: 500ms }
time: 20s
settle: 2m
require: { okOps: 5 }
END
  expect "${system%:*} on processes" 0 '3 faults observed' windows run plan.yaml --host process --seed 1
done
expect 'mapreduce on processes' 0 '^VALID' windows run mapreduce --host process --seed 1
expect 'doctor' 0 '✓ test JavaScript systems as processes' windows doctor

write_store "$root"
cat >store.yaml <<END
system: ./store.ts
workload: { name: kv, clients: 3, rate: 40/s, keys: 1, ops: { get: 1, put: 1 } }
nemesis: [{ fault: partition, shape: one, every: 500ms, for: 400ms }]
time: 2s
END
expect 'a violation' 1 'faultline replay "my results/' windows run store.yaml --host sim --seed 1 --out 'my results'
printf '@node %s %s\r\n' "$main" "$(grep -Eo -m1 'replay ".*' output)" >pasted.cmd
expect 'its printed command in cmd.exe' 0 'identical, byte for byte' under_wine cmd /c pasted.cmd

for systems in 'linux windows' 'windows linux'; do
  read -r there here <<<"$systems"
  mkdir ../other && cp -al store.* node_modules ../other
  (cd ../other && expect "a run on $there" 1 INVALID "$there" run store.yaml --host sim --seed 1)
  mv ../other/results/store/2* "from-$there" && rm -rf ../other
  expect "its plan runs on $here" 1 'not linearizable' "$here" run "from-$there/plan.yaml"
  expect "it shrinks on $here" 0 'not linearizable' "$here" shrink "from-$there" --jobs 1 --budget 10s
done
[ "$failures" = 0 ]
