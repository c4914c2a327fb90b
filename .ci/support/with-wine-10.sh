#!/usr/bin/env bash
# Runs a command with the Wine of Debian 13, because Node.js 26 does not start under that of Debian 12.
# The packages are only unpacked, and cover /usr in a mount namespace of the command's own.
set -eu
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
(
  cd "$scratch" && mkdir -p lists/partial
  # shellcheck disable=SC2016
  mirror=$(apt-get indextargets --no-release-info --format '$(REPO_URI)' | grep '/debian/$' | sed -n 1p)
  echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror trixie main" >sources.list
  options=(-qq -o "Dir::Etc::SourceList=$PWD/sources.list" -o Dir::Etc::SourceParts=- -o "Dir::State::Lists=$PWD/lists" -o "Dir::Cache=$PWD" -o APT::Sandbox::User=root)
  apt-get "${options[@]}" update
  apt-get "${options[@]}" download {wine64,libwine,libz-mingw-w64,libunwind8,libc6}/trixie
  for file in *.deb; do dpkg-deb -x "$file" .; done
)
# shellcheck disable=SC2016
unshare --mount sh -c 'mount -t overlay overlay -o "lowerdir=$0/usr:/usr" /usr && exec "$@"' "$scratch" "$@"
