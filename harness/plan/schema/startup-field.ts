/** The plan's `startup`: faults that are injected before the workload begins. */
import { z } from 'zod';
import type { FaultName, NemesisEntry } from '../../../nemesis/faults/index.ts';
import { nemesisEntrySchema } from '../faults/index.ts';
import { strictObjectSchema, MAX_LANES } from '../fields/fields.ts';
import { STARTUP_PHASES, type StartupPhase } from '../../hosts/host.ts';

export type StartupFaults<Entry = NemesisEntry> = { readonly [phase in StartupPhase]?: Entry[] | undefined };

/** The faults of a phase end after this many ms at the latest, so that the phase can complete. */
export const STARTUP_MS = 10_000;
/** Faults that stop a node are not among them: a program need not recover from an interrupted first start. */
export const STARTUP_FAULTS: readonly FaultName[] = ['partition', 'pause', 'delay', 'packet'];

const faultListSchema = z
  .array(nemesisEntrySchema, { error: 'a list of faults' })
  .max(MAX_LANES, { error: `at most ${MAX_LANES} faults` })
  .optional();

export const startupSchema = strictObjectSchema({
  forming: faultListSchema.describe(
    'Faults, written as in `nemesis`, from the start of the nodes until they are ready.',
  ),
  preparing: faultListSchema.describe('Faults, written as in `nemesis`, while `prepare` runs.'),
}).describe(
  'Faults before the workload of a program begins: `partition`, `pause`, `delay` and `packet`, for at most 10s in each phase.',
);

/** Converts each entry of each phase. */
export function mapStartupFaults<From, To>(
  startup: StartupFaults<From>,
  convert: (entry: From) => To,
): StartupFaults<To> {
  return Object.fromEntries(
    STARTUP_PHASES.flatMap((phase) => (startup[phase] ? [[phase, startup[phase].map(convert)]] : [])),
  );
}

export function startupEntries(startup: StartupFaults = {}): NemesisEntry[] {
  return STARTUP_PHASES.flatMap((phase) => startup[phase] ?? []);
}
