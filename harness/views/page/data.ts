/** The data that pages embed as JSON for their script. Times are in ms since the start of the run. */
import type { ClusterData } from './cluster/data.ts';

export interface ScriptData {
  readonly run?: RunData;
  /** `later` says that the data follows the script, in the element `late-cluster`. */
  readonly cluster?: ClusterData | 'later' | undefined;
  readonly why?: readonly WhyChart[];
  readonly growth?: readonly GrowthChart[];
}

export interface RunData {
  readonly counterexample: Counterexample | null;
  /** The operations around the violation. Null unless the verdict is invalid. */
  readonly history: HistoryExcerpt | null;
  readonly series: TimeSeries;
  readonly faults: readonly FaultWindow[];
  /** Longest first. */
  readonly outages?: readonly OutageWindow[];
  /** Null if no node has a log. */
  readonly logs: NodeLogs | null;
}

export interface Interval {
  readonly from: number;
  readonly until: number;
}

/** How many runs failed after branching from the original run at each time. */
export interface WhyChart {
  /** The ID of the chart's element. */
  readonly id: string;
  readonly points: readonly { readonly at: number; readonly runs: number; readonly failed: number }[];
  /** The end of the failing run. */
  readonly end: number;
  /** The interval in which the failure became inevitable. */
  readonly interval: Interval | null;
}

/** Counts that grow during a campaign. */
export interface GrowthChart {
  /** The ID of the chart's element. */
  readonly id: string;
  /** Numbers of seeds, in ascending order. */
  readonly seeds: readonly number[];
  /** Each line has one value for each entry of `seeds`. */
  readonly lines: readonly { readonly name: string; readonly values: readonly number[] }[];
}

/** Throughput and latency over time. `buckets` is empty if nothing was recorded. */
export interface TimeSeries {
  readonly width: number;
  /** The end of the last bucket, which may be narrower or wider than the others. */
  readonly end: number;
  readonly buckets: readonly Bucket[];
  /** Single operations, in the order of their invocations. */
  readonly points?: readonly LatencyPoint[];
}

export type LatencyPoint = readonly [invokedAt: number, latency: number, outcome: 'ok' | 'fail' | 'info'];

export interface OutageWindow extends Interval {
  /** In words, and without the time that does not count. */
  readonly length: string;
  readonly majority: readonly string[];
  /** The fault that it followed. */
  readonly after: string | null;
}

/** The part of the history around a violation. */
export interface HistoryExcerpt {
  /** False if the history has no timestamps. Op indexes then serve as positions on the axis. */
  readonly hasTimes: boolean;
  /** The ID of the operation that is most relevant to the violation. */
  readonly focus: number;
  /** Consecutive operations, in invocation order. Never empty. */
  readonly operations: readonly HistoryOperation[];
  /** The operations that the violation refers to, including those outside `operations`. */
  readonly involved: readonly HistoryOperation[];
  /** The period in which `operations` contains every invocation. A null end is the start or end of the history. */
  readonly complete: { readonly from: number | null; readonly until: number | null };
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
  /** The weakest isolation level that the anomaly violates. */
  readonly level: string;
  readonly transactions: readonly {
    /** What all proofs of the page call it, such as `T2`. */
    readonly name: string;
    /** The index of its invocation. */
    readonly id: number;
    readonly process: number;
    readonly steps: string;
    /** Where the transaction is in the history: its op indices, node and times. */
    readonly origin: string;
  }[];
  readonly sentences: readonly string[];
  /** The dependency cycle as a text drawing. Empty if there is no cycle. */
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
  /** Total number of operations on the key. */
  readonly of: number;
  readonly minimal: boolean;
  readonly blocked: number;
  /**
   * The size of the whole proof, of which the page may draw only the end. `context` has the ids of the operations that help a reader,
   * but that the proof does not need.
   */
  readonly size: { readonly operations: number; readonly context: readonly number[] };
  /** Says what precedes `operations`, if they do not show the violation from the initial state. */
  readonly start?: string;
  /** The counterexample's operations, in invocation order. */
  readonly operations: readonly Operation[];
  /** Possible linearizations of the operations before the blocked one. */
  readonly orders: readonly LinearizationOrder[];
  /** A guarantee of sessions has no orders to step through, but a proof in words. */
  readonly proof?: { readonly kind: string; readonly sentences: readonly string[] };
}

export interface Operation {
  /** `id` is the index of the invocation, and `end` the index of the completion, if known. */
  readonly id: number;
  readonly end: number | null;
  readonly process: string;
  readonly text: string;
  /** False if the operation only gives context and is not needed for the proof. */
  readonly needed?: boolean;
  readonly node: string | null;
  readonly from: number;
  /** Null if the operation never completed or its outcome is unknown. */
  readonly until: number | null;
}

/** A linearization. The first step is the initial state. */
export interface LinearizationOrder {
  readonly steps: readonly OrderStep[];
}

export interface OrderStep {
  /** The operation applied in this step. Undefined in the first step. */
  readonly operation?: number;
  readonly state: string;
  /** States that any valid order can reach with this many operations. `more` is true if the list is truncated. */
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
  /** Latency in ms. Null if no operation succeeded. */
  readonly p50: number | null;
  readonly p99: number | null;
}

export interface FaultWindow {
  readonly name: string;
  readonly targets: readonly string[];
  readonly about: string;
  readonly from: number;
  readonly until: number;
  /** Set if the run ended during the fault. `until` is then the end of the run. */
  readonly isActive?: boolean;
  readonly ok: number;
  readonly fail: number;
  readonly info: number;
  /** The links that a partition cut, each as `[from, to]`. */
  readonly links?: readonly (readonly string[])[];
}

export interface LogLine {
  readonly time: number;
  readonly text: string;
}

/** The logs of all nodes, merged in order of time. Of long logs, only the lines near the violation are included. */
export interface NodeLogs {
  readonly nodes: readonly string[];
  readonly lines: readonly NodeLogLine[];
  /** The number of lines in the complete logs. */
  readonly total: number;
  /** The periods of which lines are missing. */
  readonly gaps: readonly LogGap[];
}

export interface NodeLogLine extends LogLine {
  /** An index of `NodeLogs.nodes`. */
  readonly node: number;
}

export interface LogGap extends Interval {
  readonly node: number;
  readonly lines: number;
}
