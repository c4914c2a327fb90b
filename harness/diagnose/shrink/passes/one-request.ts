/** Most failures of a service need only one write, and one fault at one of its requests. This pass tries such pairs first. */
import { FaultLog, wasActive } from '../../../../checkers/run/faults.ts';
import type { CheckResult } from '../../../../checkers/types.ts';
import { suspectPeriods } from '../../../judge/explain/service/index.ts';
import type { Plan } from '../../../plan/index.ts';
import { callsOtherKinds } from '../../../plan/system/service.ts';
import type { SoughtFinding } from '../../recording/proof.ts';
import { atOccurrence, replaceOperations } from '../change.ts';
import { explicitPlan, fitFaultToPlan } from '../explicit.ts';
import { measurePlanSize, toPlanTime, type FailingRun, type Pass } from '../failing.ts';
import { firstFailingCandidate } from './fewer.ts';
import { withoutSettings } from './leaps.ts';

const MAX_GUESSES = 4;
/** The write follows the arming of the fault by this many ms. */
const WRITE_AT_MS = 10;
/** The time until the request is sent, in ms. */
const WORK_MS = { inOperation: 50, byWorker: 3000 } as const;

export const oneRequest = (finding: SoughtFinding): Pass => ({
  name: 'all but one request',
  async shrink(from, attempt) {
    // A plan that lists its faults has been through this.
    if (!callsOtherKinds(from.plan) || from.plan.schedule !== undefined || measurePlanSize(from).ops <= 1)
      return from;
    return (await firstFailingCandidate(from, guessesFor(from, finding), attempt)) ?? from;
  },
});

/** Returns one plan for each kind of request. Those that faults hit during the operations of the finding come first. */
function guessesFor(from: FailingRun, { checker }: SoughtFinding): readonly Plan[] {
  const { history, schedule, checks } = from.run;
  const { branches: _, ...plan } = withoutSettings(explicitPlan(from));
  const faultLog = new FaultLog();
  for (const op of history) faultLog.push(op);
  const suspects = suspectPeriods(history, checks.find((check) => check.checker === checker) as CheckResult);
  const guesses = new Map<string, { readonly plan: Plan; readonly hits: number }>();
  for (const fault of schedule) {
    const { on, lane, effect } = fault;
    const nth = schedule.filter((other) => other.lane === lane).indexOf(fault);
    const time = faultLog.faults.filter((one) => one.lane === `nemesis-${lane}` && wasActive(one))[nth]
      ?.started?.time;
    // One write cannot reproduce a pause's failure, which needs a second operation during the pause.
    if (on?.operation !== 'send' || effect.fault === 'pause' || time === undefined) continue;
    const write = plan.workload.operations?.findLast(
      ({ at, value }) => value !== undefined && at <= toPlanTime(from, time)!,
    );
    if (write === undefined) continue;
    const isHit = suspects.some((period) => period.from <= time && time <= period.endTime);
    const until = fault.until - fault.at;
    const length = Math.ceil(until) + (isHit ? WORK_MS.inOperation : WORK_MS.byWorker);
    const first = atOccurrence(fitFaultToPlan({ ...fault, at: 0, until }, length), 1);
    const kind = `${effect.fault} ${on.request} ${on.replyTo}`;
    const earlier = guesses.get(kind);
    guesses.set(kind, {
      plan:
        earlier !== undefined && !isHit
          ? earlier.plan
          : { ...replaceOperations(plan, [{ ...write, at: WRITE_AT_MS }]), schedule: [first], time: length },
      hits: (earlier?.hits ?? 0) + Number(isHit),
    });
  }
  return [...guesses.values()]
    .sort((a, b) => b.hits - a.hits)
    .slice(0, MAX_GUESSES)
    .map((guess) => guess.plan);
}
