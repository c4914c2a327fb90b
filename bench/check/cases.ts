/** Benchmark cases and their goals. Histories are deterministic, so every machine checks the same files. */
import type { TrafficSettings } from './simulate.ts';

/** Goals are upper bounds unless stated otherwise. */
export interface Goals {
  /** The time of a warm check, in seconds. */
  readonly seconds?: number;
  /** Memory that the check adds to a process that already holds the history. */
  readonly megabytes?: number;
  /** The time of a check that also finds the counterexample, in seconds. */
  readonly explainedSeconds?: number;
  /** Number of operations in the counterexample. */
  readonly counterexample?: number;
  /** Minimum fraction of histories decided, from 0 to 1. */
  readonly decided?: number;
  /** Minimum throughput. Each operation is two events. */
  readonly eventsPerSecond?: number;
}

interface NamedCase {
  readonly name: string;
  readonly goals: Goals;
}

export interface HistorySpec {
  readonly model: 'register' | 'kv' | 'queue' | 'set' | 'accounts';
  readonly traffic: TrafficSettings;
  /** Position of a wrong read, as a fraction of the history's length. It is stale if values are unique, or else impossible. */
  readonly wrongReadPosition?: number;
}

/** Checks one history repeatedly in one process. */
export interface CheckCase extends NamedCase {
  readonly kind: 'check';
  readonly file: HistorySpec;
  readonly algorithm?: 'general';
  /** Use the online checker, one event at a time. */
  readonly online?: boolean;
  /** Check an array of operations, so that reading, validating and partitioning are timed too. */
  readonly usesOperationArray?: boolean;
}

/** Counts how many of several histories are decided within the time limit. */
export interface DecidedShareCase extends NamedCase {
  readonly kind: 'share';
  readonly files: readonly HistorySpec[];
  readonly seconds: number;
}

/** Times the `faultline check` command, or an assertion for the custom model `accounts`, including reading the file. */
export interface CommandCase extends NamedCase {
  readonly kind: 'command';
  /** Whether the custom model has `equal` and `hash`. */
  readonly hasEqual?: boolean;
  readonly file: HistorySpec;
}

export type Case = CheckCase | DecidedShareCase | CommandCase;

const MILLION = 1_000_000;
const REGISTER_WEIGHTS = { read: 2, write: 1, cas: 1 };
const KV_WEIGHTS = { get: 2, put: 1, cas: 1 };
const APPEND_WEIGHTS = { get: 5, put: 2, append: 2, cas: 1 };
/** Puts are so rare that a value grows to dozens of appends. */
const APPEND_HEAVY_WEIGHTS = { get: 50, put: 1, append: 49 };

const QUEUE_WEIGHTS = { enqueue: 1, dequeue: 1 };
/** Reads are rare, because each returns the whole set. */
const SET_WEIGHTS = { add: 1999, read: 1 };

type TrafficOverrides = Pick<TrafficSettings, 'operations' | 'clients' | 'unknownOutcomeFraction'> &
  Partial<TrafficSettings>;

function registerHistory({ values = 5, ...rest }: TrafficOverrides): HistorySpec {
  return { model: 'register', traffic: { seed: 1, keys: 1, weights: REGISTER_WEIGHTS, values, ...rest } };
}

function kvHistory({ keys = 10, weights = KV_WEIGHTS, ...rest }: TrafficOverrides): HistorySpec {
  return { model: 'kv', traffic: { seed: 1, values: 'unique', ...rest, keys, weights } };
}

function collectionHistory(model: 'queue' | 'set', traffic: TrafficOverrides): HistorySpec {
  const weights = model === 'queue' ? QUEUE_WEIGHTS : SET_WEIGHTS;
  return { model, traffic: { seed: 1, keys: 1, values: 'unique', ...traffic, weights } };
}

/** Returns a case name such as `register, 5 values, 10 clients, 5 % unknown, 100k ops`. */
function formatCaseName({ model, traffic, wrongReadPosition }: HistorySpec): string {
  const { keys, values, clients, unknownOutcomeFraction, operations, weights } = traffic;
  return [
    model,
    ...(keys > 1 ? [`${keys} keys`] : []),
    ...('append' in weights ? [weights['put'] === 1 ? 'long appends' : 'appends'] : []),
    ...(model === 'register' ? [values === 'unique' ? 'unique values' : `${values} values`] : []),
    `${clients} clients`,
    ...(unknownOutcomeFraction > 0 ? [`${unknownOutcomeFraction * 100} % unknown`] : []),
    `${formatCount(operations)} ops`,
    ...(wrongReadPosition === undefined
      ? []
      : [
          `${values === 'unique' ? 'stale' : 'impossible'} read ${wrongReadPosition === 0.5 ? 'in the middle' : 'at the end'}`,
        ]),
  ].join(', ');
}

function formatCount(count: number): string {
  return count >= MILLION ? `${count / MILLION}M` : count >= 1000 ? `${count / 1000}k` : String(count);
}

function createCheckCase(file: HistorySpec, goals: Goals = {}): CheckCase {
  return { kind: 'check', name: formatCaseName(file), file, goals };
}

