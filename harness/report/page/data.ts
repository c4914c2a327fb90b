/** What a report's page is drawn from: JSON inside the page. Times in ms since the run began. */

export interface ReportData {
  /** The plan's name; of a bare history where it is. */
  readonly plan: string;
  /** What was judged, when and where, on a line. */
  readonly about: string;
  readonly verdict: Verdict;
  readonly explanation: { readonly pattern: string; readonly sentences: readonly string[] } | null;
  readonly checks: readonly {
    readonly checker: string;
    readonly verdict: Verdict;
    readonly summary: string;
  }[];
  readonly counterexample: Counterexample | null;
  /** Null unless the verdict is invalid. */
  readonly history: HistoryExcerpt | null;
  /** Why transactions are not as isolated as they should be. */
  readonly proofs: readonly TransactionProof[];
  /** What was said for the operations that tell most; empty where no messages were kept. */
  readonly diagrams: readonly Diagram[];
  /** `[]` where nothing was recorded. */
  readonly series: { readonly width: number; readonly buckets: readonly Bucket[] };
  readonly faults: readonly FaultWindow[];
  /** Null of a bare history. */
  readonly planText: string | null;
  readonly environment: { readonly [name: string]: string };
  readonly reproduce: readonly string[];
  /** Of each node, what it logged around the counterexample. */
  readonly logs: { readonly [node: string]: readonly LogLine[] };
}

/** A contiguous part of the history around a violation. */
export interface HistoryExcerpt {
  /** False if the history has no timestamps. Op indexes then serve as positions on the axis. */
  readonly hasTimes: boolean;
  /** The ID of the operation on which the view is centered. */
  readonly focus: number;
  /** Ordered by invocation, and never empty. */
  readonly operations: readonly HistoryOperation[];
  /** The operations that the violation refers to, including those outside `operations`. */
  readonly involved: readonly HistoryOperation[];
}

export interface HistoryOperation {
  /** The index of the invocation. */
  readonly id: number;
  readonly process: string;
  readonly key: string | null;
  readonly text: string;
  readonly outcome: 'ok' | 'fail' | 'info';
  readonly node: string | null;
  readonly from: number;
  /** Null if the operation never completed. */
  readonly until: number | null;
  readonly isInvolved: boolean;
}

export type Verdict = 'valid' | 'invalid' | 'unknown';

export interface TransactionProof {
  readonly name: string;
  /** The weakest level that it rules out. */
  readonly level: string;
  /** Of which the sentences speak as T1, T2, …. */
  readonly transactions: readonly {
    readonly process: number;
    readonly steps: string;
    /** Op indices, node and times. */
    readonly origin: string;
  }[];
  readonly sentences: readonly string[];
  /** The circle in which they go, drawn in characters; empty where there is none. */
  readonly picture: readonly string[];
}

export interface Diagram {
  readonly title: string;
  readonly lines: readonly {
    readonly text: string;
    readonly kind: 'head' | 'message' | 'lost' | 'note';
  }[];
}

export interface Counterexample {
  readonly key: string;
  /** How many operations the key had in all. */
  readonly of: number;
  readonly minimal: boolean;
  readonly blocked: number;
  /** By when they were invoked. */
  readonly operations: readonly Operation[];
  /** Each way in which all before the blocked one can be put in order. */
  readonly orders: readonly Order[];
}

export interface Operation {
  /** Index of its invocation, and of its completion, if that is known. */
  readonly id: number;
  readonly end: number | null;
  readonly process: string;
  readonly text: string;
  /** False: the violation shows without it too; it tells what went before. */
  readonly needed?: boolean;
  readonly node: string | null;
  readonly from: number;
  /** Null: never completed, or with an unknown outcome. */
  readonly until: number | null;
}

/** One after another; the first step is before any. */
export interface Order {
  readonly steps: readonly Step[];
}

export interface Step {
  /** Undefined in the first. */
  readonly operation?: number;
  readonly state: string;
  /** All that the object could be once so many operations are in order, whichever they are; this order is one way. */
  readonly reachable: { readonly states: readonly string[]; readonly more: boolean };
  readonly remaining: readonly {
    readonly operation: number;
    readonly why: string;
    readonly possible: boolean;
  }[];
}

export interface Bucket {
  readonly ok: number;
  readonly fail: number;
  readonly info: number;
  /** ms; null where nothing succeeded. */
  readonly p50: number | null;
  readonly p99: number | null;
}

export interface FaultWindow {
  readonly name: string;
  readonly targets: readonly string[];
  readonly about: string;
  readonly from: number;
  readonly until: number;
  readonly ok: number;
  readonly fail: number;
  readonly info: number;
  /** ms until the first ok of an operation invoked after its start; null: none. */
  readonly firstOk: number | null;
}

export interface LogLine {
  readonly time: number;
  readonly text: string;
}
