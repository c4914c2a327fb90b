/** Converts Maelstrom's command-line options to a plan. */
import { resolve } from 'node:path';
import { LEVELS, strongestLevels } from '../../../../checkers/transactions/levels.ts';

export interface MaelstromOptions {
  readonly workload: string;
  readonly bin: string;
  readonly nodeCount?: number;
  readonly nodes?: string;
  /** The duration of the run, in seconds. */
  readonly timeLimit: number;
  /** Total requests per second. */
  readonly rate: number;
  /** A client count such as `10`, or `4n` for four per node. */
  readonly concurrency: string;
  /** The mean network latency in ms. */
  readonly latency: number;
  readonly latencyDist: string;
  readonly nemesis?: string;
  /** The interval between faults, in seconds. */
  readonly nemesisInterval?: number;
  readonly topology?: string;
  readonly keyCount?: number;
  readonly maxTxnLength?: number;
  readonly maxWritesPerKey?: number;
  readonly consistencyModels?: string;
  /** The fraction of requests that must succeed. */
  readonly availability?: number;
  /** Additional fields for the plan's `require` section. */
  readonly goals?: object;
  readonly lockstep?: boolean;
  /** The maximum time for the nodes to converge at the end of the test, in seconds. */
  readonly settle: number;
}

/** Maelstrom's default node names. */
const DEFAULT_NODE_NAMES = ['n1', 'n2', 'n3', 'n4', 'n5'];

/** Client timeout in ms. */
const CLIENT_TIMEOUT_MS = 5000;

/** `args` are the arguments after `--`, which are passed to the node. */
export function buildMaelstromPlan(options: MaelstromOptions, args: readonly string[]): object {
  const { workload, nodeCount, latency, latencyDist, rate, timeLimit, topology, keyCount } = options;
  const names =
    options.nodes?.trim().split(/\s*,\s*/) ?? (nodeCount === undefined ? DEFAULT_NODE_NAMES : undefined);
  const count = names?.length ?? nodeCount!;
  const clients = parseClientCount(options.concurrency, count);
  const keys = keyCount ?? defaultKeyCount(workload, clients / count);
  const timeout = workload === 'lin-kv' ? Math.max(10 * latency, 1000) : CLIENT_TIMEOUT_MS;
  return {
    name: workload,
    system: {
      protocol: 'maelstrom',
      command: [resolve(options.bin), ...args],
      ...(names ? { names } : { nodes: count }),
      ...(topology !== undefined && { topology }),
    },
    network: { latency: `${latency}ms`, spread: latencyDist, ...(options.lockstep && { lockstep: true }) },
    workload: {
      name: workload,
      clients,
      rate: `${rate}/s`,
      opTimeout: `${timeout}ms`,
      ...(keys !== undefined && { keys }),
      ...(options.maxTxnLength !== undefined && { txnLength: options.maxTxnLength }),
      ...(options.maxWritesPerKey !== undefined && { writesPerKey: options.maxWritesPerKey }),
    },
    nemesis: (options.nemesis ?? '').split(/[\s,]+/).flatMap((fault) => buildNemesisEntries(fault, options)),
    time: `${timeLimit}s`,
    settle: `${options.settle}s`,
    ...(options.consistencyModels !== undefined && {
      isolation: strongestIsolation(options.consistencyModels),
    }),
    require: {
      ...options.goals,
      ...(options.availability !== undefined && { availability: options.availability }),
    },
    ...(workload === 'unique-ids' && { checks: ['unique-ids', 'answers'] }),
  };
}

/**
 * Returns a small key count, as Maelstrom uses, because races show only between operations on the same key. At least
 * two keys are needed to catch a node that confuses them. Returns undefined to use the workload's default.
 */
function defaultKeyCount(workload: string, clientsOfNode: number): number | undefined {
  if (workload.startsWith('txn-')) return 3;
  return ['lin-kv', 'kafka'].includes(workload) ? Math.max(2, Math.floor(clientsOfNode / 2)) : undefined;
}

/** Maps Maelstrom's names for isolation levels to Faultline's. */
const LEVEL_NAMES: { readonly [name: string]: string } = {
  'strong-serializable': 'strict-serializable',
  'strong-session-serializable': 'session-serializable',
  'strong-session-snapshot-isolation': 'session-snapshot-isolation',
};

/** Returns the strongest of the listed levels. Invalid input is passed through, so that plan validation reports it. */
function strongestIsolation(models: string): string {
  const names = models.split(/[\s,]+/).filter((name) => name !== '');
  const requestedLevels = names.map((name) => LEVEL_NAMES[name] ?? name);
  const levels = LEVELS.filter((level) => requestedLevels.includes(level));
  const [strong, ...otherLevels] = strongestLevels(levels);
  if (strong === undefined || otherLevels.length > 0 || levels.length < new Set(requestedLevels).size)
    return requestedLevels.join(' ');
  return strong;
}

/** Nemesis entries, keyed by Maelstrom's fault names. */
const FAULTS_BY_NEMESIS: { readonly [name: string]: object } = {
  partition: { fault: 'partition', shape: 'random-halves' },
  kill: { fault: 'crash', target: 'random' },
  pause: { fault: 'pause', target: 'random' },
};

/** Maelstrom's default interval between faults, in seconds. */
const NEMESIS_INTERVAL_SECONDS = 10;

/**
 * Returns the nemesis entries for a fault, which alternates between one interval on and one off. The default interval
 * is at most a quarter of the run, so that even a short run has a fault.
 */
function buildNemesisEntries(fault: string, { nemesisInterval, timeLimit }: MaelstromOptions): object[] {
  const entry = FAULTS_BY_NEMESIS[fault];
  if (entry === undefined) return [];
  const interval = Math.round(1000 * (nemesisInterval ?? Math.min(NEMESIS_INTERVAL_SECONDS, timeLimit / 4)));
  return [{ ...entry, after: `${interval}ms`, every: `${2 * interval}ms`, for: `${interval}ms` }];
}

function parseClientCount(concurrency: string, nodes: number): number {
  const parsedCount = Number.parseInt(concurrency, 10);
  return concurrency.endsWith('n') ? parsedCount * nodes : parsedCount;
}
