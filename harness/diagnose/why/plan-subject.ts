/** The `Subject` for the run folder of a plan. */
import { chmodSync, existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isClientOp, type Op } from '../../../history/op.ts';
import { readHistory } from '../../../history/reader.ts';
import type { RecordedFault } from '../../../nemesis/index.ts';
import { revalidate } from '../../plan/revalidate.ts';
import type { Finding } from '../../judge/findings/finding.ts';
import { STEPS_FILE, checksumUntil, enableTracerReuse, readHolds } from '../../../tracer/index.ts';
import { findingsOf } from '../../judge/findings.ts';
import type { Catalogue, Plan } from '../../plan/index.ts';
import { loadPlanSystem } from '../../plan/system/system-of.ts';
import { readLogsInInterval } from '../../store/read-node-logs.ts';
import { matchingFinding } from '../shrink/violation.ts';
import { logEpochOf } from '../../store/log-epoch.ts';
import type { RunFolder } from '../../store/run-folder.ts';
import type { RunVerdict } from '../../store/verdict.ts';
import type { WhyEvent } from '../../store/why.ts';
import { selectTrialRunner, type TrialRun } from '../../run/plan/trial/index.ts';
import { userErrorText } from '../../../platform/node/user-error.ts';
import { historyEvents, holdEvents } from './events.ts';
import { faultReducer, startedFaults } from './fault-factors.ts';
import { enteredFunctions } from './functions.ts';
import { holdReducer, withoutLaterHolds, type HoldListAccessors } from './reducers.ts';
import { settingFactors } from './setting-factors.ts';
import { recordEnteredFunctions } from './simulated-functions.ts';
import { statementReducers } from './statement-factors.ts';
import type { Observation, RunRequest, Subject } from './subject.ts';

export interface RecordedPlan {
  readonly run: RunFolder;
  readonly plan: Plan;
  readonly catalogue: Catalogue;
  readonly schedule: readonly RecordedFault[];
  readonly verdict: RunVerdict;
  readonly finding: Finding;
}

/** A shortened load lasts at least this long after the failure, in ms, and half as long again as the run. */
const MIN_POST_FAILURE_MS = 3000;
/** How far before a span its preceding events are looked for, in ms. */
const LOOK_BACK_MS = 200;
const NOT_RUN_OBSERVATION: Observation = { outcome: 'undecided', end: 0, prefixUntil: () => '', held: [] };

const HOLD_LIST_ACCESSORS: HoldListAccessors<Plan> = {
  listOf: ({ holds }) => (typeof holds === 'object' ? holds.list : undefined),
  withList: (plan, list) => ({ ...plan, holds: { ...(typeof plan.holds === 'object' && plan.holds), list } }),
};

