#!/usr/bin/env bash
# Records failures as CI would, and replays them as a developer: in another path, as another user, with another locale, other
# variables and another installation. Then fixes the program, which `replay` must notice. Must run as root.
set -euo pipefail
[ "$(id -u)" = 0 ] || exit 77
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
chmod 755 "$scratch"
checkout=$PWD ci=$scratch/ci/work/project laptop=$scratch/home/project installed=$scratch/home/installed
secret=a-token-that-no-file-may-hold

in_ci() {
  (cd "$ci" && env -i PATH="$PATH" HOME=/root USER=root LANG=C JOB_TOKEN=$secret JOB_NAME=ci ImageOS=debian \
    JAVA_HOME=/opt/hosted/java node "$checkout/dist/harness/cli/main.js" "$@") >"$scratch/log" 2>&1 || [ $? = 1 ]
}
# Expects an exit code and some text.
on_laptop() {
  local code=0 wanted=$1 text=$2
  shift 2
  (cd "$laptop" && setpriv --reuid=65534 --regid=65534 --clear-groups env -i PATH="$scratch/home/bin:$PATH" HOME="$scratch/home" \
    USER=nobody LANG=de_DE.UTF-8 LC_TIME=C JOB_NAME='a longer name' EDITOR_THEME=dark \
    node "$installed/dist/harness/cli/main.js" "$@") >"$scratch/log" 2>&1 || code=$?
  [ $code = "$wanted" ] && grep -qF -- "$text" "$scratch/log" && echo "$*: $text" && return
  cat "$scratch/log"
  echo "$*: expected exit code $wanted and \"$text\", but the exit code was $code"
  return 1
}

mkdir -p "$ci" "$installed/node_modules"
cp tracer/client/holds/fixtures/{workers,counter}.c "$ci"
(cd "$ci" && cc -g -O1 -pthread -o workers workers.c counter.c)
# A Go server with a command of the plan's inherits all variables, and puts their names into a hash table.
cat >"$ci/etcd.yaml" <<'PLAN'
system: { name: etcd, nodes: 1, env: { GOGC: '50' } }
host: lockstep
workload: { name: kv, clients: 2, rate: 30/s }
nemesis: [{ fault: power-loss, every: 500ms, for: 50ms }]
time: 1s
seed: 1
PLAN
in_ci run etcd.yaml || { cat "$scratch/log" && exit 1; }
run=$(realpath --relative-to "$ci" "$ci/results/latest")
in_ci exec --seeds 100 --no-shrink -- "$ci/workers" threads
seed=$(cd "$ci" && ls -d results/exec/*/seed-* | sed -n 1p)
if grep -rqF $secret "$ci/results"; then echo 'a run folder holds the value of a variable' && exit 1; fi

mv "$ci" "$laptop"
rm -r "$scratch/ci"
cp -a --parents package.json plans dist/bundled dist/platform/node/{built.js,thread.cjs} dist/harness/cli/main.js "$installed"
for name in @koromix piscina; do [ ! -e node_modules/$name ] || cp -a node_modules/$name "$installed/node_modules"; done
chown -R 65534:65534 "$scratch/home"
on_laptop 0 'identical, byte for byte' replay "$run"
on_laptop 0 'identical, byte for byte' replay "$seed"
on_laptop 1 'nearby seeds showed the finding' replay "$seed" --nearby 10

(cd "$laptop" && cc -g -O1 -pthread -DFIXED -o workers workers.c counter.c)
on_laptop 2 'executable workers: sha256' replay "$seed"
grep -F 'did not take place, so it is no evidence of a fix' "$scratch/log"
on_laptop 0 '0 of 10 nearby seeds showed the finding' replay "$seed" --nearby 10
