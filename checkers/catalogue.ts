/** Every check and its traits. Other code reads these traits instead of listing checks by name. */
import type { Model, ModelOptions } from 'porcupine-ts';
import { JEPSEN_LOGS_FUNCTIONS, JepsenLogsChecker } from './objects/jepsen-logs.ts';
import type { Json } from '../history/op.ts';
import { ACKED_QUEUE_FUNCTIONS, createAckedQueueChecker } from './objects/acked-queue.ts';
import { REGULAR_REGISTER_FUNCTIONS, createRegularRegisterChecker } from './objects/regular-register.ts';
import { createRegularSetChecker } from './objects/regular-set.ts';
import { BANK_FUNCTIONS, createBankChecker } from './objects/bank.ts';
import {
  COUNTER_FUNCTIONS,
  createCounterBoundsChecker,
  type CounterOptions,
} from './objects/counter-bounds.ts';
import { ECHO_FUNCTIONS, createEchoChecker } from './objects/echo.ts';
import { isUserModel } from './user-model/user-model.ts';
import { ByKeyChecker } from './by-key.ts';
import { ConvergenceChecker } from './objects/convergence.ts';
import { ReplicasChecker } from './run/replicas.ts';
import { FinalSumChecker } from './objects/final-sum.ts';
import { createGfsRegionsChecker, REGION_FUNCTIONS } from './gfs/gfs-regions.ts';
import { RECORD_FUNCTIONS, createRecordAppendChecker } from './gfs/record-append.ts';
import { MAX_STALENESS_NS } from './gfs/staleness.ts';
import { InvariantsChecker, type SystemInvariants } from './invariants/invariants.ts';
import { DRAWS_FUNCTIONS, TokenDrawChecker } from './objects/draws.ts';
import { LeaseChecker, type LeaseOptions } from './leases/lease.ts';
import { LEASE_FUNCTIONS } from './leases/leases.ts';
import { LinearizabilityChecker, type LinearizableOptions } from './linearizable/linearizable.ts';
import { wrapWithDeleteResults, type DeleteResultOptions } from './linearizable/delete-results.ts';
import { LongHistoryChecker, type LongHistoryOptions } from './linearizable/long/long-linearizable.ts';
import { isBuiltInSet, wrapWithSetResults, type SetResultOptions } from './linearizable/set-results.ts';
import { AnswersChecker } from './run/answers.ts';
import { LogPatternChecker, PANIC_PATTERN, type LogPatternOptions } from './run/crashes/log-pattern.ts';
import { MessageLogChecker, LOGS_FUNCTIONS } from './objects/logs.ts';
import { MAPREDUCE_FUNCTIONS, createMapReduceOutputChecker } from './mapreduce/mapreduce-output.ts';
import { SequentialConsistencyChecker } from './sequential/sequential.ts';
import { createSetFullChecker, type SetFullOptions } from './objects/set-full.ts';
import { createSetChecker, SET_FUNCTIONS } from './objects/set.ts';
import { TICKS_FUNCTIONS, createTicksChecker } from './objects/ticks.ts';
import { QUEUE_FUNCTIONS, createTotalQueueChecker, type TotalQueueOptions } from './objects/total-queue.ts';
import { WatchChecker, WATCH_FUNCTIONS, type WatchOptions } from './streams/watch.ts';
import { DurabilityChecker } from './transactions/durability.ts';
import type { RequestedLevel } from './transactions/levels.ts';
import { TransactionsChecker } from './transactions/transactions.ts';
import type { CheckTraits } from './traits.ts';
import type { Checker, CheckResult } from './types.ts';
import { wrapWithModelAudit } from './user-model/audit.ts';
import { WorkloadCheck, type HistoryCheck } from './workload-check.ts';
import { addDurableAfterOption, type DurableAfterOptions } from './objects/durable-after.ts';
import { WellFormednessGuard } from './well-formed.ts';
import { UNIQUE_IDS_FUNCTIONS, createUniqueIdsChecker } from './objects/unique-ids.ts';
import { SettledStateChecker } from './run/settled-state.ts';
import { withStalenessLimit } from './objects/staleness-limit.ts';
import type { Guarantee } from './sessions/guarantees.ts';
import { SESSION_FUNCTIONS } from './sessions/history.ts';
import { SessionChecker } from './sessions/sessions.ts';
import { RacesChecker } from './races/races.ts';
import { REQUEST } from './races/trials.ts';