function generalSearchCase(file: HistorySpec): CheckCase {
  return {
    kind: 'check',
    name: `general search: ${formatCaseName(file)}`,
    file,
    goals: {},
    algorithm: 'general',
  };
}

function createArrayInputCase(file: HistorySpec): CheckCase {
  return {
    kind: 'check',
    name: `from an array: ${formatCaseName(file)}`,
    file,
    goals: {},
    usesOperationArray: true,
  };
}

function onlineCase(file: HistorySpec, goals: Goals = { eventsPerSecond: 200_000 }): CheckCase {
  return { kind: 'check', name: `online: ${formatCaseName(file)}`, file, goals, online: true };
}

function staleReadCase(file: HistorySpec, part: number, goals: Goals): CheckCase {
  return createCheckCase({ ...file, wrongReadPosition: part }, goals);
}

function commandCase(file: HistorySpec, goals: Goals): CommandCase {
  return { kind: 'command', name: `faultline check: ${formatCaseName(file)}`, file, goals };
}

function validAndInvalid(file: HistorySpec): readonly HistorySpec[] {
  return [file, { ...file, wrongReadPosition: 0.8 }];
}

function accountsHistory(operations: number): HistorySpec {
  const weights = { read: 1, transfer: 1 };
  return {
    model: 'accounts',
    traffic: { seed: 1, keys: 1, clients: 5, values: 80, unknownOutcomeFraction: 0, operations, weights },
  };
}

function customModelCase(file: HistorySpec, hasEqual: boolean): CommandCase {
  const name = `custom model${hasEqual ? ' with equal' : ''}: ${formatCaseName(file)}`;
  return { kind: 'command', name, file, goals: {}, hasEqual };
}

function decidedShareCase(clients: number, operations: number): DecidedShareCase {
  const files = Array.from({ length: 10 }, (_, i) =>
    registerHistory({ clients, operations, unknownOutcomeFraction: [0, 0.01, 0.05][i % 3]!, seed: i + 1 }),
  );
  return {
    kind: 'share',
    name: `decided in 10 s: register, 5 values, ${clients} clients, 0 to 5 % unknown, ${formatCount(operations)} ops`,
    files,
    seconds: 10,
    goals: { decided: 1 },
  };
}

function cartesianProduct<A, B, C>(
  as: readonly A[],
  bs: readonly B[],
  cs: readonly C[],
): (readonly [A, B, C])[] {
  return as.flatMap((a) => bs.flatMap((b) => cs.map((c) => [a, b, c] as const)));
}

const FAST_REGISTER_GOALS: Goals = { seconds: 0.5, megabytes: 300 };
const STALE_READ_GOALS: Goals = { seconds: 0.5, explainedSeconds: 0.5, counterexample: 10 };

