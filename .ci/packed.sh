#!/usr/bin/env bash
# Installs the package from an archive or from a Git URL, as another user who cannot see this checkout, and runs new-user.sh with it.
#
#   .ci/packed.sh archive|git
set -eu
cd "$(dirname "$0")/.."
export source=${1:?usage: packed.sh archive|git} checkout=$PWD scratch nobody=65534
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
mkdir "$scratch/home"
if [ "$source" = git ]; then
  git clone --quiet --bare "file://$checkout" "$scratch/home/faultline.git"
else
  tarball=$scratch/home/$(npm pack --ignore-scripts --silent --pack-destination "$scratch/home")
  npx publint run --strict "$tarball"
  npx attw --no-definitely-typed --entrypoints . porcupine -- "$tarball"
  npx attw --profile esm-only --no-definitely-typed --entrypoints vitest -- "$tarball"
fi
cp .ci/support/new-user.sh "$scratch/home"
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