/** The options of all checkers. Each checker uses a subset. */
export interface CheckerOptions
  extends
    SetFullOptions,
    DurableAfterOptions,
    WatchOptions,
    LeaseOptions,
    TotalQueueOptions,
    Omit<CounterOptions, 'initial'>,
    LogPatternOptions,
    SetResultOptions,
    DeleteResultOptions,
    Omit<LinearizableOptions, 'timeout'> {
  /** The model of one key. Checkers whose `functions` is undefined throw a RangeError without a model. */
  readonly model: Model | undefined;
  /** The `check` function of the user's workload module. */
  readonly check?: HistoryCheck | undefined;
  /** The invariants of the system under test, or undefined if the system is unknown. */
  readonly invariants?: SystemInvariants | undefined;
  /** The isolation level of transactions. Defaults to strict serializable. */
  readonly level?: RequestedLevel;
  /** For how long `regular-register` and `regular-set` let a read miss an acknowledged write, in ms. */
  readonly staleness?: number | undefined;
  /** Whether each key of an op stands for a separate store or broker, within which steps name their own keys. */
  readonly hasIndependentKeys?: boolean | undefined;
  /** The search timeout in ms. */
  readonly timeout: number;
  /** Gets the verdict of `linearizable` or `transactions` before the slower work on its details. */
  readonly onDecided?: ((result: CheckResult) => void) | undefined;
  /** Makes `linearizable` work in segments, in bounded memory. */
  readonly segmentation?: LongHistoryOptions | undefined;
}

export interface CatalogueEntry {
  readonly name: string;
  /** A one-line description of the check. */
  readonly summary: string;
  /** The kind of violation of a result that has no `anomalies`. */
  readonly anomaly?: string;
  /** The functions allowed in a history. Undefined means the model's functions; `any` means no restriction. */
  readonly functions: readonly string[] | 'any' | undefined;
  /** Further functions that other tools use for this workload. They are converted to `functions` before the check. */
  readonly importedFunctions?: readonly string[];
  /**
   * Repeats the final reads `times` times, `after` ms after the last write. Diverged replicas show only in several
   * reads of one object, once no replica is allowed to lag.
   */
  readonly finalReadRepeats?: { readonly after: number; readonly times: number };
  readonly traits: CheckTraits;
  make(options: CheckerOptions): Checker;
}

const SET: CheckTraits = { object: 'set', reads: 'list', ednValues: 'set or nil' };
const GROWING_SET: CheckTraits = {
  ...SET,
  fields: ['durableAfter'],
  awaits: 'elements',
  judgesLateWrites: true,
  showsRepeatedWork: true,
  proof: 'elements',
};
const REGULAR: CheckTraits = { fields: ['staleness'], decidesAgreement: true, proof: 'breaches' };
const COUNTER: CheckTraits = {
  object: 'counter',
  reads: 'plain',
  initial: 'integer',
  showsRepeatedWork: true,
};

