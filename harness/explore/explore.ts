/**
 * Runs many seeds of one plan concurrently, each with its own variation, until the seed or time limit is reached, a
 * seed fails or the user interrupts.
 *
 * Results do not depend on thread timing. Steering learns in seed order: seed n is generated from the outcomes of
 * exactly the seeds up to n - `AHEAD`, a lag that keeps the threads busy. After a failure, earlier seeds still run to
 * completion, and only the earliest failing seed is reported.
 */
import { AHEAD } from './ahead.ts';
import { WHOLE, type Shard } from './shard.ts';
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
/** The exploration stops after this many failures, since more add no information. */
const MAX_FAILURES = 10_000;

/** Maximum number of seeds listed per reason for an `unknown` verdict. */
const MAX_UNKNOWN = 10;

/** Runs the plan of one seed, locally or remotely. Never rejects. */
export interface SeedRunner {
  run(plan: Plan, signal: AbortSignal): Promise<SeedOutcome>;
}

export interface ExploreOptions {
  readonly runner: SeedRunner;
  /** The first of the consecutive seeds. */
  readonly first: number;
  /** Maximum number of seeds across all shards. */
  readonly seeds: number;
  /** The shard to run. Defaults to all seeds. */
  readonly shard?: Shard;
  /** Wall time in ms after which no new seed starts. */
  readonly duration: number;
  /** Number of seeds that run concurrently. */
  readonly jobs: number;
  readonly steer: boolean;
  /** Continue after a failure. */
  readonly keepGoing: boolean;
  readonly signal: AbortSignal;
  /** Marks that the system declares, with their descriptions. */
  readonly marks: { readonly [mark: string]: string };
  /** Called after each finished seed. */
  readonly onSeed?: (progress: Explored) => void;
  /** Saves the plan of a failing seed and returns the file's path. */
  readonly save: (plan: Plan) => string;
  /** Returns the current time in ms. */
  readonly now?: () => number;
}

/** Intermediate or final results of an exploration. */
export interface Explored {
  readonly tally: Tally;
  readonly coverage: Coverage;
  readonly meetings: Meetings;
  readonly failures: Failures;
  /** Seeds with an `unknown` verdict, grouped by reason. */
  readonly unknowns: Failures;
}

type Over = Exclude<SeedOutcome, { kind: 'aborted' }>;

/** A failing seed that ends the exploration. */
interface Ending {
  readonly place: number;
  readonly plan: Plan;
  readonly outcome: Over;
}

interface Begun {
  readonly variation: Variation;
  /** Undefined while the seed is running. */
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
  /** Running seeds, keyed by their index among all seeds. */
  const running = new Map<number, AbortController>();
  const endings: Ending[] = [];
  const deadline = now() + duration;
  let tally: Tally = NOTHING;
  /** Index of the next seed among all seeds. */
  let next = index - 1;
  /** Started seeds that steering has not learned from yet, in seed order. */
  const begun: Begun[] = [];
  let waiting: (() => void)[] = [];
  const wake = (): void => {
    const woken = waiting;
    waiting = [];
    for (const go of woken) go();
  };
  signal.addEventListener('abort', wake, { once: true });
  // Avoid `AbortSignal.any` per seed: in Node 20 a signal keeps an entry for each derived signal, up to 2^24.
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
    // A timeout proves nothing, so continue: another seed may reveal the cause.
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

  /** Stops starting seeds and aborts the running seeds after `place`. */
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

/** Returns true for a violation and for a seed without a verdict. Both must be reported. */
function hasFailed(outcome: SeedOutcome): boolean {
  return outcome.kind !== 'judged' || outcome.verdict === 'invalid';
}
