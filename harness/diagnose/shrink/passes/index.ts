/** The passes for each kind of system, in order. */
import { traitsOfCheck } from '../../../../checkers/catalogue.ts';
import type { SystemEntry } from '../../../plan/fields/catalogue.ts';
import type { Trial } from '../../../run/plan/trial/trial.ts';
import type { SoughtFinding } from '../../recording/proof.ts';
import { measurePlanSize, type FailingRun, type Pass } from '../failing.ts';
import { fewerBranches, fewerLanes, lowerLoad, explicitPlanPass, shorterRunWithOtherSeed } from './drawn.ts';
import {
  earlierMoments,
  fewerFaults,
  moveFaultPass,
  shorterFaults,
  simplerFaults,
  singleFault,
} from './faults.ts';
import { fewerHolds, noHolds } from './holds.ts';
import {
  aroundTheFailure,
  aroundTheProof,
  noIdleStart,
  onlyTheRace,
  untilFailureMoves,
  untilTheFailure,
  withoutLoad,
} from './leaps.ts';
import { fewerNodes } from './nodes.ts';
import {
  eachOperation,
  onlyCounterexample,
  fewerClients,
  fewerKeys,
  fewerOperations,
  mergedClients,
  removeUnusedIds,
  everySecondOperation,
  thinAroundCounterexample,
  truncateAfterViolation,
} from './operations.ts';
import { fewerQueuedOperations } from './queued.ts';
import { fewerSteps } from './steps.ts';
import {
  resetOptionsPass,
  fewerBugs,
  lowerCountOptions,
  noBursts,
  noStartupFaults,
  onlyFailingCheck,
  reliableMessages,
  reliableNetwork,
} from './settings.ts';
import { closeGaps, endAtViolationPass, roundAllTimes, roundTimes, shorterRun } from './times.ts';
import { earlierFaults, listedFaults, noEarlyEnd, onlyLastingFaults } from './outage.ts';
import { fewerRounds, onlyTheFailingRound } from './rounds.ts';
import { oneRequest } from './one-request.ts';
import { fewerRequests, onlyTheScenario } from './request-list.ts';

/** Gaps of at least this fraction of the run are closed before individual operations are removed. */
const LARGE_GAP_SHARE = 0.1;
/** With at most so many operations, removing them one by one takes fewer runs than removing groups first. */
const FEW_OPERATIONS = 6;
/** A run of a program that is shorter than this many ms costs only its start. */
const SHORT_RUN_MS = 100;
/** Up to this many ms, a run with few operations costs mostly its start, so shortening it saves later tries little. */
const CHEAP_RUN_MS = 3000;

/** Any removal changes the timing, so a candidate gets three runs. */
const patiently = (pass: Pass): Pass => ({ ...pass, retries: 2 });

const cosmetic = (pass: Pass): Pass => ({ ...pass, turn: 'cosmetic' });

const onlyIf = (applies: (from: FailingRun) => boolean, ...passes: readonly Pass[]): readonly Pass[] =>
  passes.map((pass) => ({
    ...pass,
    shrink: async (from, attempt) => (applies(from) ? pass.shrink(from, attempt) : from),
  }));

/**
 * Runs a pass only once for each number of operations and faults. It must not be used with several jobs, which predict the
 * next candidates by running a pass again.
 */
function atEachSize(pass: Pass): readonly Pass[] {
  const seen = new Set<number>();
  return onlyIf((from) => {
    const { ops, faults } = measurePlanSize(from);
    return !seen.has(ops + faults) && Boolean(seen.add(ops + faults));
  }, pass);
}

