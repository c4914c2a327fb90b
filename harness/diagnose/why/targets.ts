/** Builds the `Target` of `why` for each kind of recording. */
import { userErrorText } from '../../../platform/node/user-error.ts';
import type { Finding } from '../../judge/findings/finding.ts';
import { runsPrograms, type Plan } from '../../plan/index.ts';
import { revalidate } from '../../plan/revalidate.ts';
import { loadPlanSystem } from '../../plan/system/system-of.ts';
import { selectTrialRunner } from '../../run/plan/trial/index.ts';
import { findBrokenInterval } from '../recording/broken-interval.ts';
import { cutOffAfter } from '../recording/cut-off.ts';
import { buildEventSpan } from '../recording/events.ts';
import type { AnyRecording } from '../recording/open.ts';
import { endTimeOf, type PlanRecording } from '../recording/plan-recording.ts';
import {
  untilExact,
  type BranchableCase,
  type Experiment,
  type ExperimentRequest,
  type Recording,
} from '../recording/recording.ts';
import { hasReachedFinalReads } from '../recording/same-failure.ts';
import type { SeedCase, SeedRecording } from '../recording/seed-recording.ts';
import { startedFaults } from '../trace/recorded.ts';
import { faultReducer } from './fault-factors.ts';
import { findProofInterval } from './proof-interval.ts';
import { holdReducer, withoutLaterHolds } from './reducers.ts';
import { settingFactors } from './setting-factors.ts';
import { statementReducers } from './statement-factors.ts';
import { eventsWithStatusChanges } from './status-events.ts';
import type { Observation, Target } from './target.ts';

/** A seed with at most so many steps takes a fraction of a second. */
const MAX_CHEAP_STEPS = { traced: 3000, wasm: 100_000 };
/** A shortened load lasts at least this long after the failure, in ms, and half as long again as the run. */
const MIN_POST_FAILURE_MS = 3000;
/** The time of a printed status is rounded, and the code that printed it has the same time. */
const ROUNDING_MS = 0.001;
const NOT_RUN: Observation = { outcome: 'undecided', end: 0, prefixUntil: () => '', held: [] };

/** Calls `use` with the target. Its type of case depends on the recording. */
export async function withTarget<Result>(
  recording: AnyRecording,
  finding: Finding,
  use: <Case extends BranchableCase>(target: Target<Case>) => Promise<Result>,
): Promise<Result> {
  return recording.kind === 'plan'
    ? use(await planTarget(recording, finding))
    : use(seedTarget(recording, finding));
}

function seedTarget(recording: SeedRecording, finding: Finding): Target<SeedCase> {
  const { steps, virtualMs, summary } = recording.seed;
  return {
    ...commonParts(recording, finding),
    isCheap: steps <= MAX_CHEAP_STEPS[summary === undefined ? 'wasm' : 'traced'],
    end: virtualMs,
    hasStopped: false,
    faultTimes: [],
    reducers: [holdReducer(recording.holds)],
    settings: [],
  };
}

async function planTarget(recording: PlanRecording, finding: Finding): Promise<Target<Plan>> {
  const { catalogue, schedule, isDeterministic } = recording;
  // In real time, another anomaly often comes first, and would end the run before it could show this one.
  const plan: Plan = isDeterministic ? recording.plan : { ...recording.plan, onViolation: 'continue' };
  const system = await loadPlanSystem(plan.system);
  const history = recording.history();
  const end = endTimeOf(history);
  const isCheap = selectTrialRunner(plan).cost === 'thread';
  const broken = findBrokenInterval(recording, finding);
  const checked = { checks: recording.verdict?.checks ?? [], history };
  // A finding without a time of its own is dated by the end of the run, which another finding may have caused.
  const isDated = recording.findings.length === 1 || cutOffAfter(checked, finding) !== undefined;
  const hasStopped = isDated && !hasReachedFinalReads(history);
  const isProgram = runsPrograms(plan.host);
  const proof = isProgram && broken === undefined ? findProofInterval(checked, finding) : undefined;
  const interval = broken
    ? { node: broken.node, from: broken.from, until: broken.until + ROUNDING_MS }
    : proof && { from: proof.from, until: proof.until, includesCommon: true };
  const cutOffTime =
    isProgram && isDeterministic && hasStopped ? cutOffAfter(checked, finding)?.at : undefined;
  const cutOff = cutOffTime !== undefined && cutOffTime > end ? { at: cutOffTime } : undefined;
  const events: Target<Plan>['events'] = (from, to) => eventsWithStatusChanges(recording, from, to);
  const duringProof = (proof ? await events(proof.from, proof.until) : []).filter(
    ({ kind, at }) => kind !== 'operation' && at >= proof!.from && at < proof!.until,
  );
  return {
    ...commonParts(recording, finding, { interval, cutOff }),
    broken,
    proof: proof && { ...proof, ...buildEventSpan(duringProof, proof.from) },
    cutOffTime: cutOff?.at,
    events,
    isCheap,
    recordedCase: plan,
    end,
    hasStopped,
    faultTimes: startedFaults(history).map(({ fault }) => fault.from / 1e6),
    reducers: [
      faultReducer(schedule, history, isDeterministic),
      ...statementReducers(system, plan),
      holdReducer(recording.holds),
    ],
    settings: settingFactors(system, plan).filter(
      (factor) => isCheap || revalidate(factor.remove(plan), catalogue).plan !== undefined,
    ),
    shortenedCase() {
      const time = Math.ceil(end + Math.max(MIN_POST_FAILURE_MS, end / 2));
      const isListed = (plan.schedule ?? plan.workload.operations ?? plan.rounds) !== undefined;
      return cutOff === undefined && hasStopped && !isListed && time < plan.time * 0.75
        ? { case: { ...plan, time }, time }
        : undefined;
    },
  };
}

function commonParts<Case extends BranchableCase>(
  recording: Recording<Case>,
  finding: Finding,
  { interval, cutOff }: Pick<ExperimentRequest, 'interval' | 'cutOff'> = {},
): Pick<
  Target<Case>,
  | 'finding'
  | 'isConcurrent'
  | 'isDeterministic'
  | 'recordedCase'
  | 'events'
  | 'replay'
  | 'run'
  | 'withoutLaterHolds'
> {
  const { isDeterministic, recordedCase, events, holds } = recording;
  const observe = (run: Experiment): Observation => {
    const outcome = run.outcomeOf(finding);
    return { ...run, outcome, failedAt: outcome === 'failed' ? run.timeOf?.(finding) : undefined };
  };
  return {
    finding,
    isConcurrent: recording.summary !== undefined,
    isDeterministic,
    recordedCase,
    events,
    async replay(signal) {
      const run = await untilExact(
        recording,
        () => recording.experiment(recordedCase, { signal, interval }),
        (one) => one.isExact(),
      );
      const observation = observe(run);
      return run.isExact() && observation.outcome === 'failed'
        ? { case: recordedCase, observation }
        : undefined;
    },
    // A changed plan may be one that the system or the user's code rejects.
    run: (candidate, request) =>
      recording.experiment(candidate, { ...request, cutOff }).then(observe, (error: unknown) => {
        if (userErrorText(error) === undefined) throw error;
        return NOT_RUN;
      }),
    withoutLaterHolds: (failure, at) => withoutLaterHolds(holds, failure, at),
  };
}
