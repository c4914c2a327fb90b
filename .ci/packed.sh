#!/usr/bin/env bash
# Checks the package's contents and metadata. Then installs it from a git URL and from a tarball, as another user who
# cannot see this checkout, and runs new-user.sh with it.
set -eu
cd "$(dirname "$0")/.."
export checkout=$PWD scratch nobody=65534
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
mkdir "$scratch/home"
git clone --quiet --bare "file://$checkout" "$scratch/home/faultline.git"
FAULTLINE_TESTS=deep npx vitest run testing/installed/package.test.ts
tarball=$scratch/home/$(npm pack --ignore-scripts --silent --pack-destination "$scratch/home")
npx publint run --strict "$tarball"
npx attw --profile esm-only --no-definitely-typed "$tarball"
cp .ci/new-user.sh "$scratch/home"
chmod 755 "$scratch"
# Git refuses a repository that belongs to another user.
chown -R $nobody:$nobody "$scratch/home"
# A private mount namespace hides the checkout.
unshare --mount bash -eu -c '
  mount -t tmpfs none "$checkout"
  cd "$scratch/home"
  exec setpriv --reuid=$nobody --regid=$nobody --clear-groups \
    env -i HOME="$scratch/home" PATH="$PATH" NODE_ENV=production bash new-user.sh
'