/** Returns the passes, coarse ones first so that the many fine-grained attempts are cheap. */
export function selectShrinkPasses(
  system: SystemEntry,
  finding: SoughtFinding,
  trial: Trial,
): readonly Pass[] {
  const { checker } = finding;
  const { nodes, options: all, protocol } = system;
  const ofRounds = [onlyTheFailingRound(finding), fewerRounds];
  if (traitsOfCheck(checker).proof === 'outage') return [...ofRounds, ...outagePasses(system)];
  if (protocol !== undefined) return maelstromPasses(checker);
  if (trial.cost === 'processes')
    return [
      ...ofRounds,
      ...(trial.isDeterministic ? tracedProgramPasses(finding, nodes.min) : realTimePasses(nodes.min)),
    ];
  // Do not shrink string options: they usually name the code or data under test, so changing one would change the
  // system.
  const options = Object.fromEntries(
    Object.entries(all).filter(([, { kind, fixed }]) => fixed !== true && kind !== 'text'),
  );
  return [
    onlyFailingCheck(checker),
    // Each start of a simulated program evaluates its libraries, so dozens of other seeds cost more than a list saves.
    ...(system.isProgram === true ? [explicitPlanPass, aroundTheProof(finding)] : []),
    endAtViolationPass,
    shorterRunWithOtherSeed,
    endAtViolationPass,
    fewerLanes,
    fewerNodes(nodes.min),
    lowerCountOptions(options),
    lowerLoad,
    endAtViolationPass,
    explicitPlanPass,
    truncateAfterViolation,
    everySecondOperation,
    fewerFaults,
    fewerNodes(nodes.min),
    lowerCountOptions(options),
    onlyCounterexample,
    endAtViolationPass,
    everySecondOperation,
    fewerClients,
    fewerKeys,
    closeGaps(LARGE_GAP_SHARE),
    fewerOperations,
    fewerFaults,
    shorterRun,
    removeUnusedIds,
    fewerSteps,
    fewerOperations,
    mergedClients,
    fewerBranches,
    reliableNetwork,
    fewerBugs,
    resetOptionsPass(options),
    simplerFaults,
    shorterFaults,
    closeGaps(),
    fewerQueuedOperations,
    shorterRun,
    roundTimes,
  ];
}

/** A program keeps its nodes, because its own settings may fix what a majority is. */
function outagePasses({ nodes, isProgram }: SystemEntry): readonly Pass[] {
  return [
    noHolds,
    noStartupFaults,
    noBursts,
    listedFaults,
    onlyLastingFaults,
    fewerFaults,
    earlierFaults,
    ...(isProgram === true ? [] : [fewerNodes(nodes.min), reliableNetwork, fewerBugs]),
    simplerFaults,
    noEarlyEnd,
  ];
}

/** Returns the passes for a list of requests, on any host. */
export function requestListPasses({ kind }: SoughtFinding, { nodes }: SystemEntry): readonly Pass[] {
  return [onlyTheScenario(kind), fewerLanes, fewerRequests, fewerNodes(nodes.min)];
}

/**
 * Returns the passes with which a search shrinks a simulation while its user waits. They begin with guesses from the counterexample.
 * `lastPasses` polish a short plan once.
 */
export function briefPasses(
  thorough: readonly Pass[],
  { nodes }: SystemEntry,
  finding: SoughtFinding,
): { readonly passes: readonly Pass[]; readonly lastPasses: readonly Pass[] } {
  const listing = thorough.lastIndexOf(explicitPlanPass);
  return {
    passes: [
      thorough[0]!,
      ...atEachSize(patiently(aroundTheFailure(finding, true))),
      ...thorough.slice(1, listing + 1),
      ...atEachSize(onlyTheRace(finding)),
      ...atEachSize(patiently(aroundTheProof(finding))),
      truncateAfterViolation,
      ...atEachSize(patiently(thinAroundCounterexample)),
      ...atEachSize(patiently(everySecondOperation)),
      fewerFaults,
      fewerNodes(nodes.min),
      // Any change gives the guesses another chance, for far fewer runs than the next of these passes would take.
      ...thorough.slice(listing + 1).map((pass): Pass => ({ ...pass, turn: 'last' })),
    ],
    lastPasses: [
      fewerFaults,
      earlierMoments,
      eachOperation,
      fewerNodes(nodes.min),
      removeUnusedIds,
      reliableNetwork,
      fewerBugs,
      simplerFaults,
      noIdleStart,
      shorterRun,
      roundAllTimes([10, 1]),
    ],
  };
}

/**
 * Returns the passes for a program under the tracer. Even its shortest run costs a start of the cluster, so each try counts.
 *
 * Operations, faults and nodes are removed before the remaining faults are narrowed and shortened. A fault that has become
 * barely sufficient needs operations that the original did not, and each such change would make all other passes try again.
 */
