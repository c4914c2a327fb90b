/** The messages between a run and its online checker thread. */
import type { CheckerName } from '../../../checkers/catalogue.ts';
import type { RequestedLevel } from '../../../checkers/transactions/levels.ts';
import type { FoundViolation, OnlineProgress } from '../../../checkers/linearizable/online.ts';
import type { AppendedRange } from '../../../history/history-file.ts';
import type { OwnWorkload } from '../../../workloads/own.ts';
import type { Plan } from '../../plan/plan.ts';
import type { Explanation } from '../explain/index.ts';

export interface OnlineThreadOptions {
  /** The history file, which must exist and is still being written. */
  readonly file: string;
  /** The workload that supplies the model. */
  readonly workload: { readonly name: string; readonly own?: OwnWorkload | undefined };
  /** The name of the system that supplies the invariants. */
  readonly system: string;
  /** Supplies the invariants instead, if it describes or extends a program. */
  readonly plan?: Plan;
  readonly checks: readonly CheckerName[];
  /** The expected isolation level. */
  readonly isolation?: RequestedLevel | undefined;
  /** Whether to also send progress and explanations, for a live observer. */
  readonly tells?: boolean;
  /** Set if the plan defines the leader role. Otherwise the role is looked up in the system. */
  readonly leaderRole?: string;
}

export type { FoundViolation as SeenViolation } from '../../../checkers/linearizable/online.ts';
export type { OnlineProgress as OnlineThreadProgress } from '../../../checkers/linearizable/online.ts';

export interface OnlineThreadApi {
  readonly events: { grown(appendedRange: AppendedRange): void };
}

export interface OnlineThreadOwner {
  readonly events: {
    violation(violation: FoundViolation): void;
    /** Sent at most a few times per second. */
    progress(progress: OnlineProgress): void;
    /** An explanation of the violation based on the history so far. Sent only if one is available. */
    explained(explanation: Explanation): void;
  };
}
