/** The program that takes the place of `ssh` and other tools in a script. `call.ts` is the other end of its socket. */

/** As a script sees it. */
export const STAND_IN_FOLDER = '/.faultline';
export const SOCKET_FILE = `${STAND_IN_FOLDER}/socket`;

/** A script may call these by their paths, or set a `PATH` of its own. */
export const REPLACED_TOOLS = ['ssh', 'sudo', 'su', 'systemctl'];
/** The nodes share their process ids, so these must look at one node only. */
export const PROCESS_TOOLS = ['pgrep', 'pkill', 'killall', 'pidof'];

/** It loads no module, because it starts once for each step. */
export const STAND_IN_PROGRAM = String.raw`#!/usr/bin/perl
my $tool = $0 =~ s{.*/}{}r;
my $socket;

sub run { exec { $_[0] } @_; print STDERR "$_[0]: ", $! == 2 ? 'command not found' : $!, "\n"; exit($! == 2 ? 127 : 126) }
sub put { my ($handle, $bytes) = @_; substr($bytes, 0, syswrite($handle, $bytes) // exit 255, '') while length $bytes }
sub take { my $bytes = ''; sysread($socket, $bytes, $_[0] - length $bytes, length $bytes) or exit 255 while length $bytes < $_[0]; $bytes }
sub send_frame { put($socket, pack('a N/a*', @_)) }
sub next_frame { my ($type, $length) = unpack('a N', take(5)); ($type, take($length)) }
sub call {
  socket($socket, 1, 1, 0) && connect($socket, pack('S Z*', 1, '${SOCKET_FILE}')) or die "$tool: cannot reach Faultline: $!\n";
  my $hosts = join(' ', map { $ENV{$_} } sort grep { /HOST$|ADDR|UR[LI]$|ENDPOINT/ } keys %ENV);
  send_frame('r', join("\0", $ENV{FAULTLINE_SCRIPT}, $ENV{FAULTLINE_LINE}, $hosts, @_));
}

if ($tool eq 'sudo') {
  my $has_shell;
  while ($ARGV[0] =~ /^-/) {
    my $option = shift;
    last if $option eq '--';
    exit 0 if $option =~ /^-n?[vkK]$/ && !@ARGV;
    $has_shell ||= $option =~ /^-[a-tv-zA-Z]*[is]|^--(login|shell)$/;
    shift if $option =~ /^-[AbEHiknPSs]*[CDghpRrTtUu]$|^--(user|group)$/;
  }
  run(@ARGV ? ('env', @ARGV) : $has_shell ? 'bash' : 'false');
}
if ($tool eq 'su') {
  while (defined(my $word = shift)) {
    run('bash', '-c', $1 // shift) if $word =~ /^(?:-[lmp]*c|--command(?:=(.*))?)$/s;
  }
  run('bash');
}
if ($tool =~ /^(${PROCESS_TOOLS.join('|')})$/) {
  call('processes');
  my %is_own = map { $_ => 1 } split(' ', (next_frame())[1]);
  my ($signal, $kills, @args) = ('TERM', scalar($tool =~ /kill/));
  while (defined(my $word = shift)) {
    if ($kills && $word =~ /^-(?:SIG)?(\d+|[A-Z]{3,}\d?)$|^--signal=(?:SIG)?(.+)/) { $signal = $1 // $2 }
    elsif ($kills && $word =~ ($tool eq 'pkill' ? qr/^--signal$/ : qr/^(-s|--signal)$/)) { $signal = shift =~ s/^SIG//r }
    elsif ($tool =~ /^p(grep|kill)/ || $word !~ /^-/) { push(@args, $word) }
  }
  @args = ('-x', join('|', map { substr(s{.*/}{}r, 0, 15) } @args)) if $tool =~ /killall|pidof/;
  my $counts = grep { $_ eq '-c' } @args;
  open(my $found, '-|', '/usr/bin/pgrep', grep { $_ ne '-c' } @args) or die "$tool: cannot run pgrep: $!\n";
  my @lines = grep { $is_own{$_ + 0} } <$found>;
  if ($kills) { kill($signal, map { $_ + 0 } @lines) }
  else { print $counts ? @lines . "\n" : $tool eq 'pidof' ? join(' ', map { $_ + 0 } @lines) . "\n" : @lines }
  exit(@lines ? 0 : 1);
}

call($tool, @ARGV);
my $sends_input;
for (;;) {
  my $ready = '';
  vec($ready, $_, 1) = 1 for fileno($socket), $sends_input ? 0 : ();
  next if select($ready, undef, undef, undef) < 1;
  if (!vec($ready, fileno($socket), 1)) {
    $sends_input = sysread(STDIN, my $bytes, 65536);
    send_frame('i', $bytes // '');
    next;
  }
  my ($type, $bytes) = next_frame();
  if ($type eq 'o') { put(STDOUT, $bytes) }
  elsif ($type eq 'e') { put(STDERR, $bytes) }
  elsif ($type eq 'i') { $sends_input = 1 }
  elsif ($type eq 'x') { exit $bytes }
  elsif ($type eq 'p') { run(@ARGV) }
  elsif ($type eq 'g') {
    my $child = fork() or run(@ARGV);
    $SIG{$_} = sub { kill($_[0], $child) } for qw(HUP INT TERM);
    waitpid($child, 0);
    send_frame('x', $? & 127 ? 128 + ($? & 127) : $? >> 8);
  }
}
`;
