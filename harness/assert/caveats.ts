/** A test that passes shows no message, so its caveats go to the standard error of the test runner. */
import { printable } from '../../platform/text/printable.ts';
import { describeCountedCaveat, type CountedCaveat } from '../campaign/report/caveats.ts';

export function emitCaveats(caveats: readonly CountedCaveat[] = [], subject?: string): void {
  const prefix = subject === undefined ? '' : `${subject}: `;
  for (const caveat of caveats)
    process.emitWarning(printable(prefix + describeCountedCaveat(caveat)), 'FaultlineWarning');
}
