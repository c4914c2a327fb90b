/** After the seeds of `exec` or `go-test`: runs their failures again, and shrinks their holds. */
import { resolve } from 'node:path';
import { statusLine } from '../../../platform/text/status-line.ts';
import { examineFailure, type ExaminedFailure } from '../../diagnose/replay/confirm.ts';
import { updateLatestLink } from '../../store/run-folder.ts';
import { shrinkProgressText } from '../../views/terminal/seed-lines.ts';
import { stderr } from '../output.ts';

export interface FailedSeed {
  readonly folder: string;
  /** Such as `seed 7`. */
  readonly name: string;
  readonly shrinks: boolean;
}

/** No run starts after this many ms for one failure, or after that many for all. */
const [BUDGET_MS, TOTAL_BUDGET_MS] = [60_000, 150_000];
const LOG_EVERY_MS = 10_000;

/** Returns the results by folder. The first failure becomes the latest run in `out`. */
export async function examineFailures(
  failures: readonly FailedSeed[],
  out: string,
  signal: AbortSignal,
): Promise<ReadonlyMap<string, ExaminedFailure>> {
  const deadline = performance.now() + TOTAL_BUDGET_MS;
  const status = statusLine(stderr, { logEveryMs: LOG_EVERY_MS });
  const examined = new Map<string, ExaminedFailure>();
  if (failures[0] !== undefined) updateLatestLink(resolve(out), resolve(failures[0].folder));
  for (const { folder, name, shrinks } of failures) {
    if (examined.has(folder)) continue;
    const budget = Math.min(BUDGET_MS, deadline - performance.now());
    const onProgress = (holds: number, runs: number): void =>
      status.show(() => shrinkProgressText(name, holds, runs));
    examined.set(
      folder,
      await examineFailure(folder, { shrinks, budget, signal, onProgress }).finally(status.clear),
    );
  }
  return examined;
}
