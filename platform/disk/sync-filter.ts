/**
 * Makes `sync(2)` and `syncfs(2)` visible to the disk. The kernel does not pass them to a FUSE file system and reports
 * success, so a power loss would undo data that a correct program had made durable.
 *
 * A wrapper installs a seccomp filter that suspends both calls, forks a listener, and executes the program. The
 * listener turns each call into an `ioctl` on the data folder and returns the disk's answer. Node has no `syscall`, so
 * the wrapper is Perl. If the wrapper cannot work, the program runs unchanged and the disk records that it misses these
 * calls.
 */

/** `ioctl` command that announces that the filter is installed. */
export const IOCTL_FILTERED = 0xfa01;
/** `ioctl` command that syncs all files. */
export const IOCTL_SYNC_ALL = 0xfa02;

/** The audit architecture, and the numbers of `seccomp`, `sync` and `syncfs`. */
const SYSCALL_NUMBERS: { readonly [arch: string]: readonly number[] } = {
  x64: [0xc000003e, 317, 162, 306],
  arm64: [0xc00000b7, 277, 81, 267],
};

/** Structures and constants are those of <linux/seccomp.h> and <linux/filter.h>. */
const WRAPPER_SCRIPT = String.raw`
  delete $ENV{PERL_BADLANG};
  my ($folder, $arch, $seccomp, $sync, $syncfs) = splice(@ARGV, 0, 5);
  my $unfiltered = 0x666c7466; # as the unused second argument, lets the listener's own syncfs through
  my $filter = pack('(SCCL)*',
    0x20, 0, 0, 4,   0x15, 0, 6, $arch,
    0x20, 0, 0, 0,   0x15, 3, 0, $sync,   0x15, 0, 3, $syncfs,
    0x20, 0, 0, 24,  0x15, 1, 0, $unfiltered,
    0x06, 0, 0, 0x7fc00000,  # SECCOMP_RET_USER_NOTIF
    0x06, 0, 0, 0x7fff0000); # SECCOMP_RET_ALLOW
  my $program = pack('S x6 P', 9, $filter);
  my $main = syscall(434, $$ + 0, 0); # pidfd_open
  my $calls = -1;
  if ($main >= 0 && open(DISK, '<', $folder)) {
    # NEW_LISTENER, with WAIT_KILLABLE_RECV where the kernel has it
    for my $flags (8 | 32, 8) { $calls = syscall($seccomp + 0, 1, $flags + 0, $program) if $calls < 0 }
  }
  if ($calls >= 0) {
    ioctl(DISK, ${IOCTL_FILTERED}, 0);
    # Forked twice, so that the program does not find a child that it never started.
    my $child = fork() // die "fork: $!";
    if ($child == 0) { answer_calls() if fork() == 0; exit }
    waitpid($child, 0);
  }
  exec { $ARGV[0] } @ARGV or die "$ARGV[0]: $!";

  sub answer_calls {
    $0 = 'faultline-sync-filter';
    open(CALLS, '+<&=', $calls) or die "seccomp: $!";
    my $device = (stat(DISK))[0];
    while (1) {
      my $ready = '';
      vec($ready, $_, 1) = 1 for $main, $calls;
      next if select($ready, undef, undef, undef) < 0;
      return if vec($ready, $main, 1);
      my $call = "\0" x 80;
      # A signal can withdraw a call before it is received, and sync(2) could not report that.
      if (!ioctl(CALLS, 0xc0502100, $call)) { ioctl(DISK, ${IOCTL_SYNC_ALL}, 0); next }
      my ($id, $pid, $number, $fd) = unpack('Q L x4 l x12 l', $call);
      my $target = $number == $syncfs ? (stat("/proc/$pid/fd/$fd"))[0] : undef;
      my $isElsewhere = defined($target) && $target != $device;
      my $error = 0;
      if (!$isElsewhere) {
        syscall($syncfs + 0, fileno(DISK), $unfiltered); # writes back mapped pages
        $error = $! + 0 if !ioctl(DISK, ${IOCTL_SYNC_ALL}, 0) && $number == $syncfs;
      }
      my $answer = pack('Q q l L', $id, 0, -$error, $isElsewhere ? 1 : 0); # 1: let the kernel continue
      ioctl(CALLS, 0xc0182101, $answer);
    }
  }`;

/** Returns the arguments to put before a command whose disk is mounted at `folder`. */
export function syncFilterCommandPrefix(folder: string, perl: string | undefined): readonly string[] {
  const syscalls = SYSCALL_NUMBERS[process.arch];
  if (syscalls === undefined || perl === undefined) return [];
  return ['env', 'PERL_BADLANG=0', perl, '-e', WRAPPER_SCRIPT, '--', folder, ...syscalls.map(String)];
}
