# The steps of .ci/run, which sources this file. Steps of each kind start in the order given here.
PACKAGES=(git jq iproute2 procps util-linux python3 nftables chromium etcd-server redis-server redis-sentinel postgresql-15 mariadb-server openssl
  docker.io busybox-static socat openssh-server curl gcc g++ make rustc cargo default-jdk-headless sqlite3 libsqlite3-dev gdb elfutils lcov
  gcc-aarch64-linux-gnu g++-aarch64-linux-gnu libc6-dev-arm64-cross qemu-system-arm cpio e2fsprogs xz-utils)
# Only some deep tests need these, and are skipped without them.
[ -z "$all" ] || PACKAGES+=(cmake kotlin ruby-rspec)
# From conda-forge, for the tests of `go-test` and the lab template.
TOOLCHAIN=go-nocgo

faultline() { node dist/harness/cli/main.js "$@"; }
# For work in virtual time, which a lower priority only delays. Runs in real time need the CPU first.
niced() { renice -n 15 -p "$BASHPID" >/dev/null && "$@"; }

deep_tests() {
  if [ -n "$all" ]; then
    with_compose npm run --silent test:deep
  else
    CHANGED_SINCE=$since GATE_COMMIT=$(git rev-parse HEAD 2>/dev/null || echo none) npm run --silent test:deep
  fi
}
soak() {
  SEED=$((seed * 100000)) HISTORIES=100000 node dist/checkers/transactions/testing/soak.js &&
    node checkers/porcupine/dist/testing/soak.js 80 "$seed"
}
maelstrom() {
  bash .ci/maelstrom.sh "$shared/maelstrom/nodes" echo unique-ids broadcast g-set g-counter pn-counter lin-kv \
    txn-{list-append,rw-register} kafka
}
correct_plans() {
  local status=0
  .ci/support/on-processes.sh 3 "$scratch/correct" plans/raft-kv-{partition,crash,packet,clock,disk}.yaml -- --time 20s || status=1
  .ci/support/on-processes.sh 3 "$scratch/correct" plans/{primary-backup,mapreduce}.yaml plans/gfs*.yaml plans/txn-kv*.yaml || status=1
  return "$status"
}
seeded_bugs() {
  local bugs=plans/bugs raft
  mapfile -t raft < <(grep -L '^host: sim' $bugs/raft-kv/*.yaml)
  .ci/support/on-processes.sh 5 "$scratch/bugs" "${raft[@]}" \
    $bugs/primary-backup/{no-output-rule,loser-keeps-serving}.yaml \
    $bugs/txn-kv/{reads-unchecked,retry-commits-twice,checkpoint-splits-commit}.yaml \
    $bugs/gfs/{ack-before-secondaries,no-append-dedup}.yaml \
    $bugs/mapreduce/{lost-map-output-not-rerun,unstable-partitioner}.yaml
}
simulated_plans() {
  faultline run plans/*.yaml --host sim --out "$scratch/simulated" | grep -v ' s  *[0-9,]* ok'
  return "${PIPESTATUS[0]}"
}
explored() {
  local plan status=0
  faultline validate plans/explore/*.yaml || status=1
  for plan in plans/explore/*.yaml; do
    # A seed of a real program takes seconds.
    if grep -qE '^host: (netns|proxies)$' <<<"$(faultline validate --resolved "$plan")"; then continue; fi
    # At its low priority, this step can wait for the CPU for longer than the default limit of a seed.
    faultline explore "$plan" --seed "$seed" --seeds 60 --limit 10m --keep-going --out "$scratch/explored" || status=1
  done
  return "$status"
}
# Each seeded bug must be found by a swarm that is not aimed at it. The deep tests run each bug's own plan.
matrix() { npm run --silent matrix -- --only swarm --seed "$seed" --for 20m --out "$scratch/matrix"; }
real_programs() {
  bash .ci/real.sh postgres redis redis-cluster kvd violations/{kvd-copies,etcd-serializable,redis-sentinel,postgres-async}
}
lockstep() { SEED=$seed bash .ci/lockstep.sh etcd redis-sentinel postgres python; }
# Runs a command with docker-compose on the PATH. The lock keeps two steps from installing it at once.
with_compose() {
  (
    flock 8
    command -v docker-compose >/dev/null || [ -x "$scratch/compose/bin/docker-compose" ] ||
      micromamba create -q -y -p "$scratch/compose" --override-channels -c conda-forge docker-compose
  ) 8>"$scratch/compose.lock" && PATH=$PATH:$scratch/compose/bin "$@"
}
compose() {
  with_compose bash .ci/compose.sh faults contained_stale image shop behind_api lost_writes contained_faults killed first_plan explore restart requests
}
# Starts each built-in server that no other step starts. They are large, so only this step installs them.
servers() {
  local plan code status=0
  install_packages mariadb-server galera-4 rsync rabbitmq-server >/dev/null &&
    micromamba create -q -y -p "$scratch/servers" --override-channels -c conda-forge mongodb seaweedfs || return
  for plan in mysql galera rabbitmq mongodb seaweedfs; do
    # On a busy machine, a cluster can be unavailable until the run ends, which proves too little (exit 2). A violation is never retried.
    for _ in 1 2; do
      PATH=$PATH:$scratch/servers/bin faultline run "plans/real/$plan.yaml" --out "$scratch/servers-results" | tail -8
      code=${PIPESTATUS[0]}
      [ "$code" -eq 2 ] || break
    done
    [ "$code" -eq 0 ] || status=1
  done
  PATH=$PATH:$scratch/servers/bin REAL_SYSTEMS='galera rabbitmq mongodb seaweedfs' npm run --silent test:deep -- real-systems || status=1
  return "$status"
}
# better-sqlite3 is no development dependency, because it must be compiled. Without optimization, that takes under a minute.
sqlite_adapter() {
  CFLAGS=-O0 CXXFLAGS=-O0 npm_config_build_from_source=true \
    npm install --silent --no-audit --no-fund --prefix "$scratch/better-sqlite3" better-sqlite3@12 &&
    BETTER_SQLITE3=$scratch/better-sqlite3/node_modules/better-sqlite3 \
      npm run --silent test:deep -- sim/adapters/adapters.test.ts -t better-sqlite3
}
under_wine() { install_packages wine64 >/dev/null && .ci/support/with-wine-10.sh bash .ci/wine.sh; }
old_release() {
  micromamba create -q -y -p "$scratch/postgres" --override-channels -c conda-forge postgresql=9.5.4 &&
    faultline run postgres --bin "$scratch/postgres" --time 10s --out "$scratch/old-release"
}
races() {
  micromamba create -q -y -p "$scratch/sqlite" --override-channels -c conda-forge libsqlite=3.54.1 &&
    SEEDS=50 SQLITE=$scratch/sqlite/lib niced bash .ci/races.sh "$shared/engine/races"
}
track_record() {
  npm run --silent track-record -- --only etcd-14370-aimed etcd-11651 --releases "$scratch/releases" --out "$scratch/track-record"
}
# The case `reset` is left out: it expects two nodes that do not replicate to pass.
guards() {
  bash "$shared/guards/try.sh" setup-fails header client-throws client-exits see-again report-link long-run no-write \
    postgres-failed-sync sync-all cas-in-body timed-wait chatter files-on-full-disk proxy-variable silent-redis
}
# These cases expect a pass with a warning, a forgiven 500 or a timeout without a fault, or a finding of a rule that is stricter than Raft.
SUPERSEDED='control-slow-request role-capitalized times-after-two-weeks node-returns-invariants profiles signup'
cases() {
  local topic status=0
  local -x SKIP=$SUPERSEDED
  for topic in craft wild protocols; do bash "$shared/$topic/try.sh" || status=1; done
  # One system polls every 20 ms while each seed waits for late work. On a slow machine, that exceeds the default limit of 60 CPU seconds.
  CPU=300 WALL=1200 bash "$shared/sync/try.sh" || status=1
  bash "$shared/cases.sh" "$shared/kept/cases" || status=1
  return "$status"
}
# Each page starts in an empty folder.
walk_through() {
  local page status=0
  for page in "$@"; do node .ci/tutorial.mjs "$page" || status=1; done
  return "$status"
}
# Besides its examples, the README has a table of plans. `run` fails unless a plan has the verdict that it expects.
readme() {
  local plans
  mapfile -t plans < <(grep -E '^\|.*`bugs/' README.md | grep -oE '`[^`]+`' | tr -d '`')
  node .ci/tutorial.mjs README.md && faultline run "${plans[@]}" --host sim --seed 1 --out "$scratch/readme"
}
# The README and the pages that walk through examples have their own steps, which also compare the output.
pages() {
  local page pages=()
  local walked='guides/(tutorial|your-system|failover|guarantees|races|crashes|debugging|ci)|/(javascript|services|exec)'
  for page in docs/{guides,reference}/*.md; do [[ $page =~ ($walked)\.md$ ]] || pages+=("$page"); done
  node .ci/pages.mjs systems/README.md "${pages[@]}"
}

# A step may be in the gate only if it cannot fail without a defect of Faultline: it uses exact hosts, fixed seeds and pinned
# versions. The exceptions are what a new user runs first, and the promise to earlier releases.
step gate computes deep "the deep tests, or for the gate a share of them" deep_tests
step gate computes test "the README's test command" npm test
step gate computes lint "types, lint rules, formatting, import rules and unused exports" npm run lint
step gate computes packed 'the package, installed into an empty project' bash .ci/packed.sh archive
step gate computes kept 'the inputs and stored runs of earlier releases' npm run --silent test:deep -- testing/installed/{release,restored}
step gate computes options 'PostgreSQL, MariaDB, Redis and etcd pass in lockstep with each of their options' \
  env REAL_SYSTEMS='postgres mysql redis redis-sentinel redis-cluster etcd' npm run --silent test:deep -- real-systems
step all computes git-url 'the package, installed from a Git URL' bash .ci/packed.sh git
step all computes runners 'Jest, ts-jest, Bun and Deno' bash .ci/runners.sh
step all computes sqlite-adapter 'better-sqlite3 works on a simulated node as in Node.js' sqlite_adapter
step all computes newest 'the newest Node.js, Go and Python' bash .ci/newest.sh "$scratch/newest"
step all computes matrix 'searches find the seeded bugs' niced matrix
step all computes explored 'correct systems have no violation in simulation' niced explored
step all computes lockstep 'real programs repeat exactly, and none outlives the harness' lockstep
step all computes services 'the guide for services prints what it shows' walk_through docs/guides/services.md
step all computes guide-program 'the guide for your own program prints what it shows' walk_through docs/guides/your-system.md
step all computes guide-failover 'the guide for a failover prints what it shows' walk_through docs/guides/failover.md
step all computes guide-races 'the guide for races prints what it shows' walk_through docs/guides/races.md
step all computes guide-guarantees 'the guide for guarantees prints what it shows' walk_through docs/guides/guarantees.md
step all computes guide-crashes 'the guide for crashes and the reference of exec print what they show' walk_through docs/guides/crashes.md docs/reference/exec.md
step all computes guide-debugging 'the guide for debugging prints what it shows' walk_through docs/guides/debugging.md
step all computes guide-ci 'the guide for CI prints what it shows' walk_through docs/guides/ci.md
step all computes arm64 'the tracer works in an emulated arm64 machine' bash .ci/arm64/emulate.sh
step all computes travel 'a finding replays in another path, as another user and from another installation' bash .ci/travel.sh
step all computes campaign 'a campaign on a queue survives the loss of a worker, the client and Redis' bash .ci/campaign.sh
step all computes simulated 'every shipped plan in simulation' niced simulated_plans
step all computes soak 'every model agrees with its definition on random histories' niced soak

step gate waits start "the README's main job" npm start -- --out "$scratch/start"
step gate waits readme 'the README prints what it shows' readme
step gate waits tutorial 'the tutorial prints what it shows' node .ci/tutorial.mjs docs/guides/tutorial.md
step all waits etcd 'a real server' faultline run etcd --out "$scratch/etcd"
step all waits real 'other real programs' real_programs
step all waits compose 'compose files, directly and with the sandbox in a container' compose
step all waits servers 'the other built-in servers' servers
step all waits old-release 'the oldest supported PostgreSQL' old_release
step all waits track-record 'published bugs are found, and not in the releases that fix them' track_record
step all waits attached 'a running etcd cluster: verdicts, faults, a procedure and SIGKILL' .ci/support/machines.sh bash .ci/attached.sh
step all waits ssh 'etcd on machines over SSH: verdicts, faults and a procedure' .ci/support/machines.sh bash .ci/ssh.sh verdicts
step all waits ssh-orphans 'machines clean up after a lost harness, and runs share them' .ci/support/machines.sh bash .ci/ssh.sh orphans
step all waits ssh-harmless 'no command stores a secret or changes a file on host ssh' \
  .ci/support/machines.sh npm run --silent test:deep -- harness/cli/harmless.test.ts -t 'on host ssh'
step all waits javascript 'the JavaScript guide and reference print what they show' walk_through docs/{guides,reference}/javascript.md
step all waits pages 'every command in the documentation runs' pages
step all waits wine 'Node.js for Windows, under Wine' under_wine
step all waits challenges 'a correct node passes each Maelstrom challenge' bash .ci/challenges.sh
step all waits orphans 'no process outlives the harness' bash .ci/orphans.sh
step all waits full-disk 'a full disk for results' bash .ci/full-disk.sh "$scratch/full"
step all waits correct 'correct systems are valid on processes' correct_plans
step all waits bugs 'seeded bugs are found on processes' seeded_bugs

# The remaining steps read third-party histories and programs, which are kept beside the repository. Steps that need
# only the repository go above this line.
shared=$PWD/../shared
[ -d "$shared/release" ] || skip_reason='needs the folder ../shared'
step gate waits release 'what worked in earlier releases still works' bash "$shared/release/try.sh"
step all computes upgrades 'unusual inputs of earlier releases still work' env SKIP="$SUPERSEDED" bash "$shared/upgrades/try.sh"
step all computes cases 'JavaScript systems and histories with known answers' cases
step all computes requests "web services with and without a race" env SKIP="$SUPERSEDED" bash -c 'bash "$0/try.sh" && bash "$0/try.sh" "$0/twins"' "$shared/reference"
step all waits maelstrom "a correct and a wrong node for each of Maelstrom's workloads" maelstrom
step all computes races 'races between threads are found, and not in the corrected programs' races
step all computes inputs 'histories as people bring them' bash "$shared/inputs/try.sh"
step all waits learners 'correct Maelstrom nodes with unusual habits' bash "$shared/learners/try.sh"
step all waits guards 'mistakes and misbehaving programs get the right verdict' guards
step all computes readers "other tools' histories" bash "$shared/inputs/try.sh" "$shared/readers/inputs"
step all computes research 'register transactions from research data sets' bash "$shared/inputs/try.sh" "$shared/readers/research"
step all computes verdicts 'histories with known verdicts' bash .ci/verdicts.sh "$shared/histories"
step all computes compat 'programs behave in lockstep as on Linux, also after a power loss' bash "$shared/compat/try.sh"
step all waits audit 'gates fail when a campaign found something or tested too little' bash "$shared/audit/try.sh"
step all computes levels 'transactions with known isolation levels' node .ci/levels.mjs "$shared/transactions/corpus"
step all computes users 'compose files, histories and hand-written files as users bring them' with_compose bash "$shared/users/try.sh"
