/**
 * Builds the command that runs a program in a container's files. The wrapper is Perl, because the image may contain no
 * tools, and the image's variables, such as `LD_PRELOAD`, must not affect any program of the machine.
 */
import type { Command } from '../../../systems/program.ts';
import type { Account } from './account.ts';

/** Where a container sees the folder for the output of an Antithesis SDK. */
export const SDK_FOLDER = '/dev/assertions';

/** The numbers of `unshare`, `sethostname` and `prctl`. */
const SYSCALL_NUMBERS: { readonly [arch: string]: readonly number[] } = {
  x64: [272, 170, 157],
  arm64: [97, 161, 167],
};

/**
 * Docker's default capabilities, by number, except MKNOD: no control group keeps a container from opening a new device
 * file.
 */
const DEFAULT_CAPABILITIES = [0, 1, 3, 4, 5, 6, 7, 8, 10, 13, 18, 29, 31];

/** Variables are passed as `FAULTLINE_ENV_0=name=value`, because shells drop names such as `discovery.type`. */
const WRAPPER_SCRIPT = String.raw`
  my ($unshare, $sethostname, $prctl, $root, $cwd, $hostname, $uid, $gid, $groups) = splice(@ARGV, 0, 9);
  my %outer = %ENV;
  %ENV = ();
  for (my $n = 0; defined(my $entry = $outer{"FAULTLINE_ENV_$n"}); $n++) {
    my ($name, $value) = split(/=/, $entry, 2);
    $ENV{$name} = $value;
  }
  for (grep { defined $outer{$_} } qw(FAULTLINE_PROCESS OPENSSL_ia32cap)) { $ENV{$_} = $outer{$_} }
  $ENV{ANTITHESIS_SDK_LOCAL_OUTPUT} = "${SDK_FOLDER}$1" if $outer{ANTITHESIS_SDK_LOCAL_OUTPUT} =~ m{(/[^/]+)$};
  syscall($unshare + 0, 0x04000000) == 0 or die "cannot create a UTS namespace: $!\n";
  syscall($sethostname + 0, $hostname, length($hostname)) == 0 or die "cannot set the host name: $!\n";
  chroot($root) && chdir($cwd) or die "cannot enter $cwd: $!\n";
  my %kept = map { $_ => 1 } (${DEFAULT_CAPABILITIES.join(',')});
  for my $capability (0 .. 63) { syscall($prctl + 0, 24, $capability + 0, 0, 0, 0) unless $kept{$capability} }
  umask(022);
  $) = "$gid $gid $groups";
  $( = $gid;
  ($<, $>) = ($uid, $uid);
  $< == $uid && $> == $uid && $) + 0 == $gid or die "cannot become user $uid:$gid: $!\n";
  exec { $ARGV[0] } @ARGV;
  print STDERR "cannot run $ARGV[0] in the image: $!\n";
  exit 127;`;

export interface EnterOptions {
  readonly root: string;
  readonly workingDir: string;
  readonly hostname: string;
  readonly account: Account;
}

/** The program receives only the variables in `env`. */
export function enterContainerCommand(
  { root, workingDir, hostname, account: { uid, gid, groups } }: EnterOptions,
  { argv, env = {} }: Command,
): Required<Pick<Command, 'argv' | 'env'>> {
  const syscalls = SYSCALL_NUMBERS[process.arch];
  if (syscalls === undefined) throw new Error(`images are not supported on ${process.arch}`);
  const settings = [...syscalls, root, workingDir, hostname, uid, gid, groups.join(' ')].map(String);
  const variables = Object.entries(env).map(([name, value], n) => [`FAULTLINE_ENV_${n}`, `${name}=${value}`]);
  return {
    argv: ['perl', '-e', WRAPPER_SCRIPT, '--', ...settings, ...argv],
    env: { PERL_BADLANG: '0', ...Object.fromEntries(variables) },
  };
}
