/** The definitions of all faults, by name. */
import { z } from 'zod';
import type { FaultName } from '../../../nemesis/faults/index.ts';
import { clock } from './clock.ts';
import { crash } from './crash.ts';
import { delay } from './delay.ts';
import { disk } from './disk.ts';
import { dns } from './dns.ts';
import { doFault } from './do.ts';
import type { FaultDefinition } from './definition.ts';
import { flip } from './flip.ts';
import { hold } from './hold.ts';
import { move } from './move.ts';
import { packet } from './packet.ts';
import { partition } from './partition.ts';
import { pause } from './pause.ts';
import { powerLoss } from './power-loss.ts';
import { procedure } from './procedure.ts';
import { quiet } from './quiet.ts';
import { rejoin } from './rejoin.ts';
import { shutdown } from './shutdown.ts';
import { stall } from './stall.ts';
import { upgrade } from './upgrade.ts';

const definitionsByFaultName = {
  partition,
  pause,
  crash,
  'power-loss': powerLoss,
  shutdown,
  upgrade,
  delay,
  packet,
  move,
  dns,
  clock,
  disk,
  flip,
  do: doFault,
  quiet,
  stall,
  hold,
  rejoin,
  procedure,
};

type PlanFaultFields<N extends FaultName> = z.output<(typeof definitionsByFaultName)[N]['entrySchema']>;
type ScheduledFields<N extends FaultName> = z.output<(typeof definitionsByFaultName)[N]['scheduleSchema']>;
export type PlanFaultEntry = PlanFaultFields<FaultName>;
export type ScheduledEntry = ScheduledFields<FaultName>;

type FaultDefinitions = {
  readonly [N in FaultName]: FaultDefinition<N, PlanFaultFields<N>, ScheduledFields<N>>;
};
export const faultDefinitions: FaultDefinitions = definitionsByFaultName;

export function definitionOf<N extends FaultName>(
  fault: N,
): FaultDefinition<N, PlanFaultFields<N>, ScheduledFields<N>> {
  return faultDefinitions[fault];
}

const allDefinitions = Object.values(definitionsByFaultName);

/** An entry of a plan's `nemesis`. */
export const nemesisEntrySchema: z.ZodType<PlanFaultEntry> = faultUnion(
  allDefinitions.map(({ entrySchema }) => entrySchema),
  'a mapping such as { fault: pause, target: one, every: 5s, for: 1s }',
);

/** An entry of a plan's `schedule`. */
export const scheduleEntrySchema: z.ZodType<ScheduledEntry> = faultUnion(
  allDefinitions.map(({ scheduleSchema }) => scheduleSchema),
  'a mapping such as { at: 1s, for: 300ms, fault: pause, nodes: [n1] }',
);

function faultUnion<Schema extends z.core.$ZodTypeDiscriminable>(
  [first, ...others]: readonly Schema[],
  error: string,
) {
  return z.discriminatedUnion('fault', [first!, ...others], { error });
}
