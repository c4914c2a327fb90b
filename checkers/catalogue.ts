/** The checkers that plans and the command line can select by name. */
import type { Model, ModelOptions } from 'porcupine-ts';
import { JEPSEN_LOGS_FUNCTIONS, JepsenLogs } from './objects/jepsen-logs.ts';
import type { Json } from '../history/op.ts';
import { BANK_FUNCTIONS, bank } from './objects/bank.ts';
import { COUNTER_FUNCTIONS, counterBounds, type CounterOptions } from './objects/counter-bounds.ts';
import { ECHO_FUNCTIONS, echo } from './objects/echo.ts';
import { Everywhere } from './objects/everywhere.ts';
import { FinalSum } from './objects/final-sum.ts';
import { gfsRegions, REGION_FUNCTIONS } from './gfs/gfs-regions.ts';
import { RECORD_FUNCTIONS, recordAppend } from './gfs/record-append.ts';
import { STALENESS } from './gfs/staleness.ts';
import { Invariants, type SystemInvariants } from './invariants/invariants.ts';
import { DRAWS_FUNCTIONS, Draws } from './objects/draws.ts';
import { Linearizable, type LinearizableOptions } from './linearizable/linearizable.ts';
import { LongLinearizable, type LongOptions } from './linearizable/long/long-linearizable.ts';
import { Answers } from './run/answers.ts';
import { LogPattern, PANICS, type LogPatternOptions } from './run/log-pattern.ts';
import { Logs, LOGS_FUNCTIONS } from './objects/logs.ts';
import { MAPREDUCE_FUNCTIONS, mapreduceOutput } from './mapreduce/mapreduce-output.ts';
import { Sequential } from './sequential/sequential.ts';
import { setFull, type SetFullOptions } from './objects/set-full.ts';
import { set, SET_FUNCTIONS } from './objects/set.ts';
import { TICKS_FUNCTIONS, ticks } from './objects/ticks.ts';
import { QUEUE_FUNCTIONS, totalQueue, type TotalQueueOptions } from './objects/total-queue.ts';
import { Durability } from './transactions/durability.ts';
import type { Level } from './transactions/levels.ts';
import { Transactions } from './transactions/transactions.ts';
import type { Checker, CheckResult } from './types.ts';
import { audited } from './user-model/audit.ts';
import { WellFormed } from './well-formed.ts';
import { UNIQUE_IDS_FUNCTIONS, uniqueIds } from './objects/unique-ids.ts';

/** The options of all checkers. Each checker uses a subset. */
export interface MakeOptions
  extends
    SetFullOptions,
    TotalQueueOptions,
    Omit<CounterOptions, 'initial'>,
    LogPatternOptions,
    Omit<LinearizableOptions, 'timeout'> {
  /** The model of one key. Checkers whose `functions` is undefined throw a RangeError without a model. */
  readonly model: Model | undefined;
  /** Undefined if the system is unknown. */
  readonly invariants?: SystemInvariants | undefined;
  /** The isolation level of transactions. Defaults to strict serializable. */
  readonly level?: Level;
  /** The search timeout in ms. */
  readonly timeout: number;
  /** See `TransactionOptions`. */
  readonly onDecided?: ((result: CheckResult) => void) | undefined;
  /** Makes `linearizable` work in segments, in bounded memory. */
  readonly long?: LongOptions | undefined;
}

export interface CatalogueEntry {
  readonly name: string;
  /** A one-line description of the check. */
  readonly summary: string;
  /** The functions allowed in a history. Undefined means the model's functions; `any` means no restriction. */
  readonly functions: readonly string[] | 'any' | undefined;
  /** Further functions that other tools use for this workload. They are converted to `functions` before the check. */
  readonly importedFunctions?: readonly string[];
  /**
   * Repeats the final reads `times` times, `after` ms after the last write. Diverged replicas show only in several
   * reads of one object, once no replica is allowed to lag.
   */
  readonly readsAgain?: { readonly after: number; readonly times: number };
  make(options: MakeOptions): Checker;
}

