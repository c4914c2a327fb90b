/** Searches a `FailureCurve` for the interval in which a failure became inevitable, and for earlier rises of its probability. */
import { MIN_INEVITABLE_RUNS, type WhyPoint } from '../../store/why.ts';
import type { FailureCurve } from './curve.ts';
import type { Experiments } from './experiments.ts';
import { failsMoreOften, failureRate } from './significance.ts';
import type { BranchableCase } from '../recording/recording.ts';

export interface Interval {
  readonly from: WhyPoint;
  readonly to: WhyPoint;
}

/** The runs of a point during the search, and of one on which a statement rests. */
const RUN_COUNTS = { cheap: { search: 5, final: 30 }, costly: { search: 2, final: 8 } } as const;
/** The least rise that is reported, and its level of significance, which is strict because many spans are tried. */
const FAILURE_RATE_RISE_LIMITS = { least: 0.25, level: 0.001, most: 2 } as const;

const hasPassingRun = ({ runs, failed }: WhyPoint): boolean => failed < runs;

export class TimelineSearch<Case extends BranchableCase> {
  readonly #experiments: Experiments<Case>;
  readonly #curve: FailureCurve<Case>;
  readonly #runCounts: { readonly search: number; readonly final: number };
  /** A time after the last event of the run. */
  readonly #endTime: number;
  /** Narrower spans are not split, in ms. */
  readonly #resolution: number;
  /** The times just before and after the start of each fault, where the curve is most likely to step. */
  readonly #faultBoundaryTimes: readonly number[];
  /** Where the verdict suggests that the failure arose. These are tried first, in order. */
  readonly #suspectTimes: readonly number[];
  #isCutShort = false;

