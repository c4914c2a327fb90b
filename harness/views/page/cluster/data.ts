/** What the cluster view shows, in the inspector and in a page. Times are in ms since the start of the run. */

export type Fields = { readonly [name: string]: string | number | boolean };
/** Null removes a field. */
export type FieldChanges = { readonly [name: string]: Fields[string] | null };

/** The lane of all clients. Its fields are their open operations, by process. */
export const CLIENT_LANE = 0;

export interface ClusterData {
  /** The clients, the nodes, and then any services. */
  readonly lanes: readonly string[];
  /** One band for each node, so that of lane 1 is first. */
  readonly bands: readonly (readonly BandSection[])[];
  readonly faults: readonly BandFault[];
  readonly end: number;
  /** In order of time, and never empty. */
  readonly rows: readonly ClusterRow[];
  /** The index of the row at which the view opens. */
  readonly focus: number;
  /** When a long final wait began, in a run with faults. The view opens before that time, even if `focus` is later. */
  readonly waitStart?: number;
  /** What a scene shows. */
  readonly story?: string;
  /** Sentences that say what the view lacks. */
  readonly notes: readonly string[];
}

/** Lasts until the next section begins. */
export interface BandSection {
  readonly from: number;
  /** A member is `busy` while it runs a task. */
  readonly tone: 'leader' | 'candidate' | 'member' | 'busy' | 'paused' | 'down' | 'unknown';
  /** From the longest to the shortest, such as `leader, term 2`, `leader 2` and `L2`. */
  readonly labels: readonly string[];
}

export interface BandFault {
  readonly from: number;
  readonly until: number;
  readonly text: string;
  /** The nodes that it hits. Empty if it names none. */
  readonly nodes: readonly string[];
}

export interface ClusterRow {
  readonly time: number;
  /** A `gap` stands for rows that were left out, and a `fold` for quiet ones. */
  readonly kind:
    | 'message'
    | 'status'
    | 'op'
    | 'fault'
    | 'log'
    | 'mark'
    | 'event'
    | 'violation'
    | 'gap'
    | 'fold';
  /** For a message, its sender and its receiver. */
  readonly lanes: readonly number[];
  readonly text: string;
  /** A message is listed when it arrives or is `lost`. One that is `held` for long is also listed when it is sent. */
  readonly fate?: 'lost' | 'held';
  /** Why a message was lost, or when a late one was sent or arrives. */
  readonly remark?: string;
  readonly sent?: number;
  readonly changes?: readonly (readonly [lane: number, changes: FieldChanges])[];
  /** `quiet` repeats an earlier row and changes nothing, `turn` is a fault, a new role or a required mark, and `cited` is in the proof. */
  readonly weight?: 'quiet' | 'turn' | 'cited';
}