export const cases: readonly Case[] = [
  ...cartesianProduct([5, 10, 25, 50], [0, 0.01, 0.05], [1000, 10_000, 100_000]).map(
    ([clients, unknownOutcomeFraction, operations]) =>
      createCheckCase(
        registerHistory({ clients, unknownOutcomeFraction, operations }),
        clients <= 10 ? FAST_REGISTER_GOALS : {},
      ),
  ),
  createCheckCase(registerHistory({ clients: 50, unknownOutcomeFraction: 0, operations: 100 })),
  ...cartesianProduct([5, 10, 25, 50], [0, 0.05], [100_000]).map(
    ([clients, unknownOutcomeFraction, operations]) =>
      createCheckCase(
        registerHistory({ clients, unknownOutcomeFraction, operations, values: 'unique' }),
        FAST_REGISTER_GOALS,
      ),
  ),

  createCheckCase(kvHistory({ keys: 100, clients: 10, unknownOutcomeFraction: 0, operations: MILLION }), {
    seconds: 1,
  }),
  ...[100_000, MILLION].map((operations) =>
    createCheckCase(kvHistory({ keys: 10, clients: 50, unknownOutcomeFraction: 0, operations }), {
      seconds: 1,
      megabytes: 1000,
    }),
  ),
  ...[10, 100, 1000].map((keys) =>
    createCheckCase(kvHistory({ keys, clients: 50, unknownOutcomeFraction: 0.05, operations: MILLION }), {
      seconds: 1,
      megabytes: 1000,
    }),
  ),
  createArrayInputCase(kvHistory({ keys: 100, clients: 10, unknownOutcomeFraction: 0, operations: MILLION })),
  createArrayInputCase(
    kvHistory({ keys: 1000, clients: 50, unknownOutcomeFraction: 0.05, operations: MILLION }),
  ),
  createArrayInputCase(registerHistory({ clients: 10, unknownOutcomeFraction: 0, operations: 100_000 })),
  ...[APPEND_WEIGHTS, APPEND_HEAVY_WEIGHTS].map((weights) =>
    createCheckCase(
      kvHistory({ keys: 10, weights, clients: 50, unknownOutcomeFraction: 0.05, operations: 100_000 }),
      {
        seconds: 2,
      },
    ),
  ),

  ...cartesianProduct([5, 10, 50], [0, 0.01, 0.05], [0.5, 0.97]).map(
    ([clients, unknownOutcomeFraction, part]) =>
      staleReadCase(
        registerHistory({ clients, unknownOutcomeFraction, operations: 100_000, values: 'unique' }),
        part,
        STALE_READ_GOALS,
      ),
  ),
  ...[0, 0.05].map((unknownOutcomeFraction) =>
    staleReadCase(
      kvHistory({ keys: 10, clients: 50, unknownOutcomeFraction, operations: 100_000 }),
      0.5,
      STALE_READ_GOALS,
    ),
  ),
  ...cartesianProduct([5, 10], [0, 0.01], [0.5]).map(([clients, unknownOutcomeFraction, part]) =>
    staleReadCase(
      registerHistory({ clients, unknownOutcomeFraction, operations: 10_000, values: 'unique' }),
      part,
      STALE_READ_GOALS,
    ),
  ),

  ...cartesianProduct([5, 10], [0, 0.05], [1000, 10_000]).map(
    ([clients, unknownOutcomeFraction, operations]) =>
      generalSearchCase(registerHistory({ clients, unknownOutcomeFraction, operations })),
  ),
  generalSearchCase(
    registerHistory({ clients: 5, unknownOutcomeFraction: 0, operations: 10_000, values: 'unique' }),
  ),
  generalSearchCase(kvHistory({ keys: 100, clients: 10, unknownOutcomeFraction: 0, operations: 100_000 })),
  generalSearchCase(kvHistory({ keys: 100, clients: 10, unknownOutcomeFraction: 0.01, operations: 100_000 })),
  generalSearchCase(kvHistory({ keys: 10, clients: 10, unknownOutcomeFraction: 0, operations: 10_000 })),
  generalSearchCase(
    staleReadCase(
      registerHistory({ clients: 5, unknownOutcomeFraction: 0, operations: 10_000, values: 'unique' }),
      0.5,
      {},
    ).file,
  ),

  ...(['queue', 'set'] as const).map((model) =>
    createCheckCase(
      collectionHistory(model, { clients: 20, unknownOutcomeFraction: 0, operations: 100_000 }),
      {
        seconds: 2,
      },
    ),
  ),

  // The second history is ten times as long, but the online check's memory must not grow with it.
  onlineCase(kvHistory({ keys: 10, clients: 10, unknownOutcomeFraction: 0.01, operations: 10_000 }), {}),
  onlineCase(kvHistory({ keys: 10, clients: 10, unknownOutcomeFraction: 0.01, operations: 100_000 })),
  onlineCase(kvHistory({ keys: 100, clients: 50, unknownOutcomeFraction: 0, operations: 100_000 })),
  // A million events.
  onlineCase(kvHistory({ keys: 100, clients: 10, unknownOutcomeFraction: 0, operations: 50_000 }), {}),
  onlineCase(kvHistory({ keys: 100, clients: 10, unknownOutcomeFraction: 0, operations: 500_000 })),
  onlineCase(
    registerHistory({ clients: 10, unknownOutcomeFraction: 0, operations: 100_000, values: 'unique' }),
  ),

  ...cartesianProduct([25, 50], [1000, 10_000, 100_000], [0]).map(([clients, operations]) =>
    decidedShareCase(clients, operations),
  ),

  commandCase(kvHistory({ keys: 1, clients: 10, unknownOutcomeFraction: 0, operations: 2 }), {}),
  commandCase(kvHistory({ keys: 10_000, clients: 10, unknownOutcomeFraction: 0, operations: 100_000 }), {}),
  ...[
    ...[100_000, 500_000].map((operations) =>
      kvHistory({ keys: 100, clients: 10, unknownOutcomeFraction: 0, operations }),
    ),
    registerHistory({ clients: 30, unknownOutcomeFraction: 0.05, operations: 2000 }),
  ]
    .flatMap(validAndInvalid)
    .map((file) => commandCase(file, {})),
  ...[...validAndInvalid(accountsHistory(1000)), accountsHistory(20_000), accountsHistory(200_000)].flatMap(
    (file) => [false, true].map((hasEqual) => customModelCase(file, hasEqual)),
  ),
  commandCase(kvHistory({ keys: 100, clients: 10, unknownOutcomeFraction: 0, operations: MILLION }), {
    seconds: 4,
  }),
  // Time should scale linearly, with one key or with a key for every few operations.
  commandCase(
    registerHistory({ clients: 20, unknownOutcomeFraction: 0, operations: 10 * MILLION, values: 'unique' }),
    {
      seconds: 40,
    },
  ),
  ...[100, MILLION].map((keys) =>
    commandCase(kvHistory({ keys, clients: 20, unknownOutcomeFraction: 0, operations: 10 * MILLION }), {
      seconds: 150,
    }),
  ),
  // A soak test. Its history takes 6 GB of disk.
  commandCase(
    {
      ...kvHistory({ keys: 5, clients: 10, unknownOutcomeFraction: 0.001, operations: 30 * MILLION }),
      wrongReadPosition: 0.99,
    },
    { megabytes: 1000 },
  ),
];
