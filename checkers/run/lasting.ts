/** Judges the `lasting` entry, with which the runner lists what was still wrong when it had asked its closing questions. */
import { invalidResultFields, type Anomaly } from '../anomalies.ts';
import { DOUBT, SUSPECT } from '../conclusion.ts';
import type { LackOfProgress } from './catch-up.ts';

export type LastingFailure = Pick<Anomaly, 'kind' | 'summary'> & {
  /** Set if no slow machine could have caused it. */
  readonly isDefinite?: boolean;
  /** Set if it may be a refusal that the user has not declared. */
  readonly mayBeRefusal?: boolean;
};

export type LastingReport = {
  /** False in real time. */
  readonly isCertain: boolean;
  readonly failures: readonly LastingFailure[];
};

export function judgeLastingFailures(report: LastingReport | undefined): LackOfProgress | undefined {
  const [first] = report?.failures ?? [];
  if (report === undefined || first === undefined) return undefined;

  const certain = report.failures.filter(
    ({ isDefinite, mayBeRefusal }) => (report.isCertain || isDefinite) && !mayBeRefusal,
  );
  if (certain.length > 0)
    return invalidResultFields(
      certain.map(({ kind, summary }) => ({ kind, summary })),
      '; ',
    );
  return first.mayBeRefusal
    ? { ...DOUBT, summary: first.summary }
    : { ...SUSPECT, summary: `${first.summary}; raise \`settle\` if it is only slow` };
}
