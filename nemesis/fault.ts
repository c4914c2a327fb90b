/**
 * The interface of all faults. A fault has two steps: `resolveEffect` turns a plan entry and random choices into an *effect*, an
 * exact description of the change that names every node and link, and `start` applies the effect to a host. A recorded
 * schedule is a list of effects, so a replay needs only the second step.
 */
import { z } from 'zod';
import type { Json, NodeId } from '../systems/contract.ts';
import type { Clients } from './clients.ts';
import type { Clock } from './clock.ts';
import type { Timing } from './entry.ts';
import type { NemesisHost } from './host.ts';
import type { Holds } from './holds.ts';
import type { HeldNode } from './moments/moment.ts';
import type { TargetOptions } from './targets.ts';
import type { Skipped } from '../history/skipped.ts';

/** One entry of a plan's `nemesis` list, as resolved: names checked, defaults filled in, every time in ms. */
interface AnyEntry {
  readonly fault: string;
  readonly timing: Timing;
}

/** The exact change made to the system. `about` is a short description. */
interface AnyEffect {
  readonly fault: string;
  readonly about: string;
}

/** Fields shared by the effect schemas. */
export const effectFields = {
  about: z.string(),
  nodes: z.array(z.string()).min(1).readonly(),
  links: z
    .array(z.strictObject({ from: z.string(), to: z.string() }).readonly())
    .min(1)
    .readonly(),
  port: z.number().int().optional(),
};

/** The result of `resolveEffect`: the effect to apply, or the reason why the fault is skipped. */
export type ResolveEffectResult<E extends AnyEffect> = { readonly effect: E } | Skipped;

export interface ResolveEffectOptions extends TargetOptions {
  readonly holds: Holds;
  readonly clients: Clients;
}

export interface StartOptions {
  readonly host: NemesisHost;
  readonly holds: Holds;
  readonly clients: Clients;
  readonly clock: Clock;
  /** How long the fault will be active, in ms. */
  readonly duration: number;
  /** The node that waits at the fault's moment. */
  readonly heldNode?: HeldNode | undefined;
}

/** An active fault. */
export interface ActiveFault {
  /** The affected nodes, shown in the timeline. For a partition, the isolated side. Can be empty. */
  readonly targets: readonly NodeId[];
  /** Nodes that may legitimately halt while the fault is active, or at any later time if the fault is irreversible. */
  readonly mayHalt?: readonly NodeId[];
  /** Undoes the fault, except for changes that another fault still needs. */
  stop(): Promise<void>;
  /** Reports whether the fault took effect. Called after `stop`, even if `stop` failed. */
  observe(): FaultObservation;
}

export interface FaultObservation {
  readonly observed: boolean;
  /** The fault had nothing to affect, so there is no evidence either way. */
  readonly idle?: true;
  /** Measurements that support the observation. */
  readonly evidence: { readonly [name: string]: Json };
}

/** An entry's parameters. Distributes over unions. */
type ParametersOf<E extends AnyEntry> = E extends AnyEntry ? Omit<E, 'fault' | 'timing'> : never;

interface FaultParameter {
  readonly name: string;
  readonly about: string;
}

export interface Fault<Entry extends AnyEntry, Effect extends AnyEffect> {
  readonly name: Entry['fault'];
  readonly about: string;
  readonly parameters: readonly FaultParameter[];
  /** Default values of an entry, with times in ms. */
  readonly defaults: ParametersOf<Entry> & { readonly every: number; readonly for: number };
  /** Host methods that the fault requires. */
  readonly needs: readonly (keyof NemesisHost)[];
  /**
   * Set if the fault can start only on a running node. A node that waits at the fault's trigger (a moment) is then
   * released first.
   */
  readonly needsRunningNode?: true;
  /** The node keeps waiting at the fault's moment until the fault stops. */
  readonly prolongsWait?: true;
  /** The fault can hit a single process of a node. */
  readonly canHitProcess?: true;
  /** The fault acts on the clients, so `among` does not apply. */
  readonly hitsNoNodes?: true;
  /** Schema of an effect in a recorded schedule. */
  readonly effect: z.core.$ZodTypeDiscriminable & z.ZodType<Effect>;
  /** Returns an entry's parameters, without the timing, for the history. */
  recordedParameters(entry: Entry): { readonly [name: string]: Json };
  resolveEffect(entry: Entry, options: ResolveEffectOptions): Promise<ResolveEffectResult<Effect>>;
  /** Resolves when the fault is active. On rejection, partial changes have been undone. */
  start(effect: Effect, options: StartOptions): Promise<ActiveFault>;
}
