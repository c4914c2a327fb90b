/**
 * All that the harness says of one fault, in a file of its own: its fields in a plan and in a schedule, its mistakes,
 * its words, what exploration draws of it, and what the dashboard offers. What a fault does is in `nemesis/`.
 */
import type { z } from 'zod';
import type { Timing } from '../../nemesis/entry.ts';
import type { EffectOf, EntryOf, FaultName } from '../../nemesis/faults.ts';
import type { Json } from '../../history/op.ts';
import type { Catalogue } from '../plan/catalogue.ts';
import type { HostName } from '../plan/host-names.ts';
import type { Mistake, Path } from '../plan/mistake.ts';
import type { HandKind, Offer } from './by-hand.ts';
import type { DrawnFields, Drawing } from './drawing.ts';

/** `Written`, `Scheduled`: an entry of a plan's `nemesis` and one of its `schedule`, as parsed. */
export interface FaultFace<N extends FaultName, Written, Scheduled> {
  /** Those that can do it. */
  readonly hosts: readonly HostName[];

  /** In `nemesis`. */
  readonly written: Fields<Written>;
  /** With every default filled in. */
  toEntry(written: Written, timing: Timing): EntryOf<N>;
  /** The fields that say the same, but for the times. */
  toWritten(entry: EntryOf<N>): Omit<Written, 'every' | 'for' | 'after' | 'always' | 'on'>;
  /** Fields that don't go together or would do nothing. `entry` is as the user wrote it. */
  mistakes(entry: object, around: Around): readonly Mistake[];

  /** In `schedule`, where nothing is drawn. */
  readonly scheduled: Fields<Scheduled>;
  /** Like `mistakes`, for an entry of `schedule`. */
  scheduledMistakes?(entry: object, around: Around): readonly Mistake[];
  toEffect(scheduled: Omit<Scheduled, 'at' | 'for'>): EffectOf<N>;
  toScheduled(effect: EffectOf<N>): Omit<Scheduled, 'at' | 'for'>;

  /** An entry but its timing: `pause the leader`. */
  describe(entry: EntryOf<N>): string;
  /** The numbers that show that it took effect, in brackets after a space; empty where there are none. */
  evidence(shown: Evidence): string;

  readonly exploration: Exploration;
  /** What a person may start from the dashboard. */
  byHand(offer: Offer): readonly HandKind[];
}

type Fields<Parsed> = z.core.$ZodTypeDiscriminable & z.ZodType<Parsed>;

export type Evidence = { readonly [name: string]: Json };

/** What an entry of a plan is checked against. */
export interface Around {
  readonly path: Path;
  /** Undefined where the plan names no system that exists. */
  readonly nodes: number | undefined;
  readonly shapes: Catalogue['shapes'];
  /** Of the program that is run. */
  readonly actions: readonly string[];
}

interface Exploration {
  /** Parameters of an entry, as a plan has them; what is left out is the default. */
  draw(drawing: Drawing): DrawnFields;
  /** It has taken effect as soon as it is on; others need some traffic to show it. */
  readonly isAtOnce?: true;
  /** It may also be on during the whole run. */
  readonly mayBeAlways?: true;
  /** It may also be over as soon as it began. */
  readonly mayBeInstant?: true;
  /** It takes away what a node was right to rely on: drawn only where a plan asks for it. */
  readonly onlyIfAsked?: true;
  /** What it does only a plan can say. */
  readonly isNeverDrawn?: true;
  /** How many nodes it needs; 1 unless told. */
  readonly leastNodes?: number;
}
