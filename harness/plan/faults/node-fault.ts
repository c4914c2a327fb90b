/** Defines the faults that hit whole nodes and have no parameter except the target. */
import { faults } from '../../../nemesis/faults/index.ts';
import { strictObjectSchema } from '../fields/fields.ts';
import type { FaultEvidence, FaultExploration } from './definition.ts';
import { drawTarget, type FaultDrawContext, type DrawnFields } from './drawing.ts';
import {
  commonScheduleFields,
  faultField,
  scheduledNodesSchema,
  TARGET_HELP,
  targetSchema,
  timingFields,
} from './fields.ts';
import { choicesForTargets, MANUAL_TIMING, type ManualFaultContext } from './manual.ts';
import { describeTarget } from './words.ts';
import type { Target } from '../../../nemesis/entry.ts';

export interface NodeFaultEffect<Name> {
  readonly fault: Name;
  readonly nodes: readonly string[];
}

export const nodeFaultEffect = {
  validate: (): [] => [],
  toEntry: <Entry extends { readonly fault: string; readonly target: unknown }, Timing>(
    { fault, target }: Entry,
    timing: Timing,
  ): { fault: Entry['fault']; target: Entry['target']; timing: Timing } => ({ fault, target, timing }),
  toEffect: <Name>({ fault, nodes }: NodeFaultEffect<Name>) => ({ fault, about: nodes.join(' '), nodes }),
  toScheduleFields: <Name>({ fault, nodes }: NodeFaultEffect<Name>) => ({ fault, nodes: [...nodes] }),
};

const drawNodeFault = (drawing: FaultDrawContext): DrawnFields => ({ target: drawTarget(drawing) });

interface NodeFaultTraits {
  /** Starts the description of an entry: `shut down` in `shut down the leader`. */
  readonly verb: string;
  /** Whether the fault has an effect even if it is healed at once. */
  readonly mayBeInstant: boolean;
  /** Replaces the defaults of a fault that every search may draw, and that takes effect at once. */
  readonly exploration?: Omit<FaultExploration, 'draw'>;
  readonly evidence?: (evidence: FaultEvidence) => string;
  /** The fault's line in the dashboard's menu. Without one, the dashboard does not offer it. */
  readonly menuLabel?: string;
}

export function defineNodeFault<Name extends 'crash' | 'pause' | 'shutdown' | 'move' | 'dns'>(
  fault: Name,
  {
    verb,
    mayBeInstant,
    exploration = { takesEffectAtOnce: true },
    evidence = () => '',
    menuLabel,
  }: NodeFaultTraits,
) {
  return {
    ...nodeFaultEffect,
    entrySchema: strictObjectSchema({
      fault: faultField(fault),
      target: targetSchema.prefault(faults[fault].defaults.target).describe(TARGET_HELP),
      ...timingFields(fault, mayBeInstant ? {} : { positive: true }),
    }),
    toPlanFields: <Entry extends { readonly timing: unknown }>({ timing: _, ...entry }: Entry) => entry,
    scheduleSchema: strictObjectSchema({
      ...commonScheduleFields(fault, !mayBeInstant),
      nodes: scheduledNodesSchema,
    }),
    describe: ({ target }: { readonly target: Target }) => `${verb} ${describeTarget(target)}`,
    evidence,
    exploration: {
      ...exploration,
      ...(mayBeInstant && { mayBeInstant }),
      draw: drawNodeFault,
    } as const,
    manualFaults: (offer: ManualFaultContext) =>
      menuLabel === undefined
        ? []
        : [
            {
              label: menuLabel,
              choices: choicesForTargets(offer, (target) => ({ fault, target, timing: MANUAL_TIMING })),
            },
          ],
  };
}
