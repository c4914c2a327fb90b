/** Builds the report of a check that was terminated at a limit. */
import { CHANCE } from '../../../checkers/conclusion.ts';
import { composeVerdicts } from '../../../checkers/types.ts';
import { formatDuration } from '../../plan/fields/units.ts';
import type { CheckRequest } from '../prepare.ts';
import { formatWithCommas } from '../../../platform/text/text.ts';
import type { PartialReport } from './protocol.ts';
import type { Report } from './report.ts';

export interface InterruptedCheck {
  readonly limit: 'timeout' | 'memory' | 'heap';
  /** The results so far. Undefined if the history had not yet been interpreted. */
  readonly partialReport: PartialReport | undefined;
  /** How much of the history the current pass had read. */
  readonly bytes: number;
}

export function buildInterruptedReport(
  history: string,
  { limit, partialReport, bytes }: InterruptedCheck,
  checkRequest: CheckRequest,
): Report {
  const {
    prepared,
    explanation,
    judged,
    pending = [checkRequest.checker ?? 'reading'],
  } = partialReport ?? {};
  const name = {
    timeout: `the time limit of ${formatDuration(checkRequest.timeout)}`,
    memory: `the memory limit of ${formatMegabytes(checkRequest.memory)}`,
    heap: 'Node’s heap limit',
  }[limit];
  const advice = `allow more with ${limit === 'heap' ? 'NODE_OPTIONS=--max-old-space-size=MEGABYTES' : `faultline check --${limit}`}`;
  const read = judged === undefined && bytes >= 2 ** 20 ? `, after reading ${formatMegabytes(bytes)}` : '';
  const summary = `no verdict within ${name}${read}; ${advice}`;
  const checks = [
    ...pending.map((checker) => ({ checker, ...CHANCE, summary, details: null })),
    ...(judged?.checks ?? []),
  ];
  const verdict = composeVerdicts(checks.map((check) => check.verdict));
  // The result of the `transactions` checker contains its own explanation.
  const lacksExplanation =
    explanation === undefined &&
    checks.some((check) => check.verdict === 'invalid' && check.checker !== 'transactions');
  return {
    history,
    prepared,
    judged: { ops: 0, torn: undefined, format: null, changes: [], ...judged, checks, verdict },
    explanation,
    otherChoice: undefined,
    ...(lacksExplanation && { omitted: `The explanation did not finish within ${name}; ${advice}.` }),
  };
}

function formatMegabytes(bytes: number): string {
  return bytes < 2 ** 20
    ? `${Math.round(bytes / 2 ** 10)} KB`
    : `${formatWithCommas(Math.round(bytes / 2 ** 20))} MB`;
}
