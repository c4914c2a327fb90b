/** Worker thread that records or shrinks a run and packs its folder for transfer. */
import { loadCatalogue, stringifyPlan, type Plan } from '../plan/index.ts';
import { runPlan } from '../runner/run.ts';
import { recordShrunk } from '../shrink/record.ts';
import { shrinkRun } from '../shrink/shrink.ts';
import { packFolder } from './packed-folder.ts';
import { packedPlan, type PackedRun } from './wire.ts';

/** Time limit for shrinking each kind of violation, the same as in a local exploration. */
const SHRINK_MS = 60_000;

export interface FolderTask {
  readonly kind: 'record' | 'shrink';
  readonly plan: Plan;
  /** Where run folders go. */
  readonly out: string;
}

/** Returns undefined if there is no violation to shrink. */
export default async function make({ kind, plan, out }: FolderTask): Promise<PackedRun | undefined> {
  // The receiving machine adds its own reproduction commands.
  const reproduce = (): readonly string[] => [];
  if (kind === 'record') {
    const { signal } = new AbortController();
    const { folder } = await runPlan(plan, { out, signal, onEvent: () => undefined, reproduce });
    return { folder: packFolder(folder), plan: packedPlan(plan) };
  }
  const catalogue = await loadCatalogue([{ text: stringifyPlan(plan), file: 'plan.yaml' }]);
  const shrunk = await shrinkRun(plan, { catalogue, budget: SHRINK_MS });
  if (shrunk === undefined) return undefined;
  const { folder } = await recordShrunk(shrunk, { out, reproduce });
  return { folder: packFolder(folder), plan: packedPlan(shrunk.smallest.plan) };
}
