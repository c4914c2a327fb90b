/** Computes the exit code of an exploration. */
import { USER_CODE } from '../../explore/failures.ts';
import type { ExplorationReport } from '../../explore/report.ts';
import { EXIT, type ExitCode } from '../exit-codes.ts';

/**
 * With `expect: invalid`, success requires a violation that reproduced when recorded, and finding none is a failure
 * only if some seed was valid. Otherwise a violation takes precedence over an internal error, which takes precedence
 * over seeds that hung or were all unknown.
 */
export function exploreExit({
  tally: { valid, invalid, crashed, hung, known = 0 },
  expect,
  interrupted,
  recorded,
  failures = [],
}: Pick<ExplorationReport, 'tally' | 'expect' | 'interrupted' | 'recorded'> &
  Partial<Pick<ExplorationReport, 'failures'>>): ExitCode {
  if (interrupted) return EXIT.interrupted;
  const byUser = failures.reduce((sum, { checker, count }) => sum + (checker === USER_CODE ? count : 0), 0);
  const crash = crashed > byUser ? EXIT.harness : EXIT.usage;
  if (expect === 'invalid') {
    if (invalid > 0) return recorded.every(({ confirmed }) => confirmed) ? EXIT.met : EXIT.harness;
    return valid > 0 ? EXIT.violated : crashed > 0 ? crash : EXIT.unknown;
  }
  if (invalid > 0) return EXIT.violated;
  if (crashed > 0) return crash;
  return hung > 0 || valid + known === 0 ? EXIT.unknown : EXIT.met;
}
