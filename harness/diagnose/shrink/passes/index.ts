/** The passes for each kind of system, in order. */
import type { SystemEntry } from '../../../plan/fields/catalogue.ts';
import type { Trial } from '../../../run/plan/trial/trial.ts';
import type { Pass } from '../failing.ts';
import { fewerBranches, fewerLanes, lowerLoad, explicitPlanPass, shorterRunWithOtherSeed } from './drawn.ts';
import { fewerFaults, moveFaultPass, shorterFaults, simplerFaults, singleFault } from './faults.ts';
import { fewerHolds, noHolds } from './holds.ts';
import { fewerNodes } from './nodes.ts';
import {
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
import { closeGaps, endAtViolationPass, roundTimes, shorterRun } from './times.ts';

/** Gaps of at least this fraction of the run are closed before individual operations are removed. */
const LARGE_GAP_SHARE = 0.1;

/** Returns the passes, coarse ones first so that the many fine-grained attempts are cheap. */
export function selectShrinkPasses(system: SystemEntry, checker: string, trial: Trial): readonly Pass[] {
  const { nodes, options: all, protocol } = system;
  if (protocol !== undefined) return maelstromPasses(checker);
  if (trial.cost === 'processes') return passesForExternalProgram(nodes.min, trial.isDeterministic);
  // Do not shrink string options: they usually name the code or data under test, so changing one would change the
  // system.
  const options = Object.fromEntries(
    Object.entries(all).filter(([, { kind, fixed }]) => fixed !== true && kind !== 'text'),
  );
  return [
    onlyFailingCheck(checker),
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

/**
 * Returns the passes for an external program. Its runs take seconds and the time limit may end the search early, so the
 * passes that remove faults come first. Any removal changes the timing, so a fault is considered necessary only after
 * three runs without the fault have passed.
 */
function passesForExternalProgram(leastNodes: number, isDeterministic: boolean): readonly Pass[] {
  const patiently = (pass: Pass): Pass => ({ ...pass, retries: 2 });
  return [
    patiently(noHolds),
    noStartupFaults,
    noBursts,
    // An explicit schedule names nodes instead of roles. Try it first only if the roles repeat in the next run.
    ...(isDeterministic ? [explicitPlanPass] : []),
    // First remove faults with one run per candidate. Then spend retries only on the faults that remain.
    fewerLanes,
    patiently(fewerLanes),
    patiently(explicitPlanPass),
    truncateAfterViolation,
    singleFault,
    fewerFaults,
    moveFaultPass,
    patiently(fewerFaults),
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
