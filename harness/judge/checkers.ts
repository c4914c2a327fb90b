/** Chooses and creates the checkers of a history. */
import { AnswersChecker } from '../../checkers/run/answers.ts';
import { AvailabilityChecker } from '../../checkers/run/availability.ts';
import { checkersByName } from '../../checkers/catalogue.ts';
import type { LongHistoryOptions } from '../../checkers/linearizable/long/long-linearizable.ts';
import { AssertionsChecker } from '../../checkers/run/assertions.ts';
import { PANIC_PATTERN } from '../../checkers/run/crashes/log-pattern.ts';
import { GoalsChecker } from '../../checkers/run/goals.ts';
import { NodeCrashChecker } from '../../checkers/run/crashes/nodes.ts';
import { NonVacuityChecker } from '../../checkers/run/non-vacuity.ts';
import { RecoveryChecker } from '../../checkers/run/recovery.ts';
import { UnreadableKeysChecker } from '../../checkers/run/unreadable.ts';
import { ReplicasChecker } from '../../checkers/run/replicas.ts';
import { StatsChecker } from '../../checkers/run/stats.ts';
import { NotChecked } from '../../checkers/not-checked.ts';
import { type Checker, type CheckResult } from '../../checkers/types.ts';
import { isUserModel } from '../../checkers/user-model/user-model.ts';
import { builtModule } from '../../platform/node/built.ts';
import { threadPool } from '../../platform/node/thread-pool.ts';
import type { FinalChecks } from '../../checkers/run/final-omissions.ts';

import { formerFunction } from '../migrations/known/check-kinds.ts';
import type { JudgeOptions } from './options.ts';
import type { OperationTable } from '../../checkers/run/operation-table.ts';

const PARTITION_WORKER = builtModule(import.meta.url, '../../checkers/linearizable/partition-worker');

/** Creates the checkers, in display order. */
export function checkersFor(
  {
    workload,
    invariants,
    checks,
    require,
    goals,
    outages,
    finalChecks,
    expect,
    logPattern,
    durableAfter,
    staleness,
    delivery,
    guard,
    logs,
    wasCallRefused,
    callErrorsOf,
    tracedCrashes,
    stuckIn,
    sdkOutputs,
    timeout,
    limits,
    supervisor,
    level,
    hasIndependentKeys,
    includesMeasurements = true,
    linearizable,
  }: Omit<JudgeOptions, 'readOptions'>,
  operations: OperationTable,
  segmentation: LongHistoryOptions | undefined,
  onDecided: ((result: CheckResult) => void) | undefined,
): Record<string, Checker> {
  const hasFinalPhase = require !== undefined && finalChecks?.endsWithTrials !== true;
  const assertions = sdkOutputs?.() ?? [];
  return {
    ...Object.fromEntries(
      checks.map((check) => [
        check,
        (checkersByName[check].functions === undefined || check === 'workload') && workload.missing
          ? new NotChecked(check, workload.missing(check))
          : checkersByName[check].make({
              ...linearizable,
              model: workload.model,
              check: workload.check,
              hasIndependentKeys,
              durableAfter,
              staleness,
              delivery,
              guard,
              invariants,
              logPattern,
              logs,
              timeout,
              deadline: segmentation ? undefined : (supervisor ?? limits)?.deadline,
              spareMemory: supervisor?.spareMemory,
              onDecided,
              segmentation,
              ...(level && { level }),
              startThreads: (threads, memory) => threadPool(PARTITION_WORKER, threads, memory),
            }),
      ]),
    ),
    ...(assertions.length > 0 && { assertions: new AssertionsChecker(assertions) }),
    'non-vacuity': new NonVacuityChecker(
      require ?? { okOps: 1, faults: 0 },
      logs,
      isUserModel(workload.model),
      operations,
    ),
    ...(hasFinalPhase && finalPhaseCheckers(expect === 'invalid', finalChecks, stuckIn)),
    ...(hasFinalPhase && !checks.includes('replicas') && { replicas: new ReplicasChecker() }),
    ...(finalChecks?.hasProtocol && !checks.includes('answers') && { answers: new AnswersChecker() }),
    ...(goals && { goals: new GoalsChecker(goals) }),
    nodes: new NodeCrashChecker({
      logs: wasCallRefused === true ? undefined : logs,
      callErrorsOf,
      tracedCrashes,
      aliasIn: formerFunction,
      reportedPattern: checks.includes('log-pattern') ? new RegExp(logPattern ?? PANIC_PATTERN) : undefined,
    }),
    ...((includesMeasurements || outages) && { availability: new AvailabilityChecker(outages) }),
    ...(includesMeasurements && { stats: new StatsChecker() }),
  };
}

function finalPhaseCheckers(
  isViolationExpected: boolean,
  finalChecks: FinalChecks | undefined,
  stuckIn?: () => readonly (string | undefined)[],
): {
  recovery: RecoveryChecker;
  unreadable: UnreadableKeysChecker;
} {
  const unreadableKeysChecker = new UnreadableKeysChecker();
  return {
    recovery: new RecoveryChecker({ isViolationExpected, unreadableKeysChecker, stuckIn, finalChecks }),
    unreadable: unreadableKeysChecker,
  };
}