/** The checks that plans and the command line can select by name. */
const checkerDefinitions = {
  linearizable: {
    name: 'linearizable',
    anomaly: 'no order explains it',
    summary: 'the operations on each key have an order that respects real time and the model',
    functions: undefined,
    traits: {
      judgesLateWrites: true,
      isWatched: true,
      judgesPrefixes: true,
      proof: 'counterexample',
      generalPattern: 'no order explains it',
    },
    make: ({ model, segmentation, ...options }) =>
      segmentation === undefined
        ? wrapWithModelAudit(
            'linearizable',
            model,
            () =>
              wrapWithResults(
                requireModel(model),
                options,
                (chosen, added, isTrial, isProvisional) =>
                  new LinearizabilityChecker(chosen, {
                    ...options,
                    modelOptions: { ...options.modelOptions, ...added },
                    ...(isTrial && { explain: false, longest: false }),
                    // Another reading of the results, or the audit of a user's model, may overturn a violation.
                    ...((isProvisional || isBuiltInSet(chosen) || isUserModel(chosen)) && {
                      onDecided: undefined,
                    }),
                  }),
              ),
            options.timeout,
          )
        : new LongHistoryChecker(requireModel(model), options, segmentation),
  },
  sequential: {
    name: 'sequential',
    anomaly: 'no order explains it',
    summary: 'all operations have one order that respects each process and the model',
    functions: undefined,
    traits: {
      followsClients: true,
      judgesLateWrites: true,
      proof: 'conflict',
      generalPattern: 'no order explains it',
    },
    make: ({ model, timeout, deadline, memory, ...options }) =>
      wrapWithModelAudit('sequential', model, () =>
        wrapWithResults(
          requireModel(model),
          options,
          (chosen) =>
            new SequentialConsistencyChecker(chosen, {
              timeout,
              deadline,
              memory,
              nullReads: options.modelOptions?.nullReads,
            }),
        ),
      ),
  },
  set: {
    name: 'set',
    summary: 'the final read contains every added element and nothing else',
    functions: SET_FUNCTIONS,
    traits: { ...GROWING_SET, ednValues: 'set' },
    make: addDurableAfterOption(createSetChecker),
  },
  'set-full': {
    name: 'set-full',
    summary: 'no read shows a lost or unexpected element; also measures stale reads',
    functions: SET_FUNCTIONS,
    traits: GROWING_SET,
    make: addDurableAfterOption(createSetFullChecker),
  },
  everywhere: {
    name: 'everywhere',
    anomaly: 'lost element',
    summary: 'every added element is in the last read of every node; also measures propagation time',
    functions: SET_FUNCTIONS,
    traits: { ...SET, followsClients: true, decidesAgreement: true, proof: 'cited' },
    make: () => new ByKeyChecker(() => new ConvergenceChecker()),
  },
  replicas: {
    name: 'replicas',
    summary: 'once the faults are healed, the nodes come to hold the same value for every key',
    functions: 'any',
    traits: { judgesEndState: true, proof: 'differences' },
    make: () => new WellFormednessGuard('replicas', new ReplicasChecker({ isRequired: true })),
  },
  'regular-register': {
    name: 'regular-register',
    summary: 'read-after-write: each read returns the latest acknowledged write, or a concurrent one',
    functions: REGULAR_REGISTER_FUNCTIONS,
    traits: { ...REGULAR, reads: 'plain', initial: 'register' },
    make: ({ modelOptions, staleness }) =>
      withStalenessLimit(staleness, (limit) =>
        createRegularRegisterChecker(modelOptions?.initial as Json | undefined, limit),
      ),
  },
  'regular-set': {
    name: 'regular-set',
    summary: 'read-after-write: each read contains every element that was acknowledged before it began',
    functions: SET_FUNCTIONS,
    traits: { ...SET, ...REGULAR, judgesLateWrites: true },
    make: ({ staleness }) => withStalenessLimit(staleness, createRegularSetChecker),
  },
  causal: sessionCheck('causal', 'a process that sees a write also sees everything that led to it'),
  'read-your-writes': sessionCheck('read-your-writes', 'each process sees its own writes, or newer ones'),
  'monotonic-reads': sessionCheck(
    'monotonic-reads',
    'no process reads something older than it has read before',
  ),
  echo: {
    name: 'echo',
    anomaly: 'wrong echo',
    summary: 'each response equals its request',
    functions: ECHO_FUNCTIONS,
    traits: { ednValues: 'echo', proof: 'wrong echo' },
    make: createEchoChecker,
  },
  'total-queue': {
    name: 'total-queue',
    summary: 'every enqueued element is dequeued, and nothing else is',
    functions: QUEUE_FUNCTIONS,
    traits: {
      object: 'queue',
      ednValues: 'drained set',
      awaits: 'deliveries',
      showsRepeatedWork: true,
      proof: 'elements',
    },
    make: createTotalQueueChecker,
  },
  'acked-queue': {
    name: 'acked-queue',
    summary: 'every enqueued message is delivered until a consumer acknowledges it, and nothing else is',
    functions: ACKED_QUEUE_FUNCTIONS,
    traits: { distinctiveFunctions: ['receive'], proof: 'breaches' },
    make: () => createAckedQueueChecker(false),
  },
  'acked-queue-strict': {
    name: 'acked-queue-strict',
    summary: 'like acked-queue, and no message is delivered after its ack has succeeded',
    functions: ACKED_QUEUE_FUNCTIONS,
    traits: { distinctiveFunctions: ['receive'], proof: 'breaches' },
    make: () => createAckedQueueChecker(true),
  },
  counter: {
    name: 'counter',
    anomaly: 'impossible count',
    summary: 'each read is within the bounds that concurrent additions allow',
    functions: COUNTER_FUNCTIONS,
    importedFunctions: ['inc', 'dec'],
    traits: { ...COUNTER, proof: 'bounds' },
    make: ({ modelOptions: { initial } = {}, ...options }) =>
      createCounterBoundsChecker({ ...options, ...(typeof initial === 'number' && { initial }) }),
  },
  'final-sum': {
    name: 'final-sum',
    anomaly: 'wrong final sum',
    summary: 'the final read of every node equals the sum of all additions',
    functions: COUNTER_FUNCTIONS,
    importedFunctions: ['inc', 'dec'],
    traits: {
      ...COUNTER,
      followsClients: true,
      ednValues: 'additions',
      decidesAgreement: true,
      proof: 'wrong sums',
    },
    make: ({ modelOptions }) =>
      new WellFormednessGuard(
        'final-sum',
        new ByKeyChecker(() => new FinalSumChecker(getNumericInitialValue(modelOptions))),
      ),
  },
  logs: {
    name: 'logs',
    summary: 'each message keeps its offset, and polls return only committed ones and skip none',
    functions: LOGS_FUNCTIONS,
    importedFunctions: JEPSEN_LOGS_FUNCTIONS,
    traits: {
      followsClients: true,
      hasKeylessOps: true,
      distinctiveFunctions: ['send', 'assign'],
      proof: 'cited',
      generalPattern: 'inconsistent log',
    },
    make: (options) =>
      new WellFormednessGuard(
        'logs',
        perIndependentKey(options, () => new JepsenLogsChecker(new MessageLogChecker())),
      ),
  },
  'unique-ids': {
    name: 'unique-ids',
    anomaly: 'duplicate id',
    summary: 'no ID is generated twice',
    functions: UNIQUE_IDS_FUNCTIONS,
    traits: { proof: 'repeated id' },
    make: createUniqueIdsChecker,
  },
  bank: {
    name: 'bank',
    anomaly: 'total changed',
    summary: 'transfers between accounts never change the total, in any read',
    functions: BANK_FUNCTIONS,
    traits: { object: 'bank', initial: 'integer', ednValues: 'balances', proof: 'wrong total' },
    make: ({ modelOptions }) => createBankChecker(getNumericInitialValue(modelOptions)),
  },
  'gfs-regions': {
    name: 'gfs-regions',
    summary: 'each read returns a value that GFS allows for its region; stale reads are allowed for a time',
    functions: REGION_FUNCTIONS,
    finalReadRepeats: { after: MAX_STALENESS_NS / 1e6, times: 4 },
    traits: { proof: 'wrong region', generalPattern: 'impossible read' },
    make: createGfsRegionsChecker,
  },
  'record-append': {
    name: 'record-append',
    summary: 'records are intact and at their acknowledged offsets; stale reads are allowed for a time',
    functions: RECORD_FUNCTIONS,
    traits: { proof: 'wrong record', generalPattern: 'misplaced record' },
    make: createRecordAppendChecker,
  },
  transactions: {
    name: 'transactions',
    summary: 'transactions meet the required isolation level; also reports the other levels',
    functions: ['txn', 'transaction'],
    traits: { proof: 'dependencies' },
    make: ({ level, modelOptions, timeout, deadline, memory, onDecided, hasIndependentKeys }) =>
      perIndependentKey(
        { hasIndependentKeys },
        () =>
          new TransactionsChecker(level, {
            initial: modelOptions?.initial as Json | undefined,
            timeout,
            deadline,
            memory,
            // One key does not decide the history.
            onDecided: hasIndependentKeys ? undefined : onDecided,
          }),
      ),
  },
  durability: {
    name: 'durability',
    anomaly: 'lost append',
    summary: 'every acknowledged append of a transaction is in the final reads',
    functions: ['txn', 'transaction'],
    traits: { needsRun: true, awaits: 'appends', proof: 'lost appends' },
    make: (options) =>
      new WellFormednessGuard(
        'durability',
        perIndependentKey(options, () => new DurabilityChecker()),
      ),
  },
  invariants: {
    name: 'invariants',
    summary: 'the statuses that nodes report satisfy the invariants of their system',
    functions: 'any',
    traits: {
      hasUsersRules: true,
      isStreaming: true,
      isWatched: true,
      judgesPrefixes: true,
      proof: 'statuses',
      generalPattern: 'broken invariant',
    },
    make: ({ invariants }) => new InvariantsChecker(invariants),
  },
  'settled-state': {
    name: 'settled-state',
    summary: 'the queries, commands and requests in `system.invariants` return no rows at the end',
    functions: 'any',
    traits: {
      hasUsersRules: true,
      awaits: 'rules',
      showsRepeatedWork: true,
      judgesEndState: true,
      proof: 'rows',
      quotes: 'output',
    },
    make: () => new WellFormednessGuard('settled-state', new SettledStateChecker()),
  },
  'mapreduce-output': {
    name: 'mapreduce-output',
    summary: 'each job’s output equals that of a sequential run, with every partition once',
    functions: MAPREDUCE_FUNCTIONS,
    traits: { proof: 'wrong output', generalPattern: 'wrong output' },
    make: createMapReduceOutputChecker,
  },
  draws: {
    name: 'draws',
    anomaly: 'wrong token',
    summary: 'generated tokens are distinct, and every read returns the latest one',
    functions: DRAWS_FUNCTIONS,
    traits: { proof: 'wrong token', generalPattern: 'wrong token' },
    make: ({ model: _, ...options }) => new TokenDrawChecker(options),
  },
  ticks: {
    name: 'ticks',
    anomaly: 'time went back',
    summary: 'timestamps returned by the system never decrease',
    functions: TICKS_FUNCTIONS,
    traits: { proof: 'earlier time' },
    make: createTicksChecker,
  },
  watch: {
    name: 'watch',
    summary: 'each change stream delivers every change once, in order and at the position its writer got',
    functions: WATCH_FUNCTIONS,
    traits: {
      hasKeylessOps: true,
      fields: ['delivery'],
      distinctiveFunctions: ['open'],
      proof: 'breaches',
    },
    make: (options) => new WellFormednessGuard('watch', new WatchChecker(options)),
  },
  lease: {
    name: 'lease',
    summary: 'no lock changes hands before its lease can have ended, and tokens rise',
    functions: LEASE_FUNCTIONS,
    traits: {
      hasKeylessOps: true,
      fields: ['guard'],
      distinctiveFunctions: ['renew'],
      proof: 'breaches',
    },
    make: (options) => new WellFormednessGuard('lease', new LeaseChecker(options)),
  },
  races: {
    name: 'races',
    summary: 'two requests that are sent together have an outcome that some order of them gives',
    functions: [REQUEST],
    traits: { proof: 'trials' },
    make: () => new WellFormednessGuard('races', new RacesChecker()),
  },
  answers: {
    name: 'answers',
    anomaly: 'malformed answer',
    summary: 'each response follows the protocol, and every operation type succeeds at least once',
    functions: 'any',
    traits: {
      needsRun: true,
      isStreaming: true,
      isDroppedUnlessInvalid: true,
      proof: 'wrong answer',
      generalPattern: 'malformed answer',
    },
    make: () => new WellFormednessGuard('answers', new AnswersChecker()),
  },
  'log-pattern': {
    name: 'log-pattern',
    summary: 'no line of a node’s log matches a pattern; the default pattern matches panics',
    functions: 'any',
    traits: {
      isStreaming: true,
      judgesPrefixes: true,
      proof: 'log lines',
      reports: 'failure',
      quotes: 'errors',
      generalPattern: 'forbidden log line',
    },
    make: ({ logPattern = PANIC_PATTERN, logs = () => [] }) =>
      new LogPatternChecker(new RegExp(logPattern), logs),
  },
  workload: {
    name: 'workload',
    summary: 'the history passes the `check` function of the workload module',
    functions: 'any',
    traits: { awaits: 'backlog', proof: 'own choice' },
    make: ({ check }) => new WellFormednessGuard('workload', new WorkloadCheck(check)),
  },
} satisfies { readonly [name: string]: CatalogueEntry };

