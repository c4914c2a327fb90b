/**
 * A root folder that shows the machine's files, and in which no change reaches them. Each folder is an overlay whose changes stay in
 * memory. An overlay also cuts off the sockets and pipes below it. `/proc` and the few devices are read-only, and there is no `/sys`.
 */
import { realpathSync, existsSync } from 'node:fs';
import { isAbsolute, join } from 'node:path';
import { isBelow } from './container/paths.ts';
import { isInSandbox } from './enter.ts';
import { runSetup } from './setup-command.ts';

const MOUNT_NUMBERS: { readonly [arch: string]: number } = { x64: 165, arm64: 40 };
/** These start empty. */
const OWN_FOLDERS = ['/dev', '/proc', '/run', '/sys', '/tmp'];
/** What root needs to work on files and to become a node's user. It cannot mount, leave its root, or set the clock. */
const CAPABILITIES = ['chown', 'dac_override', 'fowner', 'fsetid', 'kill', 'setgid', 'setuid'];

/** Perl makes the dozens of mounts in one process. After the first arguments come orders, each with a path. */
const BUILD_SCRIPT = String.raw`
  my ($mount_call, $folder, $private, @orders) = @ARGV;
  my ($root, $layers, $mount_setattr, $bind, $no_suid_or_devices) = ("$folder/root", 0, 442, 0x1000, 6);
  umask(0);
  open(my $table, '<', '/proc/self/mountinfo') or die "cannot list the mounts: $!\n";
  my %types = map { /^(?:\S+ ){4}(\S+) .* - (\S+)/; my ($path, $type) = ($1, $2); ($path =~ s/\\(\d{3})/chr(oct($1))/ger, $type) } <$table>;

  sub is_below { index("$_[0]/", "$_[1]/") == 0 }
  sub mount { my ($from, $to, $type, $flags, $options) = @_; syscall($mount_call + 0, $from, $to, $type, $flags + 0, $options) == 0 }
  sub make_folder { my $path = ''; mkdir($path .= "/$_", 0755) for grep { length } split('/', $_[0]) }
  sub entries { opendir(my $listing, "$_[0]/") or return; map { "$_[0]/$_" } sort grep { !/^\.\.?$/ } readdir($listing) }

  sub bind_read_only {
    my ($from, $to) = @_;
    # A link would be followed outside the new root.
    return if -l $to && !unlink($to);
    -e $to or open(my $file, '>', $to) or return;
    mount($from, $to, '', $bind | 0x4000, '') or return;
    syscall($mount_setattr, -100, $to, 0x8000, my $attributes = pack('Q4', 1, 0, 0, 0), 32) == 0
      or die "cannot make $from read-only: $!\n";
  }

  sub overlay {
    my ($path) = @_;
    my ($upper, $work) = map { "$folder/$_" . $layers } qw(upper work);
    $layers++;
    my (undef, undef, $mode, undef, $uid, $gid) = stat($path);
    mkdir($_, $mode & 07777 | 0700) for $upper, $work;
    chown($uid, $gid, $upper);
    my $options = "lowerdir=.,upperdir=$upper,workdir=$work";
    chdir($path) or return;
    for ($> == 0 ? (',redirect_dir=on', '') : (), ',userxattr') {
      return 1 if mount('faultline', "$root$path", 'overlay', $no_suid_or_devices, $options . $_);
    }
    return;
  }

  sub show {
    my ($path) = @_;
    return if is_below($path, $private) || $types{$path} eq 'autofs';
    return symlink(readlink($path), "$root$path") if -l $path;
    return bind_read_only($path, "$root$path") if -f _;
    return unless -d _;
    mkdir("$root$path", 0755);
    my @mounts = grep { $_ ne $path && is_below($_, $path) } sort keys %types;
    if (overlay($path)) {
      for my $inner (@mounts) { show($inner) unless grep { $_ ne $inner && is_below($inner, $_) } @mounts }
    } elsif (@mounts) {
      show($_) for entries($path);
    } else {
      # Overlays can be stacked only twice. Any other folder that allows none stays empty.
      my ($holder) = sort { length($b) <=> length($a) } grep { $_ eq '/' || is_below($path, $_) } keys %types;
      bind_read_only($path, "$root$path") if $types{$holder} eq 'overlay';
    }
  }

  make_folder("$root$_") for qw(${OWN_FOLDERS.join(' ')});
  mkdir("$root$_") for qw(/dev/shm /run/lock);
  chmod(01777, map { "$root$_" } qw(/tmp /dev/shm /run/lock));
  show($_) for grep { !-e "$root$_" } entries('');
  bind_read_only($_, "$root$_") for '/proc', map { "/dev/$_" } qw(null zero full random urandom);
  symlink('/proc/self/fd', "$root/dev/fd");
  symlink("fd/$_", "$root/dev/" . qw(stdin stdout stderr)[$_]) for 0 .. 2;
  -e "$root/bin/sh" || -l "$root/bin/sh" or die "this machine allows no overlay mounts\n";

  while (my ($order, $path) = splice(@orders, 0, 2)) {
    make_folder($root . $path =~ s{/[^/]*$}{}r);
    if ($order eq 'show') { show($path) }
    elsif ($order eq 'share') { mkdir("$root$path"); mount($path, "$root$path", '', $bind, '') or die "cannot mount $path: $!\n" }
    else { bind_read_only($order, "$root$path") }
  }`;

export interface CopiedRootOptions {
  /** A new folder below `privateFolder`, which is the sandbox's own folder in memory and stays hidden. */
  readonly folder: string;
  readonly privateFolder: string;
  /** Paths that must be visible even if they lie in `/tmp` or `/run`. */
  readonly needed: readonly string[];
  /** The only folders whose changes are real. */
  readonly shared: readonly string[];
  /** Files to show in place of others, where the copy allows that. */
  readonly replacements: readonly (readonly [source: string, target: string])[];
}

/** Returns the new root. Its mounts end with the sandbox. */
export async function createCopiedRoot(options: CopiedRootOptions): Promise<string> {
  const { folder, privateFolder, needed, shared, replacements } = options;
  const mountNumber = MOUNT_NUMBERS[process.arch];
  if (mountNumber === undefined || !isInSandbox())
    throw new Error('this machine allows no mount and PID namespaces');

  const hidden = needed
    .filter((path) => isAbsolute(path) && existsSync(path))
    .map((path) => realpathSync(path))
    .filter((path) => ['/tmp', '/run', '/dev/shm'].some((own) => isBelow(path, own)));
  const outermost = [...new Set(hidden)].filter(
    (path) => !hidden.some((outer) => outer !== path && isBelow(path, outer)),
  );
  const orders = [
    ...outermost.map((path) => ['show', path]),
    ...shared.map((path) => ['share', path]),
    ...replacements,
  ];
  const args = [String(mountNumber), folder, privateFolder, ...orders.flat()];
  await runSetup(['env', 'PERL_BADLANG=0', 'perl', '-e', BUILD_SCRIPT, '--', ...args]);
  return join(folder, 'root');
}

/** Returns the words to put before a command so that it runs in `root`, without the privileges to leave it. */
export function copiedRootWrapper(root: string, cwd: string): readonly string[] {
  const enter = ['unshare', `--root=${root}`, `--wd=${cwd}`];
  // An ordinary user gains the right to change its root in a new user namespace, and loses it at the next `exec`.
  if (process.getuid!() !== 0) return [...enter, '--map-current-user'];
  const kept = CAPABILITIES.map((name) => `+${name}`).join();
  return [...enter, 'setpriv', '--no-new-privs', '--inh-caps=-all', `--bounding-set=-all,${kept}`];
}
