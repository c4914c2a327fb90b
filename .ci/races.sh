#!/usr/bin/env bash
# Each program in a folder of races must fail under `faultline exec`, repeat exactly, and pass once it is corrected.
# SQLITE names the folder of a libsqlite3 without the WAL-reset bug; the machine's own must have it (3.7.0 to 3.51.2).
#   SEEDS=500 SQLITE=/opt/sqlite/lib .ci/races.sh ../shared/engine/races
set -u
races=$(cd "$1" && pwd) || exit 1
main=$PWD/dist/harness/cli/main.js
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
cd "$scratch" || exit 1
bad=0

# correct FILE SCRIPT: writes fixed-FILE, which the sed script must change.
correct() { sed -zE "$2" "$races/$1" >"fixed-$1" && ! cmp -s "$races/$1" "fixed-$1"; }
build() {
  case $1 in
    *.go) go build -ldflags=-s -o "$(basename "$1" .go)" "$1" ;;
    *) cc -O2 -s -pthread -o "$(basename "$1" .c)" "$@" ;;
  esac
}

# fails SEEDS PROGRAM [OPTION]
fails() {
  local report seed
  report=$(node "$main" exec --seeds "$1" --fail-fast ${3:-} -- "$2")
  [ $? = 1 ] || { echo "$2 did not fail within $1 seeds"; return 1; }
  echo "$2: $report"
  seed=$(sed -nE 's/^to reproduce:.*\/seed-([0-9]+).*/\1/p' <<<"$report")
  node "$main" exec --seed "$seed" -- "$2" | grep 'the same .* steps and the same bytes' ||
    { echo "seed $seed of $2 does not repeat"; return 1; }
}
passes() { printf '%s: ' "$*" && node "$main" exec --seeds "${SEEDS:-100}" -- "$@"; }

correct account.c 's/if \(read_balance\(\) >= 10\) add\(-10\);/pthread_mutex_lock(\&lock); if (balance >= 10) balance -= 10; pthread_mutex_unlock(\&lock);/' &&
  correct publish.c 's/(published = i \+ 1;)(\s+)(slots\[i\] = i \+ 1;)/\3\2\1/' &&
  correct stale-cache.go 's/(value = s.data\[key\]\s+)(s.dataLock.Unlock\(\))/\1defer \2/' || exit 1
for file in account.c publish.c stale-cache.go; do
  build "$races/$file" && build "fixed-$file" || exit 1
  fails 100 "./${file%.*}" || bad=1
  passes "./fixed-${file%.*}" || bad=1
done

if [ -n "${SQLITE:-}" ]; then
  build "$races/sqlite-wal.c" -lsqlite3 || exit 1
  fails 1000 ./sqlite-wal --no-shrink || bad=1
  LD_LIBRARY_PATH=$SQLITE passes ./sqlite-wal || bad=1
fi
exit $bad
