#!/usr/bin/env bash
# Runs the checks of checks.mjs whose names match PATTERN in an emulated arm64 machine. The checkout must be built.
#
#   [GUEST=FOLDER] [PACKAGES='NAME...'] [PAGES=4k|16k] [CPU=MODEL] [RESTRICT='docker user'] emulate.sh [PATTERN]
#
# The default pattern selects what fits into five minutes. A machine in GUEST is reused; a new one also gets Debian's PACKAGES.
# The checks run as root, or with the limits that RESTRICT names for platform/sandbox/testing/restrict.c.
set -eu
cd "$(dirname "$0")/../.."
pattern=${1:-'^(calls: (attributes|locks|poll|signals) |chance|holds: (exclusive|tickets-c |tickets-go|code)|stacks|coverage|order)'}
pages=${PAGES:-16k}
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
guest=${GUEST:-$scratch/guest}
# Only to end a machine that hangs. A busy host needs several times the usual time.
limit=20m
[ $# -eq 0 ] || limit=3h

read -ra packages <<<"${PACKAGES:-}"
[ -f "$guest/$pages.initrd" ] || PAGES=$pages bash .ci/arm64/build-guest.sh "$guest" "${packages[@]}"
bash .ci/arm64/build-programs.sh "$scratch/programs"
mkdir "$scratch/host"
tar -cf "$scratch/host/work.tar" --exclude={'*.map','*.d.ts','*.test.js'} package.json plans .ci/arm64 node_modules/{piscina,zod} \
  dist/{bundled,tracer,platform,nemesis,history,harness/cli/main.js,harness/hosts/programs/nodes/clock,harness/views/html} -C "$scratch" programs
prefix=${RESTRICT:+unshare --net --mount --pid --fork --mount-proc --ipc ./restrict $RESTRICT env HOME=/var/tmp}
cat >"$scratch/host/main.sh" <<END
# Unpacking a package does not register its alternatives.
for java in /usr/lib/jvm/*/bin/java; do ln -sf "\$java" /usr/bin; done
mkdir /work && tar -xf /host/work.tar -C /work && cd /work/programs &&
  NO_COLOR=1 $prefix node ../.ci/arm64/checks.mjs ${pattern@Q} </dev/null
END
timeout --foreground $limit bash .ci/arm64/boot.sh "$guest" "$scratch/host" "$pages" "${CPU:-max,pauth-impdef=on,sve=off,sme=off}" </dev/null
exit "$(cat "$scratch/host/status" || echo 1)"
