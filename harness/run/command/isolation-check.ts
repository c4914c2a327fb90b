/**
 * Keeps a test that needs its predecessors from being reported when it runs without them. The failure of a part of a
 * suite counts only if that part can also pass, or if the whole command fails in the same way.
 */
import { signatureOf } from '../../judge/findings/finding.ts';
import type { CommandOutcome } from './command-findings.ts';

/** If all of these fail, a race in the test is so frequent that the runs of the whole command find it. */
const CONTROL_SEEDS = 6;
/** No further control starts after this much CPU time, in ms. */
const MAX_CONTROL_MS = 30_000;

type Result = Pick<CommandOutcome, 'status' | 'findings'>;
type Control = Result & { readonly cpuMs: number };

/** `confirmed` has the signatures that the whole command has shown. `runControl` runs the same tests with a later seed. */
export async function failsOnlyInIsolation(
  failure: Result,
  confirmed: readonly string[],
  runControl: (seedOffset: number) => Promise<Control>,
): Promise<boolean> {
  const isSound = ({ status, findings }: Result): boolean =>
    status === 'passed' ||
    (status === 'failed' && findings.every((finding) => confirmed.includes(signatureOf(finding))));
  if (isSound(failure)) return false;
  for (let [offset, cpuMs] = [1, 0]; offset <= CONTROL_SEEDS && cpuMs < MAX_CONTROL_MS; offset++) {
    const control = await runControl(offset);
    if (isSound(control)) return false;
    cpuMs += control.cpuMs;
  }
  return true;
}
