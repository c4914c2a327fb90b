/** What the harness supplies so that the nemesis can run procedures. */
import type { Effect, NemesisEntry } from '../faults/index.ts';
import type { ActionValues } from '../host.ts';
import type { Procedure } from './contract.ts';

/** The fault that a call of `inject` asks for. `duration` is in ms. */
export type FaultRequest = { readonly duration: number } & (
  | { readonly entry: NemesisEntry }
  | { readonly effect: Effect }
);

/** The functions that parse or check an argument of a tool throw if it is wrong. */
export interface LoadedProcedure {
  readonly run: Procedure;
  parseFault(fields: unknown): FaultRequest;
  parseDuration(duration: unknown): number;
  checkAction(action: string, values: ActionValues): void;
  /** Returns the line of the user's code on the stack of `error`, or else the module, as `failover.mjs:3`. */
  placeOf(error: unknown): string;
}

export interface ProcedureSupport {
  /** By the path of the module. A script needs no loading. */
  readonly modules: ReadonlyMap<string, LoadedProcedure | 'script'>;
  /** How long a procedure may go on after the other faults of a run were healed, in ms. */
  readonly stallLimit: number;
  /** The source of `random` for a scheduled procedure that has no seed of its own. */
  readonly seed: number;
  /** Aborts if the run will have no final operations, so that no procedure needs to finish. */
  readonly abortSignal: AbortSignal;
}
