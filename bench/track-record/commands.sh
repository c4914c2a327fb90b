#!/usr/bin/env bash
# Surveys commands that save files. For each, it prints the findings of `exec --faults`, and then what strace sees
# without Faultline: the calls on the command's files, and the files that remain if every write to them fails.
#
#   micromamba create -y -p PREFIX -c conda-forge lz4-c gawk brotli openssh patchelf xz git patch ruff uv go-yq sd taplo go-shfmt pigz
#   PATH=PREFIX/bin:$PATH bash bench/track-record/commands.sh [PROGRAM...]
set -u
main=$PWD/dist/harness/cli/main.js
chosen=" $* "
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
export HOME=$scratch/home NO_COLOR=1
mkdir "$HOME"

prepare() {
  rm -rf "$scratch/project"
  mkdir "$scratch/project"
  cd "$scratch/project" && sh -ec "$1"
}

sizes() { find . -type f -printf '%P (%s bytes) '; }

# survey SETUP COMMAND...
survey() {
  local setup=$1 first
  shift
  [[ $chosen == '  ' || $chosen == *" $1 "* ]] || return 0
  echo "== $*"
  prepare "$setup"
  echo "before: $(sizes)"
  node "$main" exec --jobs 1 --out "$scratch/results" --faults crash,power-loss,disk -- "$@" </dev/null 2>&1 |
    grep -E "^(✗|PASSED|FAILED|UNKNOWN)|^ +(possible on|missing step|signature|')"
  strace -f -y -s 0 -o "$scratch/calls" -e trace=%file,write,pwrite64,ftruncate,fsync,fdatasync "$@" </dev/null >/dev/null 2>&1
  grep -E 'O_TRUNC|O_CREAT|unlink|rename|truncate|sync|write(64)?\([0-9]+</' "$scratch/calls" | grep -vE '/dev/null|ENOENT' |
    sed -E "s/^[0-9]+ +//; s|$PWD/?||g; s/AT_FDCWD<>, //g; s/(write(64)?\([^,]*).*/\1)/" | uniq | head -20
  # strace counts the calls of each thread. Failing all from the first write to a file on also silences the messages.
  first=$(awk -v folder="<$PWD/" '$2 ~ /^write\(/ { count[$1]++; if (index($2, folder)) { print count[$1]; exit } }' "$scratch/calls")
  prepare "$setup"
  strace -f -o /dev/null -e trace=write -e "inject=write:error=ENOSPC:when=${first:-1}+" "$@" </dev/null >/dev/null 2>&1
  echo "on a full disk: exit code $?, $(sizes)"
}

survey 'seq 500 >data' lz4 -q --rm data data.lz4
survey 'seq 500 >data' brotli --rm data
survey 'seq 500 >data' xz data
survey 'seq 500 >data' pigz data
survey 'seq 500 >data' gawk -i inplace '{ print $1 + 1 }' data
survey 'seq 500 >data' sd 1 one data
survey 'seq 500 >data; seq 501 | diff -u data - >change || true' patch data change
survey 'ssh-keygen -q -t ed25519 -N "" -f key' ssh-keygen -c -C new -f key
survey 'cp /bin/true program' patchelf --set-rpath /opt/lib program
survey 'printf "[user]\n\tname = old\n" >config' git config --file config user.name new
survey 'echo "x = [ 1,2 ]" >code.py' ruff format --no-cache code.py
survey 'printf "[project]\nname = \"a\"\nversion = \"1.0.0\"\n" >pyproject.toml' uv version --frozen --no-cache --offline 2.0.0
survey 'echo "a: 1" >data.yaml' yq -i '.a = 2' data.yaml
survey 'echo "a=1" >data.toml' taplo fmt data.toml
survey 'echo "echo   a" >script.sh' shfmt -w script.sh
