/** Runs a shrunk plan of a program several times in real time, and counts how often the violation occurs. */
import { revalidate } from '../../plan/revalidate.ts';
import { systemEntryOf } from '../../plan/catalogue/system-entry.ts';
import { defaultHost } from '../../plan/host-of.ts';
import type { Catalogue } from '../../plan/index.ts';
import { selectTrialRunner } from '../../run/plan/trial/index.ts';
import type { ShrinkResult } from './shrink.ts';
import { matchingFinding } from '../recording/same-failure.ts';

export interface RealTimeConfirmation {
  readonly host: string;
  readonly runs: number;
  /** Number of runs that showed the violation. */
  readonly shown: number;
  /** Number of inconclusive runs. Absent if there were none. */
  readonly unknown?: number;
}

/** Runs the shrunk plan up to `times` times in real time. Returns undefined if no run was made. */
export async function confirmInRealTime(
  { smallestRun: { plan }, violation }: ShrinkResult,
  times: number,
  catalogue: Catalogue,
  signal: AbortSignal,
  onStart?: () => void,
): Promise<RealTimeConfirmation | undefined> {
  const host = selectTrialRunner(plan).isDeterministic
    ? defaultHost(systemEntryOf(plan, catalogue), catalogue.hosts)
    : plan.host;
  const real = revalidate({ ...plan, host }, catalogue).plan;
  if (real === undefined || selectTrialRunner(real).isDeterministic) return undefined;
  let runs = 0;
  let reproducedCount = 0;
  let unknown = 0;
  while (runs < times && !signal.aborted) {
    if (runs === 0) onStart?.();
    const run = await selectTrialRunner(real).run(real, {
      signal,
      replaySettings: { rerun: { of: undefined } },
    });
    if (signal.aborted) break;
    runs++;
    if (matchingFinding(run, violation) !== undefined) reproducedCount++;
    else if (run.verdict === 'unknown') unknown++;
  }
  return runs === 0 ? undefined : { host, runs, shown: reproducedCount, ...(unknown > 0 && { unknown }) };
}
