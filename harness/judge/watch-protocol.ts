/** What a run and the thread that watches its history say to each other. */
import type { CheckerName } from '../../checkers/catalogue.ts';
import type { Level } from '../../checkers/transactions/levels.ts';
import type { FoundViolation, OnlineProgress } from '../../checkers/linearizable/online.ts';
import type { OwnWorkload } from '../../workloads/own.ts';
import type { Explanation } from '../explain/index.ts';

export interface WatchOptions {
  /** The history, which is there already and grows. */
  readonly file: string;
  /** Whose model is checked. */
  readonly workload: { readonly name: string; readonly own?: OwnWorkload | undefined };
  /** The name of the one whose invariants are. */
  readonly system: string;
  readonly checks: readonly CheckerName[];
  /** What transactions should be. */
  readonly isolation?: Level | undefined;
  /** For a live observer: also tells how far it has come, and why a violation is one. */
  readonly tells?: boolean;
  /** Of a system that has it from its plan; of others it is looked up. */
  readonly leaderRole?: string;
}

export type { FoundViolation as SeenViolation } from '../../checkers/linearizable/online.ts';
export type { OnlineProgress as WatchProgress } from '../../checkers/linearizable/online.ts';

export type WatchNews =
  | { readonly kind: 'violation'; readonly violation: FoundViolation }
  /** At most a few times a second. */
  | { readonly kind: 'progress'; readonly progress: OnlineProgress }
  /** In words, from the history so far; of a violation that there are words for. */
  | { readonly kind: 'explained'; readonly explanation: Explanation };
