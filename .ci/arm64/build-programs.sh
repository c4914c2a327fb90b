#!/usr/bin/env bash
# Compiles the programs of checks.mjs for arm64, into FOLDER.
#
#   build-programs.sh FOLDER
set -eu
checkout=$(realpath "$(dirname "$0")/../..")
mkdir -p "$1/calls"
cd "$1"
runtimes=$checkout/tracer/calls/fixtures/runtimes
compile() { aarch64-linux-gnu-gcc -w -pthread -mbranch-protection=standard "$@"; }

for source in "$checkout"/tracer/calls/fixtures/*.c; do
  name=$(basename "$source" .c)
  # That one needs AddressSanitizer, whose check for leaks takes minutes in an emulator.
  [ "$name" = ptrace ] || compile -o "calls/$name" "$source"
done
cp "$checkout"/tracer/{arch/arm64/fixtures/*,client/holds/fixtures/{events.*,server.c}} "$runtimes"/echo.{py,mjs} .
cp "$checkout/harness/diagnose/cause/fixtures/races.c" .
compile -o chance chance.c
compile -o clock clock.c
compile -o restrict "$checkout/platform/sandbox/testing/restrict.c"
compile -g -O2 -mno-outline-atomics -o exclusive exclusive.c
compile -g -O1 -o tickets-c tickets.c
compile -g -O2 -mno-outline-atomics -o tickets-exclusive tickets.c
compile -g -O1 -o races races.c
compile -g -O1 -o save save.c
compile -g -O2 -o server server.c
compile -g -O2 -DFIXED -o server-fixed server.c
aarch64-linux-gnu-g++ -g -O2 -pthread -mbranch-protection=standard -o tickets-cc tickets.cc
aarch64-linux-gnu-g++ -o calls/random-cc "$runtimes/random.cc"
export GOARCH=arm64 CGO_ENABLED=0
go build -o tickets-go tickets.go
go build -o calls/echo-go "$runtimes/echo.go"
# Few installations of Rust on other processors have this target. Without it, the checks of Rust are skipped.
target=aarch64-unknown-linux-gnu
if [ -d "$(rustc --print target-libdir --target $target 2>/dev/null)" ]; then
  rustc -g -O --target $target -C linker=aarch64-linux-gnu-gcc -o tickets-rs tickets.rs
  rustc --edition=2021 --target $target -C linker=aarch64-linux-gnu-gcc -o calls/echo-rs "$runtimes/echo.rs"
fi