const catalogue = {
  linearizable: {
    name: 'linearizable',
    summary: 'each key has an order of its operations that real time and the model allow',
    functions: undefined,
    make: ({ model, long, ...options }) =>
      long === undefined
        ? audited('linearizable', model, new Linearizable(needed(model), options))
        : new LongLinearizable(needed(model), options, long),
  },
  sequential: {
    name: 'sequential',
    summary: 'all keys have one order that each process and the model allow; small histories',
    functions: undefined,
    make: ({ model, timeout, deadline, memory, modelOptions }) =>
      audited(
        'sequential',
        model,
        new Sequential(needed(model), { timeout, deadline, memory, nullReads: modelOptions?.nullReads }),
      ),
  },
  set: {
    name: 'set',
    summary: 'the final read has all that was added, and nothing else',
    functions: SET_FUNCTIONS,
    make: set,
  },
  'set-full': {
    name: 'set-full',
    summary: 'no read shows that an element was lost, or is from nowhere; how stale reads were',
    functions: SET_FUNCTIONS,
    make: setFull,
  },
  everywhere: {
    name: 'everywhere',
    summary: 'what was added to a set is in the last read of every node; how long that took',
    functions: SET_FUNCTIONS,
    make: () => new Everywhere(),
  },
  echo: {
    name: 'echo',
    summary: 'each answer is what was said',
    functions: ECHO_FUNCTIONS,
    make: echo,
  },
  'total-queue': {
    name: 'total-queue',
    summary: 'what goes into the queue comes out, and nothing else',
    functions: QUEUE_FUNCTIONS,
    make: totalQueue,
  },
  counter: {
    name: 'counter',
    summary: 'each read is a sum that the counter may have been',
    functions: COUNTER_FUNCTIONS,
    importedFunctions: ['inc', 'dec'],
    make: ({ modelOptions: { initial } = {}, ...options }) =>
      counterBounds({ ...options, ...(typeof initial === 'number' && { initial }) }),
  },
  'final-sum': {
    name: 'final-sum',
    summary: 'in the end every node has the sum of all that was added',
    functions: COUNTER_FUNCTIONS,
    importedFunctions: ['inc', 'dec'],
    make: ({ modelOptions }) => new WellFormed('final-sum', new FinalSum(initialInteger(modelOptions))),
  },
  logs: {
    name: 'logs',
    summary: 'what was sent to a log stays at its offset, and polls skip nothing',
    functions: LOGS_FUNCTIONS,
    importedFunctions: JEPSEN_LOGS_FUNCTIONS,
    make: () => new WellFormed('logs', new JepsenLogs(new Logs())),
  },
  'unique-ids': {
    name: 'unique-ids',
    summary: 'no id is given out twice',
    functions: UNIQUE_IDS_FUNCTIONS,
    make: uniqueIds,
  },
  bank: {
    name: 'bank',
    summary: 'transfers between accounts never change the total, in any read',
    functions: BANK_FUNCTIONS,
    make: ({ modelOptions }) => bank(initialInteger(modelOptions)),
  },
  'gfs-regions': {
    name: 'gfs-regions',
    summary: 'each read is of a value that its region may hold, as GFS promises; reads may be a while behind',
    functions: REGION_FUNCTIONS,
    readsAgain: { after: STALENESS / 1e6, times: 4 },
    make: gfsRegions,
  },
  'record-append': {
    name: 'record-append',
    summary:
      'records are whole, and those acknowledged lie where they were said to; reads may be a while behind',
    functions: RECORD_FUNCTIONS,
    make: recordAppend,
  },
  transactions: {
    name: 'transactions',
    summary: 'transactions are as isolated as they should be; which levels hold, and why others don’t',
    functions: ['txn', 'transaction'],
    make: ({ level, modelOptions, timeout, deadline, memory, onDecided }) =>
      new Transactions(level, {
        initial: modelOptions?.initial as Json | undefined,
        timeout,
        deadline,
        memory,
        onDecided,
      }),
  },
  durability: {
    name: 'durability',
    summary: 'every acknowledged append of a transaction is in the final reads',
    functions: ['txn', 'transaction'],
    make: () => new WellFormed('durability', new Durability()),
  },
  invariants: {
    name: 'invariants',
    summary: 'nothing that nodes said of themselves breaks an invariant of their system',
    functions: 'any',
    make: ({ invariants }) => new Invariants(invariants),
  },
  'mapreduce-output': {
    name: 'mapreduce-output',
    summary: 'each job’s output is that of the sequential run, every partition once',
    functions: MAPREDUCE_FUNCTIONS,
    make: mapreduceOutput,
  },
  draws: {
    name: 'draws',
    summary: 'tokens drawn by the system are distinct, and every read sees the one drawn last',
    functions: DRAWS_FUNCTIONS,
    make: ({ model: _, ...options }) => new Draws(options),
  },
  ticks: {
    name: 'ticks',
    summary: 'time told by the system never runs backwards',
    functions: TICKS_FUNCTIONS,
    make: ticks,
  },
  answers: {
    name: 'answers',
    summary: 'each answer has the form that the protocol says, and every function succeeds',
    functions: 'any',
    make: () => new WellFormed('answers', new Answers()),
  },
  'log-pattern': {
    name: 'log-pattern',
    summary: 'no line of a node’s log matches a pattern, by default that of a panic',
    functions: 'any',
    make: ({ logPattern = PANICS, logs = () => [] }) => new LogPattern(new RegExp(logPattern), logs),
  },
} satisfies { readonly [name: string]: CatalogueEntry };

export type CheckerName = keyof typeof catalogue;
export const checkersByName: { readonly [Name in CheckerName]: CatalogueEntry } = catalogue;
export const CHECKER_NAMES = Object.keys(catalogue) as CheckerName[];

function initialInteger({ initial }: ModelOptions = {}): number | undefined {
  return typeof initial === 'number' ? initial : undefined;
}

function needed(model: Model | undefined): Model {
  if (model === undefined) throw new RangeError('this check needs a model, and the workload has none');
  return model;
}

/** Returns the functions of a workload that the checker does not support. */
export function misfits(name: CheckerName, functions: readonly string[]): readonly string[] {
  const known = checkersByName[name].functions;
  return known === undefined || known === 'any' ? [] : functions.filter((f) => !known.includes(f));
}
