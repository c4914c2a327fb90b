#!/usr/bin/env bash
# Compiles the programs of checks.mjs for arm64, into FOLDER.
#
#   build-programs.sh FOLDER
set -eu
checkout=$(realpath "$(dirname "$0")/../..")
mkdir -p "$1/calls"
cd "$1"
compile() { aarch64-linux-gnu-gcc -w -pthread -mbranch-protection=standard "$@"; }

for source in "$checkout"/tracer/calls/fixtures/*.c; do
  name=$(basename "$source" .c)
  # That one needs AddressSanitizer, whose check for leaks takes minutes in an emulator.
  [ "$name" = ptrace ] || compile -o "calls/$name" "$source"
done
cp "$checkout"/tracer/{arch/arm64/fixtures/*,client/holds/fixtures/events.*} .
compile -o chance chance.c
compile -g -O2 -mno-outline-atomics -o exclusive exclusive.c
compile -g -O1 -o tickets-c tickets.c
GOARCH=arm64 CGO_ENABLED=0 go build -o tickets-go tickets.go
