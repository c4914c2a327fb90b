/** The phases of `why`, and their shares of the time. */
import { signatureOf } from '../../judge/findings/finding.ts';
import type { WhyReport, WhySpan, WhyTimeline } from '../../store/why.ts';
import { formatMilliseconds } from '../../../platform/text/text.ts';
import { FailureCurve, DivergedError } from './curve.ts';
import { buildEventSpan } from '../recording/events.ts';
import { Experiments, type ExperimentOptions } from './experiments.ts';
import { failingFunctions } from './functions.ts';
import { necessaryFactors } from './necessity.ts';
import type { Failure, Target } from './target.ts';
import type { BranchableCase } from '../recording/recording.ts';
import { TimelineSearch, type Interval } from './timeline.ts';

/** Resolves with undefined if a deterministic run does not replay exactly, because no experiment would then be about it. */
export async function analyze<Case extends BranchableCase>(
  target: Target<Case>,
  options: ExperimentOptions,
): Promise<WhyReport | undefined> {
  const experiments = new Experiments(target, options);
  const { finding, isDeterministic, end } = target;
  const replayed = isDeterministic ? await replayFailure(experiments) : recordedFailure(target);
  if (replayed === undefined) return undefined;
  const broken = target.broken && { ...target.broken, code: replayed.observation.rareCode };
  if (broken !== undefined) options.onBroken?.(broken);
  const original = isDeterministic ? await shortenFailure(experiments, replayed) : replayed;
  const curve = new FailureCurve(experiments, original);
  const search = new TimelineSearch(experiments, curve);
  let [isExact, rises]: [boolean, readonly Interval[]] = [isDeterministic, []];
  const whileExact = async (phase: string, share: number, work: () => Promise<unknown>): Promise<void> => {
    experiments.beginPhase(phase, share);
    try {
      if (isExact) await work();
    } catch (error) {
      if (!(error instanceof DivergedError)) throw error;
      isExact = false;
      experiments.notes.add(
        'A run did not repeat its prefix, so nothing can be said about times. Does an input change?',
      );
    }
  };
  await whileExact('finding when the failure became inevitable', 0.5, () => search.findInterval());
  let functions: WhyReport['functions'];
  const compareFunctions = (share: number): Promise<void> =>
    whileExact('comparing the functions that ran', share, async () => {
      functions = await failingFunctions(experiments, original, search.interval?.from.at ?? 0);
    });
  // The neighbours of the failing run branch at the start of the interval, so they wait for it.
  const isPostponed = search.isUnfinished;
  if (!isPostponed) await compareFunctions(0.25);
  if (isExact && search.interval !== undefined && target.isCheap)
    await whileExact('finding when the failure became likely', 0.35, async () => {
      rises = await search.findFailureRateRises(search.interval!.from.at);
    });
  const factors = await experiments.runPhaseGroup(isPostponed ? 0.6 : 1, () =>
    necessaryFactors(experiments, original),
  );
  if (isPostponed) {
    await whileExact('narrowing the interval', 0.7, () => search.findInterval());
    await compareFunctions(1);
  }
  if (isExact && search.isUnfinished && search.interval !== undefined)
    experiments.notes.add('A larger --budget may narrow the interval.');

  const spanIn = async ({ from, to }: Interval): Promise<WhySpan> =>
    buildEventSpan(await target.events(from.at, to.at), from.at);
  const timelineOf = async (interval: Interval | undefined): Promise<WhyTimeline> => ({
    end,
    ...(curve.failureCutoffTime < Infinity && { horizon: curve.failureCutoffTime }),
    points: [...curve.points],
    interval: interval ?? null,
    isCutShort: search.isUnfinished,
    ...(interval === undefined ? { events: [], omitted: 0 } : await spanIn(interval)),
    rises: await Promise.all(rises.map(async (rise) => ({ ...rise, ...(await spanIn(rise)) }))),
  });
  return {
    format: 1,
    finding: { signature: signatureOf(finding), summary: finding.summary },
    isDeterministic,
    ...(broken && { broken }),
    ...(isExact && { timeline: await timelineOf(search.interval) }),
    factors,
    ...(functions && { functions }),
    notes: [...experiments.notes],
    runs: experiments.runs,
    undecided: experiments.undecidedCount,
    elapsedMs: Math.round(experiments.elapsedMs),
    interrupted: options.signal.aborted,
  };
}

async function replayFailure<Case extends BranchableCase>(
  experiments: Experiments<Case>,
): Promise<Failure<Case> | undefined> {
  const { target, signal } = experiments;
  experiments.beginPhase('replaying the run', 1);
  const failure = await target.replay(signal);
  experiments.runs++;
  return failure;
}

/** Returns the failure with a shorter load, if that fails in the same way. */
async function shortenFailure<Case extends BranchableCase>(
  experiments: Experiments<Case>,
  failure: Failure<Case>,
): Promise<Failure<Case>> {
  const short = experiments.shouldStop ? undefined : experiments.target.shortenedCase?.();
  const observation = short && (await experiments.run(short.case));
  if (
    observation?.outcome !== 'failed' ||
    observation.prefixUntil(Infinity) !== failure.observation.prefixUntil(Infinity)
  )
    return failure;
  experiments.notes.add(
    `The load of each run ended after ${formatMilliseconds(short!.time)}, so a later failure counts as a pass.`,
  );
  return { case: short!.case, observation };
}

function recordedFailure<Case extends BranchableCase>({ recordedCase, end }: Target<Case>): Failure<Case> {
  return { case: recordedCase, observation: { outcome: 'failed', end, prefixUntil: () => '', held: [] } };
}
