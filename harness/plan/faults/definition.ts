/**
 * The harness's definition of a fault, one file per fault: plan and schedule fields, validation, descriptions, random
 * generation for exploration, and dashboard options. The fault itself is implemented in `nemesis/`.
 */
import type { z } from 'zod';
import type { Timing } from '../../../nemesis/entry.ts';
import type { EffectOf, EntryOf, FaultName } from '../../../nemesis/faults/index.ts';
import type { Json } from '../../../history/op.ts';
import type { Catalogue } from '../fields/catalogue.ts';
import type { Diagnostic, Path } from '../fields/diagnostic.ts';
import type { ManualFaultKind, ManualFaultContext } from './manual.ts';
import type { DrawnFields, FaultDrawContext } from './drawing.ts';

/** `Written` is a parsed entry of a plan's `nemesis`, and `Scheduled` a parsed entry of its `schedule`. */
export interface FaultDefinition<N extends FaultName, Written, Scheduled> {
  /** Schema of an entry in `nemesis`. */
  readonly entrySchema: FieldsSchema<Written>;
  /** Converts a parsed entry to a nemesis entry with all defaults filled in. */
  toEntry(written: Written, timing: Timing): EntryOf<N>;
  /** The inverse of `toEntry`, without the timing fields. */
  toPlanFields(
    entry: EntryOf<N>,
  ): Omit<Written, 'every' | 'for' | 'after' | 'always' | 'on' | 'until' | 'round'>;
  /** Reports fields that conflict or would have no effect. `entry` is the raw user input. */
  validate(entry: object, validationContext: ValidationContext): readonly Diagnostic[];

  /** Schema of an entry in `schedule`, which has no random values. */
  readonly scheduleSchema: FieldsSchema<Scheduled>;
  /** Like `validate`, for an entry of `schedule`. */
  validateScheduled?(entry: object, validationContext: ValidationContext): readonly Diagnostic[];
  toEffect(scheduled: Omit<Scheduled, 'at' | 'for'>): EffectOf<N>;
  toScheduleFields(effect: EffectOf<N>): Omit<Scheduled, 'at' | 'for'>;

  /** Describes an entry without its timing: `pause the leader`. */
  describe(entry: EntryOf<N>): string;
  /** Formats the evidence that the fault took effect, in parentheses after a space. Empty if there is none. */
  evidence(shownEvidence: FaultEvidence): string;

  readonly exploration: FaultExploration;
  /** Returns the manual faults that the dashboard offers. */
  manualFaults(offer: ManualFaultContext): readonly ManualFaultKind[];
}

type FieldsSchema<Parsed> = z.core.$ZodTypeDiscriminable & z.ZodType<Parsed>;

export type FaultEvidence = { readonly [name: string]: Json };

/** Context for validating a plan entry. */
export interface ValidationContext {
  readonly path: Path;
  /** Number of nodes, or undefined if the plan names an unknown system. */
  readonly nodes: number | undefined;
  readonly shapes: Catalogue['shapes'];
  /** The actions that the program under test defines. */
  readonly actions: readonly string[];
  /** Whether the plan has `system.membership`. */
  readonly hasMembership: boolean;
  /** Whether the nodes are external programs, with real files and sockets. */
  readonly runsPrograms: boolean;
  /** Whether the nodes are programs, real or simulated. */
  readonly isProgram: boolean;
}

export interface FaultExploration {
  /** Generates random parameters in plan syntax. Omitted fields take their defaults. */
  draw(drawing: FaultDrawContext): DrawnFields;
  /** The fault takes effect as soon as it starts. Other faults need traffic to be observed. */
  readonly takesEffectAtOnce?: true;
  /** The fault may be generated as active during the whole run. */
  readonly mayBeAlways?: true;
  /** The fault may be generated with a duration of zero. */
  readonly mayBeInstant?: true;
  /** Generated only if the plan asks for the fault, because it breaks a guarantee that nodes may rely on. */
  readonly isOptIn?: true;
  /** Generated only if the plan names the fault: `all` leaves it out, because many correct systems do not survive it. */
  readonly mustBeNamed?: true;
  /** Never generated, because only a plan can supply the parameters. */
  readonly isNeverDrawn?: true;
  /** Minimum number of nodes. Defaults to 1. */
  readonly minNodes?: number;
}
