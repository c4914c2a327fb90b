#!/usr/bin/env bash
# Makes an image from BusyBox and programs of this machine, without a registry.
#
#   .ci/support/make-image.sh NAME PROGRAM...
set -eu -o pipefail
name=$1
shift
root=$(mktemp -d)
trap 'rm -rf "$root"' EXIT
chmod 755 "$root"
mkdir -p "$root"/{bin,etc,run,var,usr/local/bin}
mkdir -m 1777 "$root/tmp"
ln -s /run "$root/var/run"
install "$(command -v busybox)" "$root/bin/busybox"
for applet in $(busybox --list | grep -vx busybox); do ln -s busybox "$root/bin/$applet"; done
for program in "$@"; do
  file=$(command -v "$program")
  install "$file" "$root/usr/local/bin/"
  { ldd "$file" || true; } 2>/dev/null | { grep -o '/[^ ]*' || true; } | xargs -r cp -L --parents -t "$root"
done
printf '%s\n' root:x:0:0::/root:/bin/sh app:x:999:999::/home/app:/bin/sh >"$root/etc/passwd"
printf '%s\n' root:x:0: app:x:999: staff:x:50:app >"$root/etc/group"
tar -C "$root" -c . | docker import --change 'ENV PATH=/usr/local/bin:/bin' - "$name" >/dev/null
