/** Lists the checks that have no verdict, so that a cause comes before its effects. */
import { SUSPECT } from '../../../checkers/conclusion.ts';
import { detailsOf } from '../../../checkers/details.ts';
import type { CheckResult } from '../../../checkers/types.ts';
import { uncheckedParts } from './unchecked-parts.ts';

/** Checks that are often unknown only because another is. */
const SECONDARY_CHECKS = ['non-vacuity', 'recovery'];

export function undecidedChecks(checks: readonly CheckResult[]): readonly CheckResult[] {
  const load = detailsOf(checks, 'non-vacuity');
  const rank = ({ checker }: CheckResult): number => {
    if (checker === 'nodes' || checker === 'lockstep') return -2;
    // The diagnosis says why the other checks had no operations.
    if (checker === 'non-vacuity' && (load?.isCause === true || load?.diagnosis !== undefined)) return -1;
    return Number(SECONDARY_CHECKS.includes(checker));
  };

  // A correct rule fails too while the system that it asks is down.
  const isDown = checks.some(
    ({ checker, verdict }) => ['recovery', 'nodes', 'lockstep'].includes(checker) && verdict !== 'valid',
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
