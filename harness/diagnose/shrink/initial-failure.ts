/** Finds the run from which shrinking starts, and the finding that it must preserve. */
import { fulfilsExpectation, isExpected } from '../../judge/findings/expectation.ts';
import { matchesAnySignature, signatureOf, type Finding } from '../../judge/findings/finding.ts';
import type { KnownSignatures } from '../../judge/findings/known.ts';
import { findingsOf } from '../../judge/findings.ts';
import type { Plan } from '../../plan/index.ts';
import type { TrialRun } from '../../run/plan/trial/index.ts';
import { findingBySignature, isWrongOrder, matchingFinding } from '../recording/same-failure.ts';
import type { FailingRun } from './failing.ts';

interface InitialFailure extends FailingRun {
  readonly finding: Finding;
}

/** Returns the finding with this signature. With `known`, any wrong order that it does not list stands for another. */
export function sameFinding(
  run: TrialRun,
  signature: string,
  known: KnownSignatures | undefined,
): Finding | undefined {
  const exact = findingBySignature(run, signature);
  if (exact !== undefined || known === undefined || !isWrongOrder(parseSignature(signature))) return exact;
  return findingsOf(run).find((other) => isWrongOrder(other) && !matchesAnySignature(other, known));
}

function parseSignature(signature: string): Pick<Finding, 'checker' | 'kind'> {
  const [checker = '', kind = ''] = signature.split(/: (.*)/s);
  return { checker, kind };
}

export function storedFailure(
  plan: Plan,
  signature: string | undefined,
  run: TrialRun | undefined,
): InitialFailure | undefined {
  if (run === undefined || signature === undefined) return undefined;
  const finding = findingBySignature(run, signature);
  return finding && { plan: withExpectedFinding(plan, finding, findingsOf(run)), run, finding };
}

/** Runs the plan until it shows the finding `expectedSignature`. Settles for another finding if it never does. */
export async function firstFailure(
  givenPlan: Plan,
  expectedSignature: string | undefined,
  run: (plan: Plan) => Promise<TrialRun>,
  {
    times,
    signal,
    isStrict,
    known,
  }: {
    readonly times: number;
    readonly signal: AbortSignal;
    readonly isStrict: boolean;
    readonly known: KnownSignatures | undefined;
  },
): Promise<InitialFailure | undefined> {
  let plan = givenPlan;
  let other: InitialFailure | undefined;
  for (let left = times; left > 0; left--) {
    const result = await run(plan);
    if (signal.aborted) return undefined;
    const findings = findingsOf(result);
    const finding =
      expectedSignature === undefined ? findings[0] : sameFinding(result, expectedSignature, known);
    if (finding !== undefined)
      return { plan: withExpectedFinding(plan, finding, findings), run: result, finding };
    if (findings[0] === undefined) continue;
    const similarFinding = matchingFinding(result, parseSignature(expectedSignature!));
    if (similarFinding !== undefined || (other === undefined && !isStrict))
      other = {
        plan: withExpectedFinding(plan, similarFinding ?? findings[0], findings),
        run: result,
        finding: similarFinding ?? findings[0],
      };
    // Another violation may have stopped the run before the finding occurred.
    if (plan.onViolation === 'stop') {
      plan = { ...plan, onViolation: 'continue' };
      left = left + 1;
    }
  }
  return other;
}

/** A bare `expect: invalid` is not met by a crash, so the plan of a crash lists its findings. */
export function withExpectedFinding(plan: Plan, finding: Finding, findings: readonly Finding[]): Plan {
  return isExpected(finding, plan) && fulfilsExpectation(findings, plan)
    ? plan
    : { ...plan, expectedFindings: [...new Set([finding, ...findings].map(signatureOf))] };
}
