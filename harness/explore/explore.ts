/**
 * Many seeds of one plan, each with a variation of its own: handed to a runner, so many at a time, until
 * there are enough, the time is over, something failed or the user ended it.
 *
 * Steering learns in the order of the seeds: seed n is drawn when all seeds up to n - `AHEAD` are over, and
 * knows what came of these and of no others. So what a seed draws does not depend on which thread was
 * faster; and threads have enough to do meanwhile. Nor does it decide which failure ends an exploration: seeds
 * before the one that failed are run to their end, and the first of those that failed is told, as if none had
 * run after it.
 */
import { AHEAD } from './ahead.ts';
import { WHOLE, type Shard } from '../campaigns/shard.ts';
import type { Plan } from '../plan/index.ts';
import { Coverage } from './coverage.ts';
import { Failures } from './failures.ts';
import { Meetings } from './met.ts';
import type { SeedOutcome } from './outcome.ts';
import type { Space } from './space.ts';
import { Steering } from './steering.ts';
import { counted, NOTHING, type Tally } from './tally.ts';
import { drawVariation, planOf, type Variation } from './variation.ts';

const SEEDS = 2 ** 32;
/** Beyond this many failures nothing is learned from one more. */
const MAX_FAILURES = 10_000;

/** Of the seeds that were unknown for one reason only so many are told. */
const MAX_UNKNOWN = 10;

/** Runs the plan of one seed somewhere. Never rejects. */
export interface SeedRunner {
  run(plan: Plan, signal: AbortSignal): Promise<SeedOutcome>;
}

export interface ExploreOptions {
  readonly runner: SeedRunner;
  /** The first seed; the others follow it. */
  readonly first: number;
  /** How many seeds at most, of all shards together. */
  readonly seeds: number;
  /** Whose seeds are run here; all of them unless told. */
  readonly shard?: Shard;
  /** No seed is begun after so much wall time, ms. */
  readonly duration: number;
  /** How many run at once. */
  readonly jobs: number;
  readonly steer: boolean;
  /** Go on after a failure. */
  readonly keepGoing: boolean;
  readonly signal: AbortSignal;
  /** Marks that the system declares, with what they mean. */
  readonly marks: { readonly [mark: string]: string };
  /** Hears of each seed that is over. */
  readonly onSeed?: (progress: Explored) => void;
  /** A seed failed: saves its plan, and gives the file. */
  readonly save: (plan: Plan) => string;
  /** Now, ms. */
  readonly now?: () => number;
}

/** What is known, now or in the end. */
export interface Explored {
  readonly tally: Tally;
  readonly coverage: Coverage;
  readonly meetings: Meetings;
  readonly failures: Failures;
  /** Why seeds were unknown. */
  readonly unknowns: Failures;
}

type Over = Exclude<SeedOutcome, { kind: 'aborted' }>;

/** A seed that fails and so ends the exploration. */
interface Ending {
  readonly place: number;
  readonly plan: Plan;
  readonly outcome: Over;
}

interface Begun {
  readonly variation: Variation;
  /** Undefined while it runs. */
  outcome: SeedOutcome | undefined;
}

export async function explore(space: Space, options: ExploreOptions): Promise<Explored> {
  const { runner, first, seeds, duration, jobs, steer, keepGoing, now = () => performance.now() } = options;
  const { index, of } = options.shard ?? WHOLE;
  const coverage = new Coverage(options.marks);
  const meetings = new Meetings(space);
  const failures = new Failures();
  const unknowns = new Failures(MAX_UNKNOWN);
  const steering = new Steering(space);
  const stop = new AbortController();
  const signal = AbortSignal.any([options.signal, stop.signal]);
  /** What is under way, by its place among all seeds. */
  const running = new Map<number, AbortController>();
  const endings: Ending[] = [];
  const deadline = now() + duration;
  let tally: Tally = NOTHING;
  /** Its place among all seeds. */
  let next = index - 1;
  /** Begun and not yet learned from, in the order of the seeds. */
  const begun: Begun[] = [];
  let waiting: (() => void)[] = [];
  const wake = (): void => {
    const woken = waiting;
    waiting = [];
    for (const go of woken) go();
  };
  signal.addEventListener('abort', wake, { once: true });
  // Not `AbortSignal.any` for each seed: in Node 20 a signal keeps an entry for each one derived from it, 2^24 at most.
  const abortRunning = (): void => running.forEach((own) => own.abort());
  options.signal.addEventListener('abort', abortRunning, { once: true });

  const lane = async (): Promise<void> => {
    for (;;) {
      while (begun.length === AHEAD && begun[0]!.outcome === undefined && !signal.aborted)
        await new Promise<void>((go) => waiting.push(go));
      if (signal.aborted || next >= seeds || now() >= deadline) return;
      if (begun.length === AHEAD) learn(begun.shift()!);
      const place = next;
      const seed = (first + place) % SEEDS;
      next += of;
      const variation = steer ? steering.variationFor(seed) : drawVariation(space, seed);
      const entry: Begun = { variation, outcome: undefined };
      if (steer) begun.push(entry);
      const plan = planOf(space, variation, seed);
      const own = new AbortController();
      running.set(place, own);
      const outcome = await runner.run(plan, own.signal);
      running.delete(place);
      entry.outcome = outcome;
      if (outcome.kind !== 'aborted') take(place, plan, outcome);
      wake();
    }
  };
  await Promise.all(Array.from({ length: Math.min(AHEAD, Math.max(1, jobs)) }, lane));
  signal.removeEventListener('abort', wake);
  options.signal.removeEventListener('abort', abortRunning);
  const [ending] = endings.sort((a, b) => a.place - b.place);
  if (ending !== undefined) {
    count(ending.plan, ending.outcome);
    fail(ending.plan, ending.outcome);
    options.onSeed?.(known());
  }
  return known();

  function take(place: number, plan: Plan, outcome: Over): void {
    const failed = hasFailed(outcome);
    // A seed that takes too long shows nothing yet; another may show what it is.
    if (failed && !keepGoing && outcome.kind !== 'hung') {
      endings.push({ place, plan, outcome });
      end(place);
      return;
    }
    count(plan, outcome);
    if (failed) fail(plan, outcome);
    if (failures.count >= MAX_FAILURES) end(place);
    options.onSeed?.(known());
  }

  /** No seed is begun any more, and those after this one are given up. */
  function end(place: number): void {
    stop.abort();
    for (const [other, own] of running) if (other > place) own.abort();
  }

  function count(plan: Plan, outcome: Over): void {
    tally = counted(tally, outcome);
    if (outcome.kind !== 'judged') return;
    coverage.add(outcome.marks);
    meetings.add(plan, outcome.faults ?? []);
    if (outcome.verdict === 'unknown') unknowns.add(outcome, { seed: plan.seed, plan: undefined });
  }

  function fail(plan: Plan, outcome: SeedOutcome): void {
    failures.add(outcome, { seed: plan.seed, plan: options.save(plan) });
  }

  function learn({ variation, outcome }: Begun): void {
    if (outcome?.kind === 'judged') steering.learn(variation, outcome.marks);
  }

  function known(): Explored {
    return { tally, coverage, meetings, failures, unknowns };
  }
}

/** Found by a checker, or a failure of the harness itself: none may pass unseen. */
function hasFailed(outcome: SeedOutcome): boolean {
  return outcome.kind !== 'judged' || outcome.verdict === 'invalid';
}
