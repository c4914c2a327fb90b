# Shared by ssh.sh and attached.sh, which run below machines.sh.
source .ci/support/eventually.sh
root=$PWD
cli=${FAULTLINE:-$root/dist/harness/cli/main.js}
cd "$MACHINES/project" || exit 1
cp "$MACHINES_SSH_CONFIG" ssh-config

fail() {
  echo "FAILED: $1"
  [ -z "${2:-}" ] || tail -40 "$2"
  exit 1
}

# meets NAME [OPTION...]   Runs NAME.yaml, which must give the verdict that it expects.
meets() {
  node "$cli" run "$1.yaml" --out "$1" "${@:2}" >"$1.log" 2>&1 || fail "$1.yaml" "$1.log"
  echo "$1: $(grep -E 'VALID' "$1.log")"
}

# hands_over [OPTION...]   Runs the procedure handover.mjs on the system of base.yaml. It outlasts `time`.
hands_over() {
  cp "$root/.ci/support/handover.mjs" .
  cat >handover.yaml <<END
extends: base.yaml
system:
  actions: { greet: { command: 'echo {node} greets {name}' }, version: { http: 'GET :2379/version' } }
nemesis: [{ fault: ./handover.mjs, after: 500ms, every: 1m }]
time: 2s
END
  meets handover "$@"
  local ends
  ends=$(jq -r 'select(.type == "ok" and (.f | endswith(".stop")) and .value.observed) | .f' handover/latest/history.jsonl | xargs)
  [[ $ends =~ crash.stop.*(partition.stop\ pause|pause.stop\ partition).stop\ procedure.stop$ ]] ||
    fail "the procedure's faults did not end with it: $ends" handover.log
}

# hold NAME FAULTS   Starts NAME.yaml as the process $harness, and waits until that many faults are active.
hold() {
  # The background job may truncate the log only after the faults of an earlier run have been counted in it.
  : >"$1.log"
  node "$cli" run "$1.yaml" --out "$1" --verbose >"$1.log" 2>&1 &
  harness=$!
  has_faults() { [ "$(grep -c '▼' "$1.log")" -ge "$2" ] || ! kill -0 "$harness" 2>/dev/null; }
  eventually has_faults "$@" && kill -0 "$harness" || fail "the faults of $1.yaml did not start" "$1.log"
}

# vanishes EVENT COMMAND   Waits until the command prints nothing, and reports how long that took.
vanishes() {
  local began=${EPOCHREALTIME/./}
  is_silent() { [ -z "$("$1")" ]; }
  eventually is_silent "$2" || fail "left after $1: $("$2")"
  echo "nothing is left $(((${EPOCHREALTIME/./} - began) / 1000)) ms after $1"
}