export type CheckerName = keyof typeof checkerDefinitions;
export const checkersByName: { readonly [Name in CheckerName]: CatalogueEntry } = checkerDefinitions;
export const CHECKER_NAMES = Object.keys(checkerDefinitions) as CheckerName[];

/** The checks that a run or a command gets without asking for them. */
const TRAITS_OF_ADDED_CHECKS: { readonly [name: string]: CheckTraits } = {
  nodes: {
    judgesPrefixes: true,
    proof: 'exits',
    reports: 'failure',
    showsOutage: true,
    unknownIs: 'cause',
    quotes: 'errors',
    routine: 'check',
    generalPattern: 'crash',
    namesFunction: true,
  },
  recovery: {
    judgesEndState: true,
    proof: 'stall',
    reports: 'stall',
    showsOutage: true,
    unknownIs: 'effect',
    routine: 'check',
    generalPattern: 'stuck',
    namesFunction: true,
  },
  assertions: {
    reports: 'failure',
    quotes: 'output',
    generalPattern: 'failed assertion',
  },
  stall: { reports: 'stall' },
  unreadable: { judgesEndState: true, proof: 'unreadable key', isDroppedUnlessInvalid: true },
  goals: { generalPattern: 'missed goal' },
  lockstep: { showsOutage: true, unknownIs: 'cause' },
  'non-vacuity': { unknownIs: 'effect' },
  faults: { routine: 'check' },
  availability: { routine: 'measurement', proof: 'outage', reports: 'stall' },
  stats: { routine: 'measurement' },
};

