import { join } from 'node:path';
import { violationDetailsOf } from '../../../checkers/details.ts';
import type { CheckResult } from '../../../checkers/types.ts';
import { STACKS_FILE, readDumps, stackLines, type Dump } from '../../../tracer/index.ts';
import { isSafeFile } from '../../store/run-files.ts';

/** Returns the stacks of a run's crashes, deadlocks, spins and stalls as lines of text. */
export function readStackLines(folder: string, shownChecks: readonly CheckResult[] = []): readonly string[] {
  const dumps = isSafeFile(folder, join(folder, STACKS_FILE)) ? readDumps(folder) : [];
  // Only a few dumps are listed, and threads may have crashed many times before the exit that is being explained.
  const first = dumpOfExit(dumps, shownChecks);
  return stackLines(first ? [first, ...dumps.filter((dump) => dump !== first)] : dumps, folder);
}

function dumpOfExit(dumps: readonly Dump[], checks: readonly CheckResult[]): Dump | undefined {
  const { ended = [] } = violationDetailsOf(checks, 'nodes') ?? {};
  const exit = ended.find(({ failedRestart }) => failedRestart) ?? ended.find(({ isCrash }) => isCrash);
  return exit && dumps.findLast(({ node, time }) => node === exit.node && time <= Math.ceil(exit.time / 1e6));
}
