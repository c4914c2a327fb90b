/** The outcome of one requested run, and its test case for the reporters. */
import { stripVTControlCharacters } from 'node:util';
import { caveatsOf, describeCaveat } from '../../../checkers/caveats.ts';
import type { CheckResult } from '../../../checkers/types.ts';
import { checksToShow, explanationToShow } from '../../judge/findings/shown.ts';
import type { RunVerdict } from '../../store/verdict.ts';
import { hasOnlyKnownFindings } from '../../judge/findings/expectation.ts';
import { sentencesBesideProof } from '../../judge/explain/proofs.ts';
import {
  isFailingStatus,
  NO_FAILURE,
  type FailureSummary,
  type RunStatus,
  type TestCase,
} from './test-case.ts';
import { proofLines } from '../terminal/verdict.ts';
import { unpassedChecks } from '../../judge/findings/undecided.ts';

export interface ReportedRun {
  /** Path of the plan file, as the user gave it. */
  readonly file: string;
  readonly plan: string;
  readonly seed: number;
  /** Zero-based repetition number of the plan. */
  readonly round: number;
  readonly wasRun: boolean;
  /** The duration of the run, in seconds of wall time. */
  readonly seconds: number;
  readonly folder: string | undefined;
  readonly verdict: RunVerdict | undefined;
  /** Why there is no verdict: a harness failure, or the run was skipped. */
  readonly failure: string | undefined;
}

export function runStatusOf({ verdict, wasRun, round }: ReportedRun): RunStatus {
  if (!wasRun) return round === 0 ? 'not run' : 'left out';
  if (verdict === undefined) return 'failed';
  if (verdict.met) return verdict.verdict === verdict.expect ? 'met' : 'allowed';
  return verdict.verdict === 'unknown' || hasOnlyKnownFindings(verdict) ? 'unknown' : 'violated';
}

const knownFindingsOf = (verdict: RunVerdict | undefined): NonNullable<RunVerdict['findings']> =>
  verdict?.findings?.filter(({ known }) => known) ?? [];

/** Returns a one-line result, such as `invalid, expected valid: stale read`. */
export function headlineOf(run: ReportedRun): string {
  const { verdict, failure } = run;
  if (verdict === undefined) return failure ?? 'no verdict';
  const reasonSuffix = hasOnlyKnownFindings(verdict)
    ? ', with only known findings'
    : ', which the plan allows';
  const allowed = runStatusOf(run) === 'allowed' ? reasonSuffix : '';
  const expected =
    verdict.verdict === 'invalid' && verdict.expect === 'invalid' && !verdict.met
      ? 'another finding'
      : verdict.expect;
  const headline = `${verdict.verdict}, expected ${expected}${allowed}`;
  // All races have one pattern, so only their scenarios tell them apart.
  const races = knownFindingsOf(verdict).filter(({ signature }) => signature.startsWith('races:'));
  const pattern =
    races.length > 0 && hasOnlyKnownFindings(verdict)
      ? races.map(({ signature }) => signature).join('; ')
      : explanationToShow(verdict)?.pattern;
  return pattern === undefined ? headline : `${headline}: ${pattern}`;
}

export function failureSummaryOf(
  { verdict, failure, folder }: Pick<ReportedRun, 'verdict' | 'failure' | 'folder'>,
  signature?: string,
): FailureSummary {
  if (verdict === undefined) return { reasons: failure?.split('\n') ?? [], proof: [], commands: [], folder };
  const failedChecks = unpassedChecks(verdict.checks as readonly CheckResult[]);
  const explanation = explanationToShow(verdict, signature);
  return {
    reasons: [
      ...failedChecks.flatMap(({ checker, summary, anomalies = [] }) =>
        [summary, ...anomalies.flatMap((one) => (summary.includes(one.summary) ? [] : [one.summary]))].map(
          (text) => `${checker}: ${text}`,
        ),
      ),
      ...(explanation === undefined ? [] : sentencesBesideProof(explanation, failedChecks)),
    ],
    proof:
      explanation?.figure ??
      proofLines(unpassedChecks(checksToShow(verdict, signature)), explanation).map(stripVTControlCharacters),
    commands: verdict.reproduce,
    folder,
  };
}

export function testCaseForRun(run: ReportedRun): TestCase {
  const { file, plan, seed, seconds, verdict } = run;
  const standing = runStatusOf(run);
  return {
    file,
    suite: plan,
    name: `${plan}, seed ${seed}`,
    status: standing,
    headline: headlineOf(run),
    caveats: [
      ...caveatsOf(verdict?.checks ?? []).map(describeCaveat),
      ...knownFindingsOf(verdict).map(({ signature }) => `known: ${signature}`),
    ],
    failure: isFailingStatus(standing) ? failureSummaryOf(run) : NO_FAILURE,
    seconds,
    seed,
    ops: verdict?.ops,
  };
}