function tracedProgramPasses(finding: SoughtFinding, leastNodes: number): readonly Pass[] {
  const hasManyOperations = (from: FailingRun): boolean => measurePlanSize(from).ops > FEW_OPERATIONS;
  const hasSeveralFaults = (from: FailingRun): boolean => measurePlanSize(from).faults > 1;
  const isLong = ({ plan }: FailingRun): boolean => plan.time > SHORT_RUN_MS;
  // A copy is used only where the start outweighs the rest of a run.
  const isMostlyStart = ({ plan }: FailingRun): boolean =>
    plan.fromCopy === true && plan.time < 3 * CHEAP_RUN_MS;
  const isCostly = (from: FailingRun): boolean =>
    (from.plan.time > CHEAP_RUN_MS && !isMostlyStart(from)) || (isLong(from) && hasManyOperations(from));
  const hasFewOperations = (from: FailingRun): boolean => !hasManyOperations(from);
  const hasOperations = (from: FailingRun): boolean => measurePlanSize(from).ops > 0;
  const drawsHolds = ({ plan: { holds } }: FailingRun): boolean =>
    holds === true || (typeof holds === 'object' && holds.list === undefined);
  return [
    oneRequest(finding),
    ...onlyIf(
      (from) => (isLong(from) && hasOperations(from)) || hasManyOperations(from),
      aroundTheFailure(finding, false),
    ),
    untilTheFailure(finding),
    noHolds,
    ...onlyIf(drawsHolds, patiently(aroundTheFailure(finding, true))),
    patiently(noHolds),
    noStartupFaults,
    noBursts,
    explicitPlanPass,
    // The next three apply only if the list has not failed.
    fewerLanes,
    patiently(fewerLanes),
    patiently(explicitPlanPass),
    withoutLoad(finding),
    ...onlyIf(hasManyOperations, aroundTheProof(finding), thinAroundCounterexample),
    // Each change may move the failure, and what now comes after it would cost tries of its own.
    untilTheFailure(finding),
    ...onlyIf(isMostlyStart, ...onlyIf(hasFewOperations, eachOperation, removeUnusedIds)),
    ...onlyIf(hasSeveralFaults, singleFault, fewerFaults, moveFaultPass, patiently(fewerFaults)),
    earlierMoments,
    fewerHolds,
    fewerBranches,
    ...onlyIf(isCostly, shorterRun),
    // A race between the operations of the proof may need several schedules, which are cheap for so short a plan.
    ...onlyIf(
      hasManyOperations,
      patiently(aroundTheFailure(finding, true)),
      fewerFaults,
      fewerNodes(leastNodes),
      everySecondOperation,
      fewerKeys,
    ),
    ...onlyIf(isCostly, closeGaps(LARGE_GAP_SHARE)),
    ...onlyIf(hasManyOperations, untilFailureMoves(fewerOperations)),
    ...onlyIf(hasFewOperations, eachOperation),
    removeUnusedIds,
    fewerNodes(leastNodes),
    ...onlyIf(hasManyOperations, { ...fewerClients, turn: 'last' }),
    { ...patiently(fewerFaults), turn: 'last' },
    cosmetic(simplerFaults),
    ...onlyIf(isLong, cosmetic(shorterRun), cosmetic(closeGaps(LARGE_GAP_SHARE))),
    // An operation may only have filled a gap.
    ...onlyIf(hasFewOperations, { ...eachOperation, turn: 'last' }),
    // In a long plan, `closeGaps` has tried this.
    ...onlyIf((from) => !isLong(from), cosmetic(noIdleStart)),
    cosmetic(roundAllTimes([100, 10, 1])),
  ];
}

/**
 * Returns the passes for an external program in real time. Its runs take seconds and the time limit may end the search early, so the
 * passes that remove faults come first. Any removal changes the timing, so a fault is considered necessary only after
 * three runs without the fault have passed.
 */
function realTimePasses(leastNodes: number): readonly Pass[] {
  return [
    patiently(noHolds),
    noStartupFaults,
    noBursts,
    // First remove faults with one run per candidate. Then spend retries only on the faults that remain.
    fewerLanes,
    patiently(fewerLanes),
    patiently(explicitPlanPass),
    truncateAfterViolation,
    singleFault,
    fewerFaults,
    moveFaultPass,
    patiently(fewerFaults),
    earlierMoments,
    fewerHolds,
    fewerBranches,
    shorterRun,
    onlyCounterexample,
    fewerNodes(leastNodes),
    everySecondOperation,
    simplerFaults,
    fewerKeys,
    fewerClients,
    closeGaps(LARGE_GAP_SHARE),
    fewerOperations,
    removeUnusedIds,
    shorterRun,
    roundTimes,
  ];
}

/**
 * Returns the passes for Maelstrom nodes and lab code. A run takes seconds, in proportion to its length and its
 * operations, so the passes that remove the most with the fewest runs come first.
 */
function maelstromPasses(checker: string): readonly Pass[] {
  return [
    onlyFailingCheck(checker),
    { ...explicitPlanPass, retries: 2 },
    truncateAfterViolation,
    endAtViolationPass,
    onlyCounterexample,
    thinAroundCounterexample,
    // The next two passes apply only if the plan still generates its faults and operations.
    fewerLanes,
    lowerLoad,
    fewerFaults,
    closeGaps(LARGE_GAP_SHARE),
    fewerBranches,
    reliableMessages,
    fewerOperations,
    fewerNodes(1),
    removeUnusedIds,
    shorterRun,
    closeGaps(),
    shorterRun,
    roundTimes,
  ];
}
