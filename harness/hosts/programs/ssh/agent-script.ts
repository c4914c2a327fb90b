/**
 * The shell script that Faultline runs on each machine. It needs only a POSIX shell and common Linux tools.
 *
 * Every process of a run carries a tag in its limit on file locks, which Linux reports in `/proc` but does not enforce.
 * Unlike a process group or an environment variable, a limit survives `setsid`, a change of user and a new process
 * title. The tag is the run's ID followed by three digits.
 */

/** After this many seconds without a heartbeat, a machine ends the run. Cuts expire after the same time. */
export const LEASE_SECONDS = 7;
export const BASE_FOLDER = '/var/tmp';
/** Identifies Faultline's queueing discipline on a network device. */
export const QDISC_HANDLE = 'fa17:';
/** The last digits of the tag of everything but the node's own processes, whose tags are lower. */
export const HELPER_TAG = '999';

/** Returns the command that tags the current shell. Shells disagree on the option's letter. */
export function tagShellCommand(tag: string): string {
  return `{ ulimit -x ${tag} || ulimit -w ${tag}; } 2>/dev/null`;
}

const SHELL_FUNCTIONS = String.raw`
# members TAG_PATTERN: prints the tagged processes and their descendants.
members() {
  { grep -sH "^Max file locks  *$1 " /proc/[0-9]*/limits; grep -sH '' /proc/[0-9]*/stat; } | awk -F/ '
    $4 ~ /^limits:/ { member[$3] = 1; next }
    { pid = $3; sub(/.*\) . /, ""); parent[pid] = $0 + 0 }
    END {
      do {
        found = 0
        for (pid in parent) if (!(pid in member) && (parent[pid] in member)) found = member[pid] = 1
      } while (found)
      for (pid in member) print pid
    }'
}

# signal SIGNAL TAG_PATTERN STATES: repeats the signal until no thread is in one of the states.
signal() {
  tries=0
  while pids=$(members "$2")
    grep -qsE "\) [$3] [0-9]" /dev/null $(for pid in $pids; do echo /proc/$pid/task/*/stat; done)
  do
    [ $((tries += 1)) -le 200 ] || { echo "SIG$1 had no effect on process" $pids >&2; return 1; }
    kill -s "$1" $pids 2>/dev/null
    [ $tries -le 2 ] || sleep 0.05
  done
  return 0
}

# clean RUN: removes the processes, rules and files of a run.
clean() {
  signal KILL "$1[0-9][0-9][0-9]" '^ZX'
  [ ! -e "$base-$1/rules" ] || $root nft delete table ip "faultline_$1"
  for device in $(cat "$base-$1/devices"); do $root tc qdisc del dev "$device" root handle ${QDISC_HANDLE}; done
  rm -rf "$base-$1" || { chmod -R u+rwx "$base-$1" && rm -rf "$base-$1"; }
} </dev/null >/dev/null 2>&1

# Prints the ID and ports of each other live run on this machine, and cleans up after this user's dead runs.
neighbours() {
  for claim in "$base"-[0-9]*/claim; do
    [ "$claim" != "$folder/claim" ] && [ -f "$claim" ] && read -r its_network other ports <"$claim" || continue
    [ "$its_network" = "$network" ] && [ "$claim" = "$base-$other/claim" ] || continue
    case $other in *[!0-9]*) continue ;; esac
    if ! flock -ns 8 8<"$claim"; then echo "$other $ports"; elif [ -O "$claim" ]; then clean "$other"; fi
  done 2>/dev/null
  return 0
}

# Ends the run when the heartbeats stop. Without a network, sshd would keep the run's sessions for many minutes.
watchdog() {
  trap 'silence=0' USR1
  silence=0
  while [ $((silence += 1)) -le ${LEASE_SECONDS * 2} ]; do sleep 0.5 9>&-; done
  # The shell may be gone, and another process may have its ID.
  shell= sessions=
  [ "$(readlink "/proc/$$/fd/9")" != "$folder/claim" ] || shell=$$
  for pid in $shell $(members "$run${HELPER_TAG}"); do
    parent=$(awk '$1 == "PPid:" { print $2 }' "/proc/$pid/status")
    if grep -qs '^sshd.*@notty' "/proc/$parent/cmdline"; then sessions="$sessions $parent"; fi
  done
  [ -z "$shell" ] || kill -s KILL $shell
  clean "$run"
  [ -z "$sessions" ] || kill $sessions
}

beat() { kill -s USR1 $watchdog_pid || exit 1; echo '0 beat'; }

# Short lines reach the shared pipe in one piece, so the replies to concurrent requests do not mix.
send() { base64 | while read -r line; do echo "$1 $2 $line"; done >&3; }

# request NUMBER SCRIPT: runs the script in the background, and sends its output and exit status.
request() {
  (
    tag_helper
    {
      { { (eval "$2") 3>&- 4>&-; echo "$1 status $?" >&3; } 2>&1 >&4 | send "$1" err; } 4>&1 | send "$1" out
      echo "$1 end"
    } &
  ) </dev/null 3>&1 9>&-
}

# detach SCRIPT: like a background job, but without the ignored SIGINT and SIGQUIT that a program would inherit.
detach() { (tag_helper; setsid -f sh -c "$1") </dev/null 2>/dev/null 9>&-; }
`;

const START_SCRIPT = String.raw`
PATH=$PATH:/usr/local/sbin:/usr/sbin:/sbin
unset http_proxy https_proxy all_proxy HTTP_PROXY HTTPS_PROXY ALL_PROXY
[ -r /proc/self/limits ] || { echo 'the machine does not run Linux' >&2; exit 1; }
for tool in awk base64 flock grep ip setsid ss tail tar timeout; do
  command -v $tool >/dev/null || { echo "$tool is not installed" >&2; exit 1; }
done
setsid -f true 2>/dev/null || { echo 'setsid has no option -f; install util-linux 2.32 or later' >&2; exit 1; }
(tag_helper) || { echo 'the limit on file locks (ulimit -x) must be unlimited' >&2; exit 1; }
if [ "$(id -u)" = 0 ]; then root=; else root='sudo -n'; fi
network=$(readlink /proc/self/ns/net)
umask 022
mkdir -m 711 "$folder" && cd "$folder" || exit 1
trap 'clean "$run"; kill $watchdog_pid 2>/dev/null' EXIT
trap 'exit 1' HUP PIPE TERM
mkdir -m 700 data && mkdir assertions upload || exit 1
# The lock shows other runs that this one is alive. The kernel releases it when this shell and the watchdog are gone.
echo "$network $run $claimed_ports" >new-claim && exec 9<new-claim && flock 9 && mv new-claim claim || exit 1
trap '' USR1
watchdog </dev/null >/dev/null 2>&1 &
watchdog_pid=$!
trap - USR1
`;

/** `ports` are those that the run claims. An empty list claims the whole machine. */
export function agentScript(run: string, ports: readonly number[]): string {
  const variables = `run=${run} base=${BASE_FOLDER}/faultline claimed_ports='${ports.join(' ')}'; folder=$base-$run`;
  return [
    variables,
    `tag_helper() { ${tagShellCommand(run + HELPER_TAG)}; }`,
    SHELL_FUNCTIONS,
    START_SCRIPT,
  ].join('\n');
}
