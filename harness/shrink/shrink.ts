/** Shrinks a plan that fails in simulation to the smallest plan that fails in the same way. */
import { MAX_CHARS, stringifyPlan, type Catalogue, type Plan } from '../plan/index.ts';
import { isInLockstep, simulate, type Simulated } from '../runner/run-in-memory.ts';
import type { Failing, Pass } from './failing.ts';
import { fewerLanes, lessLoad, listedOneByOne, sooner } from './passes/drawn.ts';
import { fewerFaults, shorterFaults, simplerFaults } from './passes/faults.ts';
import { fewerNodes } from './passes/nodes.ts';
import {
  counterexample,
  fewerClients,
  fewerKeys,
  fewerOperations,
  mergedClients,
  noGaps,
  thinned,
  untilViolation,
} from './passes/operations.ts';
import { fewerQueued } from './passes/queued.ts';
import { fewerSteps } from './passes/steps.ts';
import { defaultOptions, fewerBugs, lowCounts, onlyCheck, plainNetwork } from './passes/settings.ts';
import { closedGaps, endsWithViolation, roundTimes, shorterRun } from './passes/times.ts';
import { search, type Found, type Progress } from './search.ts';
import { violationsOf, type Violation } from './violation.ts';

export interface ShrinkOptions {
  readonly catalogue: Catalogue;
  /** Time limit in ms. */
  readonly budget: number;
  /** Stops shrinking early. The result is the smallest plan so far. */
  readonly signal?: AbortSignal;
  readonly onProgress?: (progress: Progress) => void;
  /** Runs a plan. Defaults to the simulator. */
  readonly simulate?: (plan: Plan, options: { signal: AbortSignal }) => Promise<Simulated>;
}

export interface Shrunk extends Found {
  readonly start: Failing;
  readonly violation: Violation;
  /** ms */
  readonly elapsed: number;
}

/**
 * Returns undefined if the plan shows no violation in simulation, or its first run is aborted. The shrunk plan is an
 * ordinary standalone plan that normally lists its operations and faults, and expects `invalid`.
 */
export async function shrinkRun(plan: Plan, options: ShrinkOptions): Promise<Shrunk | undefined> {
  const { budget, onProgress = () => undefined, simulate: run = simulate } = options;
  const signal = options.signal ?? new AbortController().signal;
  const begin = performance.now();
  const elapsed = (): number => performance.now() - begin;
  const failing = toBeShrunk(plan);
  const first = await run(failing, { signal });
  const violation = violationsOf(first)[0];
  if (violation === undefined || signal.aborted) return undefined;
  const start: Failing = { plan: failing, run: first };
  const found = await search(start, violation, {
    simulate: run,
    passes: passesFor(plan, violation, options.catalogue),
    isOneDraw: isInLockstep(plan),
    goOn: () => elapsed() < budget,
    signal,
    onProgress,
  });
  // A plan that lists thousands of operations may exceed the size limit for plan files.
  const isTooLong = stringifyPlan(found.smallest.plan).length > MAX_CHARS;
  const smallest = isTooLong ? found.drawn : found.smallest;
  return { ...found, smallest, start, violation, elapsed: elapsed() };
}

/** Gaps of at least this fraction of the run are closed before individual operations are removed. */
const LARGE = 0.1;

/** Returns the passes, coarse ones first so that the many fine-grained attempts are cheap. */
function passesFor(plan: Plan, { checker }: Violation, { systems }: Catalogue): readonly Pass[] {
  if (isInLockstep(plan)) return passesOnNodes(checker);
  const { nodes, options: all } = systems[plan.system.name]!;
  // A string option usually names the code or data under test, so changing it would change the system.
  const options = Object.fromEntries(
    Object.entries(all).filter(([, { kind, fixed }]) => fixed !== true && kind !== 'text'),
  );
  return [
    onlyCheck(checker),
    endsWithViolation,
    sooner,
    endsWithViolation,
    fewerLanes,
    fewerNodes(nodes.min),
    lowCounts(options),
    lessLoad,
    endsWithViolation,
    listedOneByOne,
    untilViolation,
    thinned,
    fewerFaults,
    fewerNodes(nodes.min),
    lowCounts(options),
    counterexample,
    endsWithViolation,
    thinned,
    fewerClients,
    fewerKeys,
    closedGaps(LARGE),
    fewerOperations,
    fewerFaults,
    shorterRun,
    noGaps,
    fewerSteps,
    fewerOperations,
    mergedClients,
    plainNetwork,
    fewerBugs,
    defaultOptions(options),
    simplerFaults,
    shorterFaults,
    closedGaps(),
    fewerQueued,
    shorterRun,
    roundTimes,
  ];
}

/** Passes for nodes that are processes. A run takes about a second, so only productive passes and no seed search. */
function passesOnNodes(checker: string): readonly Pass[] {
  return [
    onlyCheck(checker),
    listedOneByOne,
    untilViolation,
    counterexample,
    fewerFaults,
    fewerNodes(1),
    fewerClients,
    fewerOperations,
    noGaps,
    shorterRun,
    closedGaps(),
    shorterRun,
    roundTimes,
  ];
}

/** Maximum real time in ms for process nodes to converge at the end of a run. */
const SETTLE = 1000;

/** Leaves room for the suffix, since folder names have a length limit. */
const LONGEST_NAME = 93;

function toBeShrunk(plan: Plan): Plan {
  const name = /-shrunk$/.test(plan.name) ? plan.name : `${plan.name.slice(0, LONGEST_NAME)}-shrunk`;
  // Drop `explore`: a plan found by exploration already has concrete values.
  const { explore: _, ...fixed } = plan;
  const smaller: Plan = { ...fixed, name, expect: 'invalid', onViolation: 'stop', require: { okOps: 1 } };
  if (!isInLockstep(plan)) return { ...smaller, host: 'sim' };
  return { ...smaller, settle: Math.min(plan.settle ?? SETTLE, SETTLE) };
}
