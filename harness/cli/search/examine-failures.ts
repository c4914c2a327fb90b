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
  /** Those of the findings to explain. Defaults to the first. */
  readonly signatures?: readonly string[];
  /** The length of the run. Short runs are examined first. */
  readonly steps?: number;
}

/** No run starts after this many ms, or after that share of the search's time if it is more. */
const [MIN_BUDGET_MS, SHARE_OF_SEARCH] = [240_000, 1 / 4];
/** An unfinished proof is worth nothing, so one failure may use this share of the remaining time. */
const SHARE_OF_FAILURE = 3 / 4;
const LOG_EVERY_MS = 10_000;

/** Returns the results by folder. The first failure becomes the latest run in `out`. */
export async function examineFailures(
  failures: readonly FailedSeed[],
  { out, searchMs }: { readonly out: string; readonly searchMs: number },
  signal: AbortSignal,
): Promise<ReadonlyMap<string, ExaminedFailure>> {
  const deadline = performance.now() + Math.max(MIN_BUDGET_MS, searchMs * SHARE_OF_SEARCH);
  const status = statusLine(stderr, { logEveryMs: LOG_EVERY_MS });
  const examined = new Map<string, ExaminedFailure>();
  if (failures[0] !== undefined) updateLatestLink(resolve(out), resolve(failures[0].folder));
  for (const { folder, name, shrinks, signatures } of failures.toSorted(
    (a, b) => (a.steps ?? 0) - (b.steps ?? 0),
  )) {
    if (examined.has(folder)) continue;
    const budget =
      (deadline - performance.now()) * (examined.size + 1 < failures.length ? SHARE_OF_FAILURE : 1);
    const onProgress = (holds: number, runs: number): void =>
      status.show(() => shrinkProgressText(name, holds, runs));
    examined.set(
      folder,
      await examineFailure(folder, { shrinks, signatures, budget, signal, onProgress }).finally(status.clear),
    );
  }
  return examined;
}
