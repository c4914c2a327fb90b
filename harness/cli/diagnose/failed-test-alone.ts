/** Lets `why` and `shrink` examine the failed test of a suite alone. */
import { relative } from 'node:path';
import { statusLine } from '../../../platform/text/status-line.ts';
import { isolateStoredSeed } from '../../diagnose/cause/isolate-stored.ts';
import type { AnyRecording } from '../../diagnose/recording/open.ts';
import type { Finding } from '../../judge/findings/finding.ts';
import { isolationProgressText } from '../../views/terminal/seed-lines.ts';
import { stderr } from '../output.ts';

const SHARE_OF_BUDGET = 1 / 4;

/** Resolves with the folder of a seed to examine instead of the recording, if there is one. `budget` is in ms. */
export async function findSeedOfTestAlone(recording: AnyRecording, finding: Finding, budget: number, signal: AbortSignal): Promise<string | undefined> {
  if (recording.kind !== 'seed') return undefined;
  const status = statusLine(stderr);
  const folder = await isolateStoredSeed(recording, finding, {
    deadline: performance.now() + budget * SHARE_OF_BUDGET,
    signal,
    onRun: (test, runs) => status.show(() => isolationProgressText(test, runs)),
  }).finally(status.clear);
  if (folder === undefined) return undefined;
  const path = relative(process.cwd(), folder);
  stderr.line(`the test fails in the same way alone, so this shorter run is examined: ${path}`);
  return path;
}
