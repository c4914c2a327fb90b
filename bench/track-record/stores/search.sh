#!/usr/bin/env bash
# Searches embedded stores in their safe settings, which must give no finding. With UNSAFE=1, each must give one.
#
#   apt install libsqlite3-dev liblmdb-dev librocksdb-dev golang-github-coreos-bbolt-dev
#   bash bench/track-record/stores/search.sh sqlite-journal|sqlite-wal|lmdb|bbolt|rocksdb [OPTION OF exec...]
set -eu
main=$PWD/dist/harness/cli/main.js
sources=$(realpath "$(dirname "$0")")
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
cd "$scratch"

build() { cc -O1 -g -o orders "$sources/orders.c" "$@"; }
settings=(${UNSAFE:+UNSAFE=1})
case $1 in
  sqlite-journal) build -DSQLITE -lsqlite3 && settings+=('PRAGMAS=pragma synchronous=EXTRA') ;;
  sqlite-wal) build -DSQLITE -lsqlite3 && settings+=('PRAGMAS=pragma journal_mode=WAL; pragma synchronous=FULL') ;;
  lmdb) build -DLMDB -llmdb ;;
  rocksdb) build -DROCKSDB -lrocksdb ;;
  bbolt) GO111MODULE=off GOPATH=/usr/share/gocode go build -o orders "$sources/orders.go" ;;
  *) echo "no store is named $1" && exit 2 ;;
esac
shift
env "${settings[@]}" ./orders add >/dev/null
time node "$main" exec --faults crash,power-loss,disk --check "env ${settings[*]@Q} ./orders verify" "$@" -- env "${settings[@]}" ./orders add
