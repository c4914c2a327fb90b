/**
 * The interface between Raft and the state machine it replicates: log commands and the state they produce. Raft depends
 * on nothing else, so other systems can reuse the same log.
 */
import type { Json } from '../contract.ts';
import type { EntryTraits } from '../kit/log.ts';
import type { Outcome } from '../kit/session-protocol.ts';

export type Command = readonly [f: string, ...parts: readonly Json[]];

/** A log entry. A null command is the no-op with which a leader starts its term. */
export type Entry = readonly [term: number, command: Command | null];

export type State = { readonly [part: string]: Json };

/** A deterministic state machine: all nodes that applied the same entries have the same state. */
export interface Machine {
  /** Applies the command at log index `index`. `replay` is true if the node applied it before a restart. */
  apply(index: number, command: Command, replay?: boolean): Outcome;
  dump(): State;
  /** Restores a state that passed `isState`. */
  restore(state: State): void;
}

export interface ReplicatedService<M extends Machine> {
  readonly machine: M;
  readonly entries: EntryTraits<Entry>;
  readonly isState: (json: Json | undefined) => boolean;
}
