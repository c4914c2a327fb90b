#!/usr/bin/env bash
# Builds an arm64 machine for boot.sh from the packages of Debian 13, conda-forge's Node.js and the arm64 binary of Koffi.
#
#   [PAGES=4k|16k] [ARM64_NODE=PREFIX] build-guest.sh FOLDER [DEBIAN PACKAGE...]
#
# PREFIX is an installation of Node.js for arm64 to use instead, such as an unpacked official archive.
# apt keeps all its state in FOLDER, and the packages are only unpacked, so this machine's settings stay as they are.
set -euo pipefail
checkout=$(realpath "$(dirname "$0")/../..")
node=$(realpath -m "${ARM64_NODE:-$1/node}")
mkdir -p "$1"
cd "$1"
shift

# Node.js needs the two libraries. binutils has addr2line, which names the source lines of C, C++ and Rust.
PACKAGES=(libstdc++6 libatomic1 busybox-static dash coreutils util-linux mount binutils "$@")
declare -A KERNELS=([4k]=linux-image-arm64 [16k]=linux-image-arm64-16k)
# In the order of loading. A kernel may have some of them built in.
MODULES=(virtio_mmio virtio_blk crc16 crc32c_generic mbcache jbd2 ext4 netfs 9pnet 9pnet_virtio 9p)
KOFFI=@koromix/koffi-linux-arm64

configure_apt() {
  local mirror
  mirror=$(apt-get indextargets --no-release-info --format '$(REPO_URI)' | grep -E '/debian/?$' | sed -n 1p)
  mkdir -p apt/{lists,archives}/partial apt/no-sources
  touch apt/status
  echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror trixie main" >apt/sources.list
  cat >apt/config <<END
APT { Architecture "arm64"; Architectures { "arm64"; }; Install-Recommends "false"; Sandbox::User "$(id -un)"; };
Acquire { Languages "none"; Retries "3"; };
Dir::Cache "$PWD/apt";
Dir::State { Lists "$PWD/apt/lists"; status "$PWD/apt/status"; extended_states "$PWD/apt/states"; };
Dir::Etc { SourceList "$PWD/apt/sources.list"; SourceParts "$PWD/apt/no-sources"; };
END
  export APT_CONFIG=$PWD/apt/config
  apt-get -qq update
}

build_root() {
  local archive version
  apt-get -qq install --download-only "${PACKAGES[@]}"
  rm -rf root root.img
  mkdir -p root/{usr/{bin,sbin,lib},dev,proc,sys,run,root,host,opt,node_modules/$KOFFI}
  ln -s usr/bin usr/sbin usr/lib root
  for archive in apt/archives/*.deb; do
    dpkg-deb --fsys-tarfile "$archive" | tar -xC root --keep-directory-symlink --exclude=./usr/share/{doc,locale,man}
  done
  cp -a "$node" root/opt/node
  ln -s /opt/node/bin/node root/usr/bin
  install -dm 1777 root/tmp root/var/tmp
  printf '%s\n' root:x:0:0::/root:/bin/sh nobody:x:65534:65534::/nonexistent:/bin/sh >root/etc/passwd
  printf '%s\n' root:x:0: nogroup:x:65534: >root/etc/group
  echo '127.0.0.1 localhost' >root/etc/hosts
  version=$(cd "$checkout" && node -p "require('./package.json').optionalDependencies['$KOFFI']")
  archive=$(npm pack --silent "$KOFFI@$version")
  tar -xzf "$archive" -C "root/node_modules/$KOFFI" --strip-components 1
  mke2fs -q -t ext4 -b 4096 -O ^has_journal,^metadata_csum -d root root.img 4G >/dev/null
}

# Writes PAGES.kernel, and PAGES.initrd, which mounts the file systems and runs /host/main.sh.
build_kernel() {
  local pages=$1 package module
  package=$(apt-cache depends "${KERNELS[$pages]}" | sed -n 's/^ *Depends: \(linux-image-.*\)/\1/p')
  rm -rf kernel initrd
  mkdir -p kernel initrd/{dev,root}
  (cd kernel && apt-get -qq download "$package" && dpkg-deb -x ./*.deb .)
  cp -L kernel/boot/vmlinuz-* "$pages.kernel"
  for module in "${MODULES[@]}"; do
    find kernel -name "$module.ko*" -exec xz -dcf {} + >"initrd/$module.ko"
  done
  cp root/usr/bin/busybox initrd
  install /dev/stdin initrd/init <<END
#!/busybox sh
for module in ${MODULES[*]}; do [ ! -s /\$module.ko ] || /busybox insmod /\$module.ko; done
mount() { /busybox mkdir -p "\$3" && /busybox mount -t "\$@"; }
mount devtmpfs dev /dev
mount ext4 /dev/vda /root -o noatime
mount devtmpfs dev /root/dev
mount devpts pts /root/dev/pts
mount tmpfs shm /root/dev/shm
mount proc proc /root/proc
mount sysfs sys /root/sys
mount 9p host /root/host -o trans=virtio,msize=512000
/busybox ln -s /proc/self/fd /dev/fd
/busybox ip link set lo up
export PATH=/usr/bin:/usr/sbin HOME=/root LANG=C.UTF-8
exec /busybox switch_root /root /bin/sh -c \\
  'busybox --install -s /usr/bin; sh /host/main.sh; echo \$? >/host/status; busybox poweroff -nf'
END
  (cd initrd && find . | cpio --quiet -oH newc) >"$pages.initrd"
  rm -r kernel initrd
}

[ -n "${ARM64_NODE:-}" ] || [ -f "$node/bin/node" ] ||
  micromamba create -q -y -p "$node" --override-channels -c conda-forge --platform linux-aarch64 'nodejs>=26.10' ||
  { echo 'cannot install Node.js 26 for arm64; name an installation in ARM64_NODE' && exit 77; }
configure_apt
build_root
for pages in ${PAGES:-${!KERNELS[*]}}; do build_kernel "$pages"; done
