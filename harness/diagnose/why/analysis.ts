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
  const { finding, isDeterministic } = target;
  const replayed = isDeterministic ? await replayFailure(experiments) : recordedFailure(target);
  if (replayed === undefined) return undefined;
  const broken = target.broken && { ...target.broken, code: replayed.observation.rareCode };
  const proof = target.proof && { ...target.proof, code: replayed.observation.rareCode };
  options.onAnswer?.({ broken, proof });
  if (target.cutOffTime !== undefined)
    experiments.notes.add(
      `No run went beyond ${formatMilliseconds(target.cutOffTime)}, so a later failure counts as a pass.`,
    );
  const original = isDeterministic ? await shortenFailure(experiments, replayed) : replayed;
  const curve = new FailureCurve(experiments, original);
  const search = new TimelineSearch(experiments, curve);
  let isExact = isDeterministic;
  let rises: readonly Interval[] = [];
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
  const timelineOf = createTimelineBuilder(target, curve, search);
  const announceTimeline = async (): Promise<void> => {
    if (isExact && search.interval !== undefined) options.onAnswer?.({ timeline: await timelineOf(rises) });
  };
  // Rises belong to the same answer, and only cheap runs look for them.
  if (!target.isCheap) await announceTimeline();
  let functions: WhyReport['functions'];
  const isPostponed = search.isUnfinished;
  if (isExact && search.interval !== undefined && target.isCheap)
    await whileExact('finding when the failure became likely', 0.35, async () => {
      rises = await search.findFailureRateRises(search.interval!.from.at);
    });
  await announceTimeline();
  const factors = await experiments.runPhaseGroup(isPostponed ? 0.6 : isExact ? 0.75 : 1, () =>
    necessaryFactors(experiments, original),
  );
  options.onAnswer?.({ factors });
  if (isPostponed) {
    await whileExact('narrowing the interval', 0.7, () => search.findInterval());
    await announceTimeline();
  }
  // The neighbours of the failing run branch at the start of the interval, so they come last.
  await whileExact('comparing the functions that ran', 1, async () => {
    functions = await failingFunctions(experiments, original, search.interval?.from.at ?? 0);
  });
  if (isExact && search.isUnfinished && search.interval !== undefined)
    experiments.notes.add('A larger --budget may narrow the interval.');
  return {
    format: 1,
    finding: { signature: signatureOf(finding), summary: finding.summary },
    isDeterministic,
    ...(broken && { broken }),
    ...(proof && { proof }),
    ...(isExact && { timeline: await timelineOf(rises) }),
    factors,
    ...(functions && { functions }),
    notes: [...experiments.notes],
    runs: experiments.runs,
    undecided: experiments.undecidedCount,
    elapsedMs: Math.round(experiments.elapsedMs),
    interrupted: options.signal.aborted,
  };
}

/** The events of a seed's span cost runs, so each span is read once. */
function createTimelineBuilder<Case extends BranchableCase>(
  { end, events }: Target<Case>,
  curve: FailureCurve<Case>,
  search: TimelineSearch<Case>,
): (rises: readonly Interval[]) => Promise<WhyTimeline> {
  const spans = new Map<string, WhySpan>();
  async function spanIn({ from, to }: Interval): Promise<WhySpan> {
    const key = `${from.at} ${to.at}`;
    if (!spans.has(key)) spans.set(key, buildEventSpan(await events(from.at, to.at), from.at));
    return spans.get(key)!;
  }
  return async (rises) => ({
    end,
    ...(curve.failureCutoffTime < Infinity && { horizon: curve.failureCutoffTime }),
    points: [...curve.points],
    interval: search.interval ?? null,
    isCutShort: search.isUnfinished,
    ...(search.interval === undefined ? { events: [], omitted: 0 } : await spanIn(search.interval)),
    rises: await Promise.all(rises.map(async (rise) => ({ ...rise, ...(await spanIn(rise)) }))),
  });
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
