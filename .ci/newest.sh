#!/usr/bin/env bash
# Notices a release that breaks Faultline. Installs the newest Node.js, Python and Go into FOLDER. Runs the quick tests of
# the code that depends on the runtime, and then a race, a hang and a crash in each of the three.
set -euo pipefail
folder=${1:?usage: newest.sh FOLDER}
mkdir -p "$folder"/{tmp,apt/lists/partial}

# Separately, because a shared library could hold one of them back.
for package in nodejs python; do
  version=$(micromamba search --json --override-channels -c conda-forge "$package" |
    grep -oP '"version": "\K[\d.]+(?=")' | sort -V | tail -1)
  micromamba create -q -y -p "$folder/$package" --override-channels -c conda-forge "$package=$version" ||
    { echo "cannot install $package $version" && exit 1; }
done

# Debian's backports get a release of Go before conda-forge does. Its programs are static, so they run on any Debian.
install_go() {
  local mirror name
  # shellcheck disable=SC2016
  mirror=$(apt-get indextargets --no-release-info --format '$(REPO_URI)' | grep '/debian/$' | sed -n 1p)
  echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror stable-backports main" >sources.list
  local options=(-qq -o "Dir::Etc::SourceList=$PWD/sources.list" -o Dir::Etc::SourceParts=- -o "Dir::State::Lists=$PWD/lists" -o "Dir::Cache=$PWD" -o APT::Sandbox::User=root)
  apt-get "${options[@]}" update &&
    name=$(apt-cache "${options[@]}" pkgnames golang-1. | grep -oP '^golang-1\.\d+(?=-go$)' | sort -V | tail -1) &&
    apt-get "${options[@]}" download "$name-go" "$name-src" &&
    for file in *.deb; do dpkg-deb -x "$file" .; done &&
    ln -s "$PWD"/usr/lib/go-1.* "$folder/go"
}
(cd "$folder/apt" && install_go) || echo 'the backports have no Go, so the installed one is tested'

export PATH=$folder/nodejs/bin:$folder/go/bin:$folder/python/bin:$PATH
unset GOROOT
echo "Node.js $(node -v), $(python3 -V), $(go version)"

# As on a Mac, the temporary folder is behind a link, and `localhost` has two addresses.
ln -s tmp "$folder/link"
printf '::1 localhost\n' | cat - /etc/hosts >"$folder/hosts"
status=0
# shellcheck disable=SC2016
TMPDIR=$folder/link unshare --mount sh -c 'mount --bind "$0" /etc/hosts && npx vitest run platform/ tracer/ harness/hosts/ harness/assert/ systems/define/' "$folder/hosts" || status=1
FAULTLINE_TESTS=deep npx vitest run exec/runtimes.test exec/stalls.test go-table.test sockets/differential.test node-sockets.test \
  sim/adapters/adapters.test sim/programs/like-node.test || status=1
exit "$status"