export async function planSubject(recorded: RecordedPlan): Promise<Subject<Plan>> {
  const { run: folder, catalogue, schedule, verdict, finding } = recorded;
  const trial = selectTrialRunner(recorded.plan);
  const { isDeterministic } = trial;
  // In real time, another anomaly often comes first, and would end the run before it could show this one.
  const plan: Plan = isDeterministic ? recorded.plan : { ...recorded.plan, onViolation: 'continue' };
  const system = await loadPlanSystem(plan.system);
  const history = [...readHistory(folder.history)];
  const end = endTimeOf(history);
  const hasStopped = !hasReachedFinalReads(history);
  const resultsFolder = mkdtempSync(join(tmpdir(), 'faultline-why-'));
  // A program that runs as another user needs permission to reach its data folder.
  chmodSync(resultsFolder, 0o711);
  const releaseTracers = enableTracerReuse();
  let usesOwnVariables = false;

  async function run(candidate: Plan, { signal, wantsFunctions = false }: RunRequest): Promise<Observation> {
    if (trial.cost === 'thread') {
      const simulate = (): Promise<TrialRun> => trial.run(candidate, { signal });
      if (!wantsFunctions) return observeRun(await simulate(), finding);
      const { result, functions } = await recordEnteredFunctions(plan.system.name, simulate);
      return { ...observeRun(result, finding), functions };
    }
    let scratch: string | undefined;
    try {
      const result = await trial.run(candidate, {
        signal,
        coverage: wantsFunctions ? { level: 'functions' } : undefined,
        replaySettings: isDeterministic ? { recording: folder.path, usesOwnVariables } : {},
        keepFolder: { resultsFolder, reproduce: () => [], onFolder: (path) => void (scratch = path) },
      });
      return {
        ...observeRun(result, finding, readStepLog(scratch!)),
        functions: enteredFunctions(result.code),
      };
    } finally {
      if (scratch !== undefined) rmSync(scratch, { recursive: true, force: true, maxRetries: 3 });
    }
  }

  /** A changed plan may be one that the system or the user's code rejects. */
  const attempt: typeof run = (candidate, request) =>
    run(candidate, request).catch((error: unknown) => {
      const isRejected = userErrorText(error) !== undefined || (error as Error).name === 'SetupError';
      if (!isRejected) throw error;
      return NOT_RUN_OBSERVATION;
    });

  return {
    finding,
    isDeterministic,
    isCheap: trial.cost === 'thread',
    recordedCase: plan,
    end,
    hasStopped,
    faultTimes: startedFaults(history).map(({ at }) => at),
    reducers: [
      faultReducer(schedule, history, isDeterministic),
      ...statementReducers(system, plan),
      holdReducer(HOLD_LIST_ACCESSORS),
    ],
    settings: settingFactors(system, plan).filter(
      (factor) => trial.cost === 'thread' || revalidate(factor.remove(plan), catalogue).plan !== undefined,
    ),
    async replay(signal) {
      const observation = await (usesOwnVariables ? run : attempt)(plan, { signal });
      const isSame =
        observation.prefixUntil(Infinity) === prefixFingerprint(history, readStepLog(folder.path), Infinity);
      return isSame && observation.outcome === 'failed' ? { case: plan, observation } : undefined;
    },
    shortenedCase() {
      const time = Math.ceil(end + Math.max(MIN_POST_FAILURE_MS, end / 2));
      const isListed = plan.schedule !== undefined || plan.workload.operations !== undefined;
      return hasStopped && !isListed && time < plan.time * 0.75
        ? { case: { ...plan, time }, time }
        : undefined;
    },
    withoutLaterHolds: (failure, at) => withoutLaterHolds(HOLD_LIST_ACCESSORS, failure, at),
    run: attempt,
    async events(start, to) {
      const from = start - LOOK_BACK_MS;
      const logs = Object.entries(
        readLogsInInterval(folder.nodes, from, to, logEpochOf(folder.path, verdict)),
      ).flatMap(([node, lines]) =>
        lines.map(({ time, text }): WhyEvent => ({ at: time, kind: 'log', node, text })),
      );
      const holds = holdEvents(readHolds(folder.path)?.held ?? [], from, to);
      return [...logs, ...holds, ...historyEvents(history, from, to)].sort((a, b) => a.at - b.at);
    },
    useOwnVariables: async () => void (usesOwnVariables = true),
    async close() {
      await releaseTracers();
      rmSync(resultsFolder, { recursive: true, force: true, maxRetries: 3 });
    },
  };
}

function observeRun(run: TrialRun, finding: Finding, steps?: Buffer): Observation {
  const { history, held = [] } = run;
  return {
    outcome: planOutcome(run, finding),
    end: endTimeOf(history),
    prefixUntil: (at) => prefixFingerprint(history, steps, at),
    held,
  };
}

/** A run passes only if it went to its end, did some work, and the check of the finding had nothing to object. */
export function planOutcome(
  run: Pick<TrialRun, 'checks' | 'history'>,
  finding: Finding,
): Observation['outcome'] {
  if (matchingFinding(run, finding) !== undefined) return 'failed';
  const isClean = run.checks.every(
    ({ checker, verdict }) => verdict === 'valid' || ![finding.checker, 'lockstep'].includes(checker),
  );
  const hasWorked = run.history.some((op) => isClientOp(op) && op.type === 'ok');
  const isCutShort = !hasReachedFinalReads(run.history) && findingsOf(run).length > 0;
  return isClean && hasWorked && !isCutShort ? 'passed' : 'undecided';
}

/** The ops of the nemesis are left out, because the number of its lanes and the time of its end depend on later faults. */
function prefixFingerprint(history: readonly Op[], steps: Buffer | undefined, at: number): string {
  const ops = history.filter((op) => isClientOp(op) && op.time < at * 1e6).map(({ index: _, ...op }) => op);
  return `${steps === undefined ? '' : checksumUntil(steps, at)} ${JSON.stringify(ops)}`;
}

function readStepLog(folder: string): Buffer | undefined {
  return existsSync(join(folder, STEPS_FILE)) ? readFileSync(join(folder, STEPS_FILE)) : undefined;
}

const endTimeOf = (history: readonly Op[]): number => (history.at(-1)?.time ?? 0) / 1e6;
const hasReachedFinalReads = (history: readonly Op[]): boolean =>
  history.some(({ process, f }) => process === 'runner' && f === 'final-reads');
