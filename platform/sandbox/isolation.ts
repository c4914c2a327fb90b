/** Finds out which kinds of isolation this machine allows. The tracer uses those, and emulates the others. */
import { spawnSync } from 'node:child_process';
import { commandWithoutNamespaces, sandboxEnvironment } from './enter.ts';

export interface Isolation {
  /** The user namespace that provides the capabilities for the others: none, one with this user, or one with all users. */
  readonly users: 'none' | 'own' | 'all';
  /** A mount namespace, in which file systems can be mounted. */
  readonly mounts: boolean;
  /** A PID namespace with a `/proc` of its own. Neither is of use without the other. */
  readonly pids: boolean;
  /** Network, IPC and UTS namespaces. */
  readonly network: boolean;
  /** Whether address space randomization can be turned off. */
  readonly fixedAddresses: boolean;
}

type Namespaces = Pick<Isolation, 'users' | 'mounts' | 'pids'>;

export const NO_NAMESPACES = { users: 'none', mounts: false, pids: false, network: false } as const;
const TRIAL_TIMEOUT_MS = 20_000;
const CAP_NET_ADMIN = 1n << 12n;
const NETWORK_TRIAL = 'unshare --net --ipc --uts cat /proc/self/status; exit 0';
const PID_FLAGS = ['--pid', '--fork', '--kill-child', '--mount-proc'];

/**
 * Runs a command in a user namespace in which every id stands for itself, so that root keeps its access to all files.
 * Only a process outside the namespace may write such a map.
 */
const MAP_ALL_USERS = `outside=$(readlink /proc/$$/ns/user)
(while [ "$(readlink /proc/$$/ns/user)" = "$outside" ]; do :; done
for map in uid_map gid_map; do
  ids=$(while read -r first _ count; do echo $first $first $count; done </proc/self/$map)
  printf '%s\n' "$ids" >/proc/$$/$map || { kill -9 $$; exit; }
done) >/dev/null 2>&1 &
exec unshare --user sh -c 'until read -r _ </proc/self/gid_map; do :; done; exec "$@"' faultline "$@"`;

let probed: Isolation | undefined;
let isReported = false;

/** Probes the machine at the first call. Requires Linux. */
export function machineIsolation(): Isolation {
  return (probed ??= {
    ...probeNamespaces(),
    fixedAddresses: outputOf(['setarch', '-R', 'true']) !== undefined,
  });
}

/** Returns one line about the isolation that is missing and its consequences, or undefined if none is missing. */
export function missingIsolationNote(): string | undefined {
  const { mounts, pids, network } = machineIsolation();
  const missing = Object.entries({ mount: mounts, PID: pids, network }).flatMap(([name, isAllowed]) =>
    isAllowed ? [] : name,
  );
  if (missing.length === 0) return undefined;
  const kinds = missing.join(', ').replace(/, (?=\w+$)/, ' or ');
  const effect = network ? 'which is slightly slower' : 'which is slower and refuses raw sockets';
  return `this machine allows no ${kinds} namespaces, so the tracer isolates each run itself, ${effect}`;
}

/** Calls `report` with that line, unless there is none or this process has reported it before. */
export function reportMissingIsolation(report: (note: string) => void): void {
  const note = isReported ? undefined : missingIsolationNote();
  isReported = true;
  if (note !== undefined) report(note);
}

/** Returns the command that runs `argv` with `isolation`. Like `sandboxCommand`, it ends when its parent does. */
export function isolatedCommand(argv: readonly string[], isolation: Isolation): readonly string[] {
  return [...namespacePrefix(isolation), ...commandWithoutNamespaces(argv)];
}

function namespacePrefix({ users, mounts, pids }: Namespaces): readonly string[] {
  if (!mounts) return [];
  return [
    ...(users === 'all' ? ['sh', '-c', MAP_ALL_USERS, 'faultline'] : []),
    'unshare',
    ...(users === 'own' ? ['--user', '--map-current-user', '--keep-caps'] : []),
    '--mount',
    ...(pids ? PID_FLAGS : []),
  ];
}

/** Tries the commands that a run would use. That a user namespace can be created does not mean that it has capabilities. */
function probeNamespaces(): Omit<Isolation, 'fixedAddresses'> {
  for (const users of process.getuid?.() === 0 ? (['none', 'all'] as const) : (['own'] as const)) {
    for (const pids of [true, false]) {
      const namespaces = { users, mounts: true, pids };
      const status = outputOf([...namespacePrefix(namespaces), 'sh', '-c', NETWORK_TRIAL]);
      if (status === undefined) continue;
      const capabilities = BigInt(`0x${/^CapEff:\s*(\w+)/m.exec(status)?.[1] ?? 0}`);
      return { ...namespaces, network: (capabilities & CAP_NET_ADMIN) !== 0n };
    }
  }
  return NO_NAMESPACES;
}

/** Returns undefined if the command fails. */
function outputOf([program = '', ...args]: readonly string[]): string | undefined {
  const { status, stdout } = spawnSync(program, args, {
    env: sandboxEnvironment(),
    stdio: ['ignore', 'pipe', 'ignore'],
    encoding: 'utf8',
    timeout: TRIAL_TIMEOUT_MS,
    killSignal: 'SIGKILL',
  });
  return status === 0 ? stdout : undefined;
}
