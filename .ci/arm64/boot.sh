#!/usr/bin/env bash
# Boots the machine of build-guest.sh in QEMU, without a network. The machine sees FOLDER as /host, runs main.sh there
# as root, and writes its exit code to the file `status`. Changes to other files are discarded.
#
#   boot.sh GUEST FOLDER 4k|16k CPU
#
# The CPU `neoverse-n1` is that of Graviton 2. `max,pauth-impdef=on` adds pointer authentication, BTI and RNDR.
set -eu
guest=$1 folder=$2 pages=$3 cpu=$4
rm -f "$folder/status"
# With -icount, the guest's clock counts instructions, so its timeouts do not depend on this machine's load. With
# norandmaps, QEMU can reuse the code that it has translated for an earlier process.
exec qemu-system-aarch64 -machine virt -cpu "$cpu" -smp 1 -m 3G -accel tcg -icount shift=0 \
  -nodefaults -display none -serial stdio -no-reboot \
  -kernel "$guest/$pages.kernel" -initrd "$guest/$pages.initrd" \
  -append 'console=ttyAMA0 loglevel=3 panic=-1 norandmaps nokaslr mitigations=off init_on_alloc=0 cryptomgr.notests audit=0 lsm=yama' \
  -drive "file=$guest/root.img,format=raw,snapshot=on,if=none,id=root" -device virtio-blk-device,drive=root \
  -fsdev "local,path=$folder,security_model=none,id=host" -device virtio-9p-device,fsdev=host,mount_tag=host
