/** Lists the checks that have no verdict, so that a cause comes before its effects. */
import { traitsOfCheck } from '../../../checkers/catalogue.ts';
import { SUSPECT } from '../../../checkers/conclusion.ts';
import { detailsOf } from '../../../checkers/details.ts';
import type { CheckResult } from '../../../checkers/types.ts';
import { uncheckedParts } from './unchecked-parts.ts';

export function undecidedChecks(checks: readonly CheckResult[]): readonly CheckResult[] {
  const load = detailsOf(checks, 'non-vacuity');
  const rank = ({ checker }: CheckResult): number => {
    const { unknownIs } = traitsOfCheck(checker);
    if (unknownIs === 'cause') return -2;
    // The diagnosis says why the other checks had no operations.
    if (checker === 'non-vacuity' && (load?.isCause === true || load?.diagnosis !== undefined)) return -1;
    return Number(unknownIs === 'effect');
  };

  // A correct rule fails too while the system that it asks is down.
  const isDown = checks.some(
    ({ checker, verdict }) => traitsOfCheck(checker).showsOutage && verdict !== 'valid',
  );
  return [...checks.filter(({ verdict }) => verdict === 'unknown'), ...uncheckedParts(checks)]
    .map((check): CheckResult =>
      isDown && check.checker === 'settled-state' ? { ...check, ...SUSPECT } : check,
    )
    .sort((a, b) => rank(a) - rank(b));
}

/** Returns the checks that did not pass. A node that died usually explains the other findings, so it comes first. */
export function unpassedChecks(checks: readonly CheckResult[]): readonly CheckResult[] {
  return [...checks.filter(({ verdict }) => verdict === 'invalid'), ...undecidedChecks(checks)].sort(
    (a, b) => Number(b.checker === 'nodes') - Number(a.checker === 'nodes'),
  );
}
