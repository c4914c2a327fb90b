/**
 * A subject is what a campaign tests: a plan, a command or the tests of a Go package. It runs one case at a time or
 * several, here or on the workers of a queue. Every subject returns the same kind of outcome, which is plain JSON.
 */
import type { CodeFrame } from '../../platform/node/busy-stack.ts';
import type { Verdict } from '../../checkers/types.ts';
import type { Finding } from '../judge/findings/finding.ts';
import type { InputDigests } from '../store/inputs.ts';
import type { Undecided } from '../judge/findings/decision.ts';
import type { Caveat } from '../../checkers/caveats.ts';
import type { OperationCount } from '../../checkers/run/operation-table.ts';

export interface Subject<Case, Result extends Judged> {
  /** Resolves with `aborted` if `signal` aborts. A rejection is an error in Faultline, which ends the campaign. */
  run(testCase: Case, signal: AbortSignal): Promise<Outcome<Result>>;
}

export type Outcome<Result extends Judged = Judged> =
  | Result
  /**
   * The run threw or its thread died, so there is no verdict. `isUsers`: the user's own code caused the error. `isOwnExit`: the program
   * under test, or a command of its plan, has exited during the start.
   */
  | {
      readonly kind: 'crashed';
      readonly error: string;
      readonly isUsers?: true;
      readonly isOwnExit?: true;
      /** A fault is aimed at a function that the program does not have. */
      readonly lacksFunction?: true;
      readonly folder?: string;
    }
  /** The run exceeded `limit` ms of wall time, and was ended. `stack` is the user's code in which a simulation was busy, unless its time `isAdvancing`. */
  | {
      readonly kind: 'hung';
      readonly limit: number;
      readonly stack?: readonly CodeFrame[];
      readonly isAdvancing?: true;
    }
  /** The run was aborted and is not counted. */
  | { readonly kind: 'aborted' };

export interface LocatedFinding extends Finding {
  /** The source location, such as `config.go:601`. */
  readonly place?: string;
  /** The end of the log of a failed start. */
  readonly excerpt?: readonly string[] | undefined;
  /** The Go test or subtest. */
  readonly test?: string;
  /** The entries of `--known` that match the finding without being its signature. */
  readonly wideEntries?: readonly string[];
}

/** A run that has a verdict. Each subject adds its own details. */
export interface Judged {
  readonly kind: 'judged';
  readonly verdict: Verdict;
  readonly findings: readonly LocatedFinding[];
  /** The reasons for an unknown verdict. The most likely cause of the others comes first. */
  readonly undecided: readonly (Finding & Undecided)[];
  /** Set if no test ran, or if the search has abandoned the run. Such a run counts neither for nor against a campaign. */
  readonly isSkipped?: true;
  /** Virtual time in ms. */
  readonly virtual: number;
  /** The number of client operations, and of simulated events. */
  readonly ops?: number;
  readonly events?: number;
  readonly operations?: readonly OperationCount[] | undefined;
  /** The injected faults and their overlapping pairs, such as `crash+disk`. */
  readonly faults?: readonly string[];

  readonly caveats?: readonly Caveat[];
  /** The recording of a run that was not valid. A simulation has none, because it is cheap to repeat. */
  readonly folder?: string;
  /** Digests of the programs and files that the run read, by path. Those of the subject's earlier runs are left out. */
  readonly inputs?: InputDigests;
}

/** Returns the folder that was kept for a run, if any. */
export function folderOf(outcome: Outcome): string | undefined {
  return 'folder' in outcome ? outcome.folder : undefined;
}
