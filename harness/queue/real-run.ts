/** Runs a seed on real processes. A failing run is returned with its folder, since it may not be reproducible. */
import { readFileSync } from 'node:fs';
import { parseSchedule } from '../../nemesis/index.ts';
import { outcomeOfRun } from '../explore/outcome.ts';
import type { Plan } from '../plan/index.ts';
import { runPlan } from '../runner/run.ts';
import { RunFolder } from '../store/run-folder.ts';
import { packFolder } from './packed-folder.ts';
import { packedPlan, type SeedResult } from './wire.ts';

/** Rejects if aborted, so that another worker runs the seed. */
export async function runReally(plan: Plan, out: string, signal: AbortSignal): Promise<SeedResult> {
  const begin = performance.now();
  const { folder, verdict } = await runPlan(plan, {
    ...{ out, signal, onEvent: () => undefined, reproduce: () => [] },
  });
  signal.throwIfAborted();
  const read = parseSchedule(readFileSync(new RunFolder(folder).schedule, 'utf8'));
  const schedule = 'schedule' in read ? read.schedule : [];
  const outcome = outcomeOfRun(verdict, schedule, performance.now() - begin);
  if (verdict.verdict !== 'invalid') return { outcome };
  return { outcome, run: { folder: packFolder(folder), plan: packedPlan(plan) } };
}
