/** Types for workloads. A workload defines the operations that clients perform and how their results are checked. */
import type { Model } from 'porcupine-ts';
import type { CheckerName } from '../checkers/catalogue.ts';
import type { HistoryCheck } from '../checkers/workload-check.ts';
import type { Client, Invocation, Completion, OptionValues, Unused } from '../systems/contract.ts';

/** The workload's own seeded stream of uniform random numbers. */
export interface Random {
  /** Uniform integer in [0, bound). */
  int(bound: number): number;
}

export interface WorkloadOptions {
  /** The number of keys. Each key is an independent object. */
  readonly keys: number;
  /** The weight of each function. Functions with weight 0 are never invoked. */
  readonly ops: { readonly [f: string]: number };
  /** The maximum number of steps per transaction, for transactional workloads. */
  readonly txnLength?: number;
  /** The number of writes after which a key is replaced by a new one. */
  readonly writesPerKey?: number;
  /** The maximum number of positions by which a stream starts after the newest change. */
  readonly openAhead?: number;
}

/** Generates client operations. Must be deterministic given its options and random stream. */
export interface Generator {
  /** If true, the client that has been idle longest runs next. Otherwise a few clients do all the work at low load. */
  readonly takesTurns?: boolean;
  /** If true, `final` depends on the results of listed operations. Otherwise it is called before they run. */
  readonly hasLateFinal?: boolean;
  /** Set if a user's generator has a `check`, which counts only as a member of the workload. */
  readonly hasStrayCheck?: boolean;
  next(process: number): Invocation;
  /** Called for each operation that a plan lists explicitly, so that `final` can take the operation into account. */
  listed?(invocation: Invocation): void;
  /** Called with every completion, after `fromClient`, so that later operations can match the system's state. */
  completed?(invocation: Invocation, completion: Completion): void;
  /** Returns the operations that read the final state. Each runs once after the last fault has healed. */
  final(): readonly Invocation[];
  /** Returns whether a successful final read must be repeated at once, because it has not reached the end of the data. */
  hasMore?(invocation: Invocation, completion: Completion): boolean;
  /** Returns conditional operations whose condition must hold by now. They are tried last, and are not recorded. */
  certain?(): readonly Invocation[];
  /**
   * Returns whether a completed final read shows everything that must eventually be visible. If not, the read is
   * retried while time remains. Defaults to true.
   */
  isSettled?(invocation: Invocation, completion: Completion): boolean;
  /** Returns how much such a read lacks. A run of programs waits for as long as that number falls. */
  countMissing?(invocation: Invocation, completion: Completion): number;
}

/** The functions that translate invocations to a client's format and completions back. */
export type ClientTranslation = Pick<Workload, 'toClient' | 'fromClient'>;

/** Stands between a run's load and its clients. */
export interface ClientWrapper {
  /** `connect` creates a client of the system, and may be called again to replace it. */
  wrap(connect: () => Client): Client;
}

export interface Workload {
  readonly name: string;
  readonly about: string;
  /** Function → default weight. */
  readonly functions: { readonly [f: string]: number };
  readonly defaultKeys: number;
  /** Replaces the usual defaults of a plan, in operations per second and ms. */
  readonly defaultLoad?: { readonly rate: number; readonly opTimeout: number };
  /** The operations that the system's client must support, unless the plan's weights disable them. */
  readonly needs: readonly string[];
  /** Maps function names to the client's operation names if they differ, for example `read` to `get`. */
  readonly words?: { readonly [f: string]: string };
  /** The type of its objects (`Invocation.object`). Defaults to the type that the model or the checks imply. */
  readonly object?: string | undefined;
  generator(options: WorkloadOptions, random: Random): Generator;
  /** The checkers to use if the plan specifies none. */
  readonly checks: readonly CheckerName[];
  /** The default of the plan's `settle`, in ms. */
  readonly settle?: number;
  /** Called once for each run, by a workload whose clients keep state between operations. */
  readonly clientWrapper?: () => ClientWrapper;
  /** Translates an invocation for the system's client. `fromClient` translates the completion back. */
  toClient(invocation: Invocation): Invocation;
  fromClient(invocation: Invocation, completion: Completion): Completion;
  /** An alternative translation to transactions, for clients that support `txn` but not all of `needs`. */
  readonly inTransactions?: (options: Pick<WorkloadOptions, 'keys'>) => ClientTranslation;
  /** Returns the translation for a system with these options, if it depends on them. */
  readonly fitted?: (options: OptionValues) => ClientTranslation;
  /**
   * The sequential specification of one key, with inputs and outputs as built by `checkers/linearizable/operations.ts`.
   * Without a model, only checkers that do not need one can be used.
   */
  readonly model?: Model;
  /** A check over the whole history, which runs as the check `workload`. */
  readonly check?: HistoryCheck;
  readonly unused?: readonly Unused[];
}

/** What validation and the judge know of a workload. A list of requests has only this, because it generates no load. */
export type WorkloadTraits = Omit<Workload, 'generator' | keyof ClientTranslation>;

export const generatesLoad = (workload: WorkloadTraits): workload is Workload => 'generator' in workload;
