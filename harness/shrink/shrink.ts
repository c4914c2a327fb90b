/** Shrinks a failing plan to the smallest plan that fails in the same way. */
import { executionOf } from '../hosts/execution.ts';
import { revalidated } from '../explore/revalidate.ts';
import { systemEntryOf } from '../explore/space.ts';
import { MAX_CHARS, stringifyPlan, type Catalogue, type Plan } from '../plan/index.ts';
import { trialOf, type Trial, type TrialOptions, type TrialRun } from '../trial/index.ts';
import type { Failing } from './failing.ts';
import { KeptRuns } from './kept-runs.ts';
import { passesFor } from './passes/index.ts';
import { search, type Found, type Progress } from './search.ts';
import { violationsOf, type Violation } from './violation.ts';

/** Limits for shrinking each kind of violation that an exploration finds. */
export const FOUND = { budget: { thread: 60_000, processes: 120_000 }, confirmations: 3 } as const;

export interface ShrinkOptions {
  readonly catalogue: Catalogue;
  /** Time limit in ms. */
  readonly budget: number;
  /** Stops shrinking early. The result is the smallest plan so far. */
  readonly signal?: AbortSignal;
  readonly onProgress?: (progress: Progress) => void;
  /** Where to keep the folder of the smallest run on processes. */
  readonly keep?: TrialOptions['keep'];
  /** Defaults to the trial of the plan's host. */
  readonly trial?: Trial;
}

export interface Shrunk extends Found {
  readonly start: Failing;
  readonly violation: Violation;
  /** Wall time in ms. */
  readonly elapsed: number;
}

/** Number of real-time runs in which the original plan may show its violation. */
const FIRST_RUNS = 5;

/**
 * Returns undefined if the plan shows no violation, or its first run is aborted. The shrunk plan is an ordinary
 * standalone plan that normally lists its operations and faults, and expects `invalid`.
 */
export async function shrinkRun(plan: Plan, options: ShrinkOptions): Promise<Shrunk | undefined> {
  const { catalogue, budget, onProgress = () => undefined, trial = trialOf(plan) } = options;
  const signal = options.signal ?? new AbortController().signal;
  const begin = performance.now();
  const elapsed = (): number => performance.now() - begin;
  const system = systemEntryOf(plan, catalogue);
  const kept = new KeptRuns(options.keep);
  const run = (candidate: Plan): Promise<TrialRun> => trial.run(candidate, { signal, ...kept.next() });
  let result: Failing | undefined;
  try {
    const failing = toBeShrunk(plan, executionOf(plan).ordersMessages);
    const first = await firstFailure(() => run(failing), trial.isDeterministic ? 1 : FIRST_RUNS, signal);
    if (first === undefined) return undefined;
    const violation = violationsOf(first)[0]!;
    const start: Failing = { plan: failing, run: first };
    kept.hold(start);
    const found = await search(start, violation, {
      run: async (candidate) =>
        trial.cost === 'thread' || isRunnable(candidate, catalogue) ? run(candidate) : undefined,
      passes: passesFor(system, violation.checker, trial),
      // In real time, a candidate that passed once gets a second run.
      ...(trial.cost === 'processes' && { stages: trial.isDeterministic ? [0] : [0, 1] }),
      goOn: () => elapsed() < budget,
      signal,
      onProgress,
      onFailing: (smaller) => kept.hold(smaller),
    });
    // A plan that lists thousands of operations may exceed the size limit for plan files. Fall back to the plan with
    // generated operations then.
    result = stringifyPlan(found.smallest.plan).length > MAX_CHARS ? found.drawn : found.smallest;
    return { ...found, smallest: result, start, violation, elapsed: elapsed() };
  } finally {
    kept.removeAllBut(result);
  }
}

async function firstFailure(
  run: () => Promise<TrialRun>,
  times: number,
  signal: AbortSignal,
): Promise<TrialRun | undefined> {
  for (let nth = 0; nth < times; nth++) {
    const result = await run();
    if (signal.aborted) return undefined;
    if (violationsOf(result).length > 0) return result;
  }
  return undefined;
}

/**
 * Returns whether a candidate is still a valid plan. A program restricts its plans in ways that the passes do not know,
 * such as the nodes that each kind needs.
 */
function isRunnable(plan: Plan, catalogue: Catalogue): boolean {
  return revalidated(plan, catalogue).plan?.system.nodes === plan.system.nodes;
}

/** Maximum time in ms for Maelstrom nodes in lockstep to converge at the end of a run. */
const SETTLE = 1000;

/** Maximum length of a plan name before the suffix `-shrunk` is added, since folder names have a length limit. */
const LONGEST_NAME = 93;

function toBeShrunk(plan: Plan, settlesSoon: boolean): Plan {
  const name = /-shrunk$/.test(plan.name) ? plan.name : `${plan.name.slice(0, LONGEST_NAME)}-shrunk`;
  // Drop `explore`: a plan found by exploration already has concrete values.
  const { explore: _, ...fixed } = plan;
  const smaller: Plan = { ...fixed, name, expect: 'invalid', onViolation: 'stop', require: { okOps: 1 } };
  return settlesSoon ? { ...smaller, settle: Math.min(plan.settle ?? SETTLE, SETTLE) } : smaller;
}