  constructor(experiments: Experiments<Case>, curve: FailureCurve<Case>) {
    const { isCheap, end, faultTimes, broken, proof } = experiments.target;
    const suspects = broken
      ? [broken.from, broken.until]
      : proof
        ? [proof.from, proof.operations.at(-1)!.from, proof.until]
        : [];
    this.#suspectTimes = suspects.map(floorToMicrosecond);
    this.#experiments = experiments;
    this.#curve = curve;
    this.#runCounts = isCheap ? RUN_COUNTS.cheap : RUN_COUNTS.costly;
    this.#resolution = Math.min(isCheap ? 5 : 10, Math.max(0.01, end / 400));
    this.#endTime = floorToMicrosecond(end) + 0.001;
    this.#faultBoundaryTimes = faultTimes.flatMap((at) => [
      floorToMicrosecond(at),
      floorToMicrosecond(at + 1),
    ]);
  }

  /** The interval that the runs so far support. */
  get interval(): Interval | undefined {
    const { points } = this.#curve;
    const lastPass = points.findLastIndex(hasPassingRun);
    const to = points.slice(lastPass + 1).find(({ runs }) => runs >= MIN_INEVITABLE_RUNS);
    const from = to && points.slice(0, lastPass + 1).findLast((point) => failsMoreOften(to, point));
    return from && { from, to };
  }

  /** Whether more time could find or narrow the interval. */
  get isUnfinished(): boolean {
    const { interval } = this;
    const low = this.#curve.points.findLast(hasPassingRun);
    return interval === undefined
      ? this.#isCutShort
      : this.#splitPoint(low!.at, interval.to.at) !== undefined;
  }

  /** A later call continues from the runs so far. */
  async findInterval(): Promise<void> {
    if (this.#curve.points.length === 0) await this.#measureStart();
    if (await this.#canPassFromStart()) await this.#bisect();
    this.#isCutShort = this.#experiments.shouldStop;
  }

  async #bisect(): Promise<void> {
    const experiments = this.#experiments;
    const curve = this.#curve;
    while (!experiments.shouldStop) {
      const low = curve.points.findLast(hasPassingRun);
      if (low === undefined) return;
      const high =
        curve.points.find(({ at }) => at > low.at && !curve.hasTooManyUndecided(at))?.at ?? this.#endTime;
      // The last runs of the phase must confirm the interval. But that a run fails when it is kept to its end says
      // nothing, and the few splits at faults narrow the interval most.
      const isCoarse =
        high === this.#endTime || this.#faultBoundaryTimes.some((at) => at > low.at && at < high);
      const middle =
        isCoarse || experiments.runsLeft > 2 * MIN_INEVITABLE_RUNS
          ? this.#splitPoint(low.at, high)
          : undefined;
      if (middle !== undefined) await curve.sample(middle, this.#runsPerSearchPoint(), hasPassingRun);
      else if (
        high <= low.at ||
        !hasPassingRun(await curve.sample(high, this.#affordableRuns(), hasPassingRun))
      )
        return this.#confirmStart(curve.pointAt(high));
    }
  }

  /** Returns the spans before `end` in which the share of failures rose most. */
  async findFailureRateRises(end: number): Promise<readonly Interval[]> {
    const rises: Interval[] = [];
    for (
      const spans: [number, number][] = [[0, end]];
      spans.length > 0 && rises.length < FAILURE_RATE_RISE_LIMITS.most;
    ) {
      const [from, to] = spans.shift()!;
      const rise = await this.#narrowInterval(from, to);
      if (rise === undefined) continue;
      rises.push(rise);
      spans.push([from, rise.from.at], [rise.to.at, to]);
    }
    return rises.sort((a, b) => a.from.at - b.from.at);
  }

  /** If most runs fail sooner or later, only a failure at about the original's time tells anything about it. */
  async #measureStart(): Promise<void> {
    const { hasStopped, end } = this.#experiments.target;
    const isLow = (point: WhyPoint): boolean =>
      point.runs >= this.#runsPerSearchPoint() && failureRate(point) <= 0.25;
    const start = await this.#curve.sample(0, Math.max(3, 2 * this.#runsPerSearchPoint()), isLow);
    if (hasStopped && failureRate(start) > 0.25) this.#curve.failureCutoffTime = Math.ceil(end * 1.05 + 50);
    // That a run always fails is a statement too, and needs as many runs as any other.
    await this.#curve.sample(0, this.#runCounts.final, hasPassingRun);
  }

  /** If nearly every run fails anyway, no later point could fail significantly more often. */
  async #canPassFromStart(): Promise<boolean> {
    const { final } = this.#runCounts;
    const isLow = (point: WhyPoint): boolean => failureRate(point) <= 0.5;
    const start = await this.#curve.sample(0, final, isLow);
    return isLow(start) || start.runs < final || failsMoreOften({ runs: final, failed: final }, start);
  }

  /** Goes back from `to` until a point fails significantly less often. */
  async #confirmStart(to: WhyPoint): Promise<void> {
    const isLess = (point: WhyPoint): boolean => failsMoreOften(to, point);
    for (const { at } of this.#curve.points
      .filter((point) => point.at < to.at && hasPassingRun(point))
      .toReversed())
      if (isLess(await this.#curve.sample(at, this.#runCounts.final, isLess))) return;
  }

  async #narrowInterval(start: number, end: number): Promise<Interval | undefined> {
    const sample = (at: number): Promise<WhyPoint> => this.#curve.sample(at, this.#runCounts.final);
    const rises = ({ from, to }: Interval): boolean =>
      failureRate(to) - failureRate(from) >= FAILURE_RATE_RISE_LIMITS.least &&
      failsMoreOften(to, from, FAILURE_RATE_RISE_LIMITS.level);
    if (start >= end || failureRate(this.#curve.pointAt(end)) < FAILURE_RATE_RISE_LIMITS.least)
      return undefined;
    let span: Interval = { from: await sample(start), to: await sample(end) };
    if (!rises(span)) return undefined;
    for (;;) {
      const at = this.#splitPoint(span.from.at, span.to.at);
      if (at === undefined || this.#experiments.shouldStop) return span;
      const middle = await sample(at);
      const isEarly =
        failureRate(middle) - failureRate(span.from) > failureRate(span.to) - failureRate(middle);
      const half = isEarly ? { ...span, to: middle } : { ...span, from: middle };
      if (!rises(half)) return span;
      span = half;
    }
  }

  /** A wrong turn costs a confirmation, so a search with enough time looks twice. */
  #runsPerSearchPoint(): number {
    return Math.max(1, Math.min(this.#runCounts.search, Math.floor(this.#experiments.runsLeft / 40)));
  }

  /** Leaves half of the remaining runs for the start of the interval. */
  #affordableRuns(): number {
    return Math.max(
      MIN_INEVITABLE_RUNS,
      Math.min(this.#runCounts.final, Math.floor(this.#experiments.runsLeft / 2)),
    );
  }

  /** Returns the time at which to split a span, or undefined if it is narrow enough. */
  #splitPoint(low: number, high: number): number | undefined {
    if (high - low <= this.#resolution) return undefined;
    const isOpen = (at: number): boolean => at > low && at < high && !this.#curve.hasTooManyUndecided(at);
    const landmarks = this.#faultBoundaryTimes.filter(isOpen).sort((a, b) => a - b);
    const fractions = [1 / 2, 3 / 4, 1 / 4].map((share) => floorToMicrosecond(low + (high - low) * share));
    return this.#suspectTimes.find(isOpen) ?? landmarks[landmarks.length >> 1] ?? fractions.find(isOpen);
  }
}

function floorToMicrosecond(ms: number): number {
  return Math.floor(ms * 1000) / 1000;
}
