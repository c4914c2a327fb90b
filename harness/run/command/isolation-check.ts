/**
 * Keeps a test that needs its predecessors from being reported when it runs without them. The failure of a part of a
 * suite counts only if that part can also pass, or if the whole command fails in the same way.
 */
import { signatureOf } from '../../judge/findings/finding.ts';
import { testOf } from '../runners/findings/failure-findings.ts';
import type { CommandOutcome } from './command-findings.ts';

/** If all of these fail, a race in the test is so frequent that the runs of the whole command find it. */
const CONTROL_SEEDS = 6;
/** No further control starts after this much CPU time, in ms. */
const MAX_CONTROL_MS = 30_000;

type Result = Pick<CommandOutcome, 'status' | 'findings'>;
export type Control = Result & { readonly cpuMs: number; readonly passedSubtests: readonly string[] };

/** `confirmed` has the signatures of the failures that already count. `runControl` runs the same tests with a later seed. */
export async function failsOnlyInIsolation(
  failure: Result,
  confirmed: readonly string[],
  runControl: (seedOffset: number) => Promise<Control>,
): Promise<boolean> {
  const isSound = ({ status, findings }: Result): boolean =>
    status === 'passed' ||
    (status === 'failed' && findings.every((finding) => confirmed.includes(signatureOf(finding))));
  if (isSound(failure)) return false;
  // With a hundred subtests, a race may break another one in each seed.
  const neverPassed = new Set(failure.findings.map(testOf));
  for (let offset = 1, cpuMs = 0; offset <= CONTROL_SEEDS && cpuMs < MAX_CONTROL_MS; offset++) {
    const control = await runControl(offset);
    const failed = new Set(control.findings.map(testOf));
    for (const name of control.passedSubtests) if (!failed.has(name)) neverPassed.delete(name);
    if (isSound(control) || neverPassed.size === 0) return false;
    cpuMs += control.cpuMs;
  }
  return true;
}
