/** Asks for confirmation before replaying a run that connects to other machines and executes commands. */
import { printableLine } from '../../../platform/text/printable.ts';
import { SetupError } from '../../../platform/node/setup-error.ts';
import { remoteEffectsOf } from '../../diagnose/recording/remote-effects.ts';
import type { Plan } from '../../plan/index.ts';
import { stderr } from '../output.ts';

/** Throws `SetupError` if the run must not start. */
export async function confirmConnection(plan: Plan, isAllowed: boolean | undefined): Promise<void> {
  const effects = remoteEffectsOf(plan);
  if (effects.length === 0 || isAllowed === true) return;
  stderr.lines(effects.map(printableLine));
  if (process.stdin.isTTY) {
    stderr.line('continue? [y/N]');
    const answer = await new Promise((resolve) => process.stdin.once('data', resolve).once('end', resolve));
    process.stdin.pause();
    if (/^y(es)?$/i.test(String(answer).trim())) return;
  }
  throw new SetupError("not connecting without consent: read the run's plan.yaml, then pass --yes");
}
