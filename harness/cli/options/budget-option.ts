/** The option `--budget` of `shrink` and `why`. */
import { SetupError } from '../../../platform/node/setup-error.ts';
import { parseDuration } from '../../plan/fields/units.ts';

/** Returns ms. Throws `SetupError`. */
export function parseBudget(text: string | undefined): number | undefined {
  if (text === undefined) return undefined;
  const budget = parseDuration(text, { positive: true });
  if ('value' in budget) return budget.value;
  throw new SetupError(`--budget: ${budget.problem}${budget.hint === undefined ? '' : `; ${budget.hint}`}`);
}
