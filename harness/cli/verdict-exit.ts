/** Maps a verdict to an exit code. */
import type { CheckResult } from '../../checkers/types.ts';
import { firstCheckCrash } from '../judge/failed-check.ts';
import type { RunVerdict } from '../store/verdict.ts';
import { hasOnlyKnownFindings } from '../judge/findings/expectation.ts';
import { EXIT, type ExitCode } from './exit-codes.ts';
import { classifyError } from './failure.ts';
import { stderr } from './output.ts';

interface VerdictWithFindings extends Partial<Pick<RunVerdict, 'findings' | 'expect'>> {
  readonly verdict: 'valid' | 'invalid' | 'unknown';
  readonly checks: readonly Pick<CheckResult, 'checker' | 'details'>[];
  /** Whether the verdict matches the expected one. Without a plan, `valid` is expected. */
  readonly met?: boolean;
}

/** If the verdict is unknown because a checker threw, prints the error and returns its exit code. */
export function exitCodeForVerdict(verdictWithFindings: VerdictWithFindings): ExitCode {
  const { verdict, checks, met = verdict === 'valid' } = verdictWithFindings;
  const failure = verdict === 'unknown' ? firstCheckCrash(checks) : undefined;
  if (failure !== undefined) {
    const { line, exit } = classifyError(failure);
    stderr.block(line);
    return exit;
  }
  return met
    ? EXIT.met
    : verdict === 'unknown' || hasOnlyKnownFindings(verdictWithFindings)
      ? EXIT.unknown
      : EXIT.violated;
}
