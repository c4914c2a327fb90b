#!/usr/bin/env bash
# Runs a command beside a private Docker engine, as root. The engine has its own socket, network, mounts and processes:
# it reaches no registry and no other engine, and it ends with the command.
#
#   .ci/support/with-engine.sh FOLDER COMMAND...
set -eu
if [ "$$" != 1 ]; then
  exec unshare --net --mount --pid --cgroup --fork --kill-child --mount-proc bash "$0" "$@"
fi
mkdir -p "$1"
folder=$(realpath "$1")
shift
ip link set lo up
mount -t tmpfs engine /run

# Mount the control groups again, so that their root is the group of this process.
hierarchies=$(awk '$2 ~ "^/sys/fs/cgroup" && $3 ~ /^cgroup2?$/ { print $3, $4, $2 }' /proc/mounts)
mount -t tmpfs engine /sys/fs/cgroup
while read -r type options path; do
  mkdir -p "$path"
  mount -t "$type" -o "$options" "$type" "$path"
done <<<"$hierarchies"
mount --make-rshared /

export DOCKER_HOST=unix:///run/engine.sock DOCKER_CONFIG=$folder/client
group=faultline-ci-$RANDOM$RANDOM
echo '{}' >"$folder/daemon.json"
dockerd --config-file "$folder/daemon.json" --host "$DOCKER_HOST" --data-root "$folder/data" --cgroup-parent "/$group" \
  --bridge none --iptables=false --shutdown-timeout 1 >"$folder/log" 2>&1 &
engine=$!
finish() {
  kill "$engine" 2>/dev/null && wait "$engine" || true
  find /sys/fs/cgroup -depth -type d -path "*/$group*" -exec rmdir {} + 2>/dev/null || true
}
trap finish EXIT
until docker version >/dev/null 2>&1; do
  kill -0 "$engine" 2>/dev/null && [ $SECONDS -lt 120 ] || { tail "$folder/log" && exit 1; }
  sleep 0.1
done
"$@"
