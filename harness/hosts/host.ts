/**
 * A host runs the nodes of a system and carries what they and the clients say to each other. The
 * runner knows hosts only by this.
 */
import type { ClientEnv, Json, NodeId, OptionValues } from '../../systems/contract.ts';
import type { NemesisHost, NodeState } from '../../nemesis/host.ts';

export interface HostOptions {
  /** Name of the system in `systems/index.ts`; or the path (`/…`, `./…`) or `file:` URL of a module that exports `system`. */
  readonly system: string;
  readonly bugs: readonly string[];
  readonly options: OptionValues;
  readonly nodes: readonly NodeId[];
  /** Each node gets `<directory>/<id>/` for its data (`data/`) and its log (`node.log`). */
  readonly directory: string;
  /** Nodes draw their randomness from streams derived of this. */
  readonly seed: number;
  /** Called when a node ends by itself. */
  readonly onEvent: (event: HostEvent) => void;
  /** Marks of which to say, once each, which node was the first to reach it, from its very start on. */
  readonly marks?: readonly string[];
  readonly onMark?: (mark: string, node: NodeId) => void;
  /** A connection to `node`, or to a link to it, that is not of this run was closed. */
  readonly onStranger?: (node: NodeId) => void;
  /** Fires when the run is interrupted; the host then stops waiting for nodes to become ready. */
  readonly signal?: AbortSignal;
  /** ms since the start of the run. */
  readonly now?: () => number;
  /** A node did what its protocol does not know; the first time of its kind. */
  readonly onMisfit?: (node: NodeId, what: string) => void;
}

export interface HostEvent {
  readonly node: NodeId;
  readonly state: NodeState;
  /** What the node or the operating system said of it. */
  readonly reason: string;
  /** Whether the node ended before a restart was complete. Undefined if the host does not know. */
  readonly isRestarting?: boolean;
}

/** What became of a message. `down`: the receiver was down. */
export type Fate = 'ok' | 'cut' | 'lost' | 'down';

export interface SaidMessage {
  readonly fate: Fate;
  /** When it was sent, and when it arrived or was lost; ms as of `performance.now()`. */
  readonly sent: number;
  readonly at: number;
  /** Of the history, where it is from or to a client. */
  readonly process: number | undefined;
  /** JSON: `src`, `dest`, `body`. Clients are `c0`, `c1`, … */
  readonly message: string;
}

export interface Host extends NemesisHost {
  /**
   * An env for a new logical client. Its randomness derives from `seed`; `client`: whose place it takes, from 0;
   * `process`: as it is called in the history.
   */
  clientEnv(seed: number, client?: number, process?: number): ClientEnv;
  /** What nodes have said to each other so far, where the host knows a message from another. */
  traffic?(): Json;
  /** The latest of what nodes and clients said to each other, where the host can only tell in the end. */
  messages?(): Promise<Iterable<SaidMessage>>;
  /** From now on the network loses, doubles and reorders nothing and is not slow; where it ever did. */
  calm?(): void;
  /** Ends every node and everything else the host started; resolves when all of it is gone. Never rejects. */
  stop(): Promise<void>;
}
