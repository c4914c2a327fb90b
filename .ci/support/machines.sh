#!/usr/bin/env bash
# Runs a command next to three machines, m1 to m3 at 10.44.0.1 to 10.44.0.3. Each is an sshd with its own network,
# processes and /var/tmp. They reach nothing outside, and end with the command. Needs root and openssh-server.
#
#   .ci/support/machines.sh COMMAND...
#
# The command gets:
#   MACHINES_SSH_CONFIG  a file for `ssh -F`
#   MACHINES             a folder with each machine's /var/tmp (m1, …), and `project`, which the machines cannot see
set -eu
if [ -z "${MACHINES:-}" ]; then
  MACHINES=$(mktemp -d)
  trap 'rm -rf "$MACHINES"' EXIT
  MACHINES=$MACHINES unshare --net --mount --pid --fork --kill-child --mount-proc bash "$0" "$@"
  exit
fi
export MACHINES_SSH_CONFIG=$MACHINES/config
chmod 755 "$MACHINES"
mount -t tmpfs -o mode=755 machines /run
mkdir /run/sshd "$MACHINES"/{project,home}
for key in server client; do ssh-keygen -q -t ed25519 -N '' -f "$MACHINES/$key"; done
echo "10.44.0.* $(cat "$MACHINES/server.pub")" >"$MACHINES/known-hosts"
cat >"$MACHINES/sshd-config" <<END
HostKey $MACHINES/server
AuthorizedKeysFile $MACHINES/client.pub
AuthenticationMethods publickey
StrictModes no
PermitUserRC no
PidFile none
SetEnv HOME=$MACHINES/home
END
cat >"$MACHINES_SSH_CONFIG" <<END
$(for n in 1 2 3; do printf 'Host m%s\n  HostName 10.44.0.%s\n' $n $n; done)
Host *
  IdentityFile $MACHINES/client
  IdentityAgent none
  UserKnownHostsFile $MACHINES/known-hosts
  KexAlgorithms curve25519-sha256
END

ip -batch - <<END
link set lo up
link add switch up type bridge
link add uplink up type veth peer name uplink-port
link set uplink-port master switch up
address add 10.44.0.254/24 dev uplink
END
for n in 1 2 3; do
  mkdir -m 1777 "$MACHINES/m$n"
  ip netns add m$n
  ip link add port$n up master switch type veth peer name eth0 netns m$n
  printf '%s\n' 'link set lo up' 'link set eth0 up' "address add 10.44.0.$n/24 dev eth0" | ip -n m$n -batch -
  ip netns exec m$n unshare --pid --fork --kill-child --mount-proc sh -ec '
    mount --bind "$0/$1" /var/tmp
    mount -t tmpfs hidden "$0/project"
    exec /usr/sbin/sshd -D -f "$0/sshd-config" -E "$0/$1.log"' "$MACHINES" m$n &
done
for n in 1 2 3; do
  timeout 60 sh -c 'until grep -qs "Server listening" "$0"; do sleep 0.05; done' "$MACHINES/m$n.log"
done
"$@"