/** Returns undefined unless a plan can select the check. */
export function entryOfCheck(name: string): CatalogueEntry | undefined {
  return Object.hasOwn(checkersByName, name) ? checkersByName[name as CheckerName] : undefined;
}

/** An unknown name, as in a stored verdict of another release, has no traits. */
export function traitsOfCheck(name: string): CheckTraits {
  return Object.hasOwn(TRAITS_OF_ADDED_CHECKS, name)
    ? TRAITS_OF_ADDED_CHECKS[name]!
    : (entryOfCheck(name)?.traits ?? {});
}

/** Returns the selectable checks that have a trait. */
export function checksWith(isWanted: (traits: CheckTraits) => boolean | undefined): readonly CheckerName[] {
  return CHECKER_NAMES.filter((name) => isWanted(checkersByName[name].traits));
}

function sessionCheck(name: Guarantee, summary: string): CatalogueEntry {
  return {
    name,
    summary,
    functions: SESSION_FUNCTIONS,
    traits: { followsClients: true, initial: 'register', proof: 'sessions' },
    make: ({ modelOptions, timeout, deadline }) =>
      new SessionChecker(name, { initial: modelOptions?.initial as Json | undefined, timeout, deadline }),
  };
}

/** Adds what a built-in model lacks: the meanings of the results of updates, and for `multi-register` independent keys. */
function wrapWithResults(
  model: Model,
  options: SetResultOptions & DeleteResultOptions & Pick<CheckerOptions, 'hasIndependentKeys'>,
  create: (model: Model, added: ModelOptions, isTrial: boolean, isProvisional: boolean) => Checker,
): Checker {
  if (model.name === 'multi-register' && options.hasIndependentKeys)
    return new ByKeyChecker(() => create(model, {}, false, true));
  return wrapWithDeleteResults(model, options, (one, isProvisional) =>
    wrapWithSetResults(one, options, (chosen, added, isTrial) =>
      create(chosen, added, isTrial, isProvisional),
    ),
  );
}

function perIndependentKey(
  { hasIndependentKeys }: Pick<CheckerOptions, 'hasIndependentKeys'>,
  create: () => Checker,
): Checker {
  return hasIndependentKeys ? new ByKeyChecker(create) : create();
}

function getNumericInitialValue({ initial }: ModelOptions = {}): number | undefined {
  return typeof initial === 'number' ? initial : undefined;
}

function requireModel(model: Model | undefined): Model {
  if (model === undefined) throw new RangeError('this check needs a model, and the workload has none');
  return model;
}

/** Returns the functions of a workload that the checker does not support. */
export function unsupportedFunctions(name: CheckerName, functions: readonly string[]): readonly string[] {
  const knownFunctions = checkersByName[name].functions;
  return knownFunctions === undefined || knownFunctions === 'any'
    ? []
    : functions.filter((f) => !knownFunctions.includes(f));
}
