/** Maelstrom's options, as people have them on their command lines, as the fields of a plan. */
import { resolve } from 'node:path';
import { LEVELS, strongest } from '../../checkers/transactions/levels.ts';

export interface MaelstromOptions {
  readonly workload: string;
  readonly bin: string;
  readonly nodeCount?: number;
  readonly nodes?: string;
  /** Seconds. */
  readonly timeLimit: number;
  /** Requests a second, all clients together. */
  readonly rate: number;
  /** `10`, or `4n` for so many a node. */
  readonly concurrency: string;
  /** ms. */
  readonly latency: number;
  readonly latencyDist: string;
  readonly nemesis?: string;
  /** Seconds. */
  readonly nemesisInterval?: number;
  readonly topology?: string;
  readonly keyCount?: number;
  readonly maxTxnLength?: number;
  readonly maxWritesPerKey?: number;
  readonly consistencyModels?: string;
  /** 0 to 1. */
  readonly availability?: number;
  /** What else a plan's `require` may hold. */
  readonly goals?: object;
  readonly lockstep?: boolean;
  /** Seconds. */
  readonly settle: number;
}

/** Maelstrom's own nodes where their number is not given. */
const USUAL_NAMES = ['n1', 'n2', 'n3', 'n4', 'n5'];

/** How long a client waits, ms. */
const PATIENCE = 5000;

/** `args`: what follows `--` on the command line. */
export function planOf(options: MaelstromOptions, args: readonly string[]): object {
  const { workload, nodeCount, latency, latencyDist, rate, timeLimit, topology, keyCount } = options;
  const names = options.nodes?.trim().split(/\s*,\s*/) ?? (nodeCount === undefined ? USUAL_NAMES : undefined);
  const count = names?.length ?? nodeCount!;
  const clients = clientsIn(options.concurrency, count);
  const keys = keyCount ?? keysFor(workload, clients / count);
  const patience = workload === 'lin-kv' ? Math.max(10 * latency, 1000) : PATIENCE;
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
      opTimeout: `${patience}ms`,
      ...(keys !== undefined && { keys }),
      ...(options.maxTxnLength !== undefined && { txnLength: options.maxTxnLength }),
      ...(options.maxWritesPerKey !== undefined && { writesPerKey: options.maxWritesPerKey }),
    },
    nemesis: (options.nemesis ?? '').split(/[\s,]+/).flatMap((fault) => nemesisOf(fault, options)),
    time: `${timeLimit}s`,
    settle: `${options.settle}s`,
    ...(options.consistencyModels !== undefined && { isolation: isolationIn(options.consistencyModels) }),
    require: {
      ...options.goals,
      ...(options.availability !== undefined && { availability: options.availability }),
    },
    ...(workload === 'unique-ids' && { checks: ['unique-ids', 'answers'] }),
  };
}

/**
 * As few keys at a time as Maelstrom has, for only operations on one key show a race; two at least, or a node that mixes them
 * up would pass. Undefined where the workload's own number will do.
 */
function keysFor(workload: string, clientsOfNode: number): number | undefined {
  if (workload.startsWith('txn-')) return 3;
  return ['lin-kv', 'kafka'].includes(workload) ? Math.max(2, Math.floor(clientsOfNode / 2)) : undefined;
}

/** Levels that have another name there. */
const LEVEL_NAMES: { readonly [name: string]: string } = {
  'strong-serializable': 'strict-serializable',
  'strong-session-serializable': 'session-serializable',
  'strong-session-snapshot-isolation': 'session-snapshot-isolation',
};

/** Of several, the one that implies the others; what is no level is for the plan to refuse. */
function isolationIn(models: string): string {
  const names = models.split(/[\s,]+/).filter((name) => name !== '');
  const asked = names.map((name) => LEVEL_NAMES[name] ?? name);
  const levels = LEVELS.filter((level) => asked.includes(level));
  const [strong, ...more] = strongest(levels);
  if (strong === undefined || more.length > 0 || levels.length < new Set(asked).size) return asked.join(' ');
  return strong;
}

/** By the words that Maelstrom has for them. */
const NEMESES: { readonly [name: string]: object } = {
  partition: { fault: 'partition', shape: 'random-halves' },
  kill: { fault: 'crash', target: 'random' },
  pause: { fault: 'pause', target: 'random' },
};

/** Maelstrom's default, in seconds. */
const NEMESIS_INTERVAL = 10;

/** A fault is on and off for one interval each. A short run has a shorter default, so that a fault occurs. */
function nemesisOf(fault: string, { nemesisInterval, timeLimit }: MaelstromOptions): object[] {
  const entry = NEMESES[fault];
  if (entry === undefined) return [];
  const interval = Math.round(1000 * (nemesisInterval ?? Math.min(NEMESIS_INTERVAL, timeLimit / 4)));
  return [{ ...entry, after: `${interval}ms`, every: `${2 * interval}ms`, for: `${interval}ms` }];
}

function clientsIn(concurrency: string, nodes: number): number {
  const each = Number.parseInt(concurrency, 10);
  return concurrency.endsWith('n') ? each * nodes : each;
}
