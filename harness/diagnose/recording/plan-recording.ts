/** The `Recording` for the run folder of a plan. */
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { isClientOp, type Op } from '../../../history/op.ts';
import { readHistory } from '../../../history/reader.ts';
import type { RecordedFault } from '../../../nemesis/index.ts';
import { STEPS_FILE, checksumUntil, compareRuns, readHolds, readSummary } from '../../../tracer/index.ts';
import { findingsOf } from '../../judge/findings.ts';
import type { Catalogue, Plan } from '../../plan/index.ts';
import { firstDivergence } from '../../run/plan/divergence.ts';
import type { Answer, Question } from '../../run/plan/question.ts';
import { runPlan, runPlanWithoutChecking } from '../../run/plan/run.ts';
import { selectTrialRunner, type TrialRun } from '../../run/plan/trial/index.ts';
import { recordedBuildOf } from '../../store/about-run.ts';
import { replayCommandFor } from '../../store/follow-up-commands.ts';
import { inputsChangedBetween, inputsChangedOnDisk } from '../../store/inputs.ts';
import { logEpochOf } from '../../store/log-epoch.ts';
import { readLogsInInterval } from '../../store/read-node-logs.ts';
import { RunFolder } from '../../store/run-folder.ts';
import type { RunVerdict } from '../../store/verdict.ts';
import type { WhyEvent } from '../../store/why.ts';
import { endOfTimeline } from './cut-off.ts';
import { enteredFunctions, recordEnteredFunctions } from './entered-functions.ts';
import { eventsBetween } from './events.ts';
import type {
  Experiment,
  HoldListAccessors,
  RecordedRerun,
  Recording,
  RecordRequest,
  RerunComparison,
} from './recording.ts';
import { failureTimeOf } from './proof.ts';
import { rareCodeOf } from './rare-code.ts';
import { RerunContext } from './rerun-context.ts';
import { matchingFinding, planOutcome, missedFaultsOf } from './same-failure.ts';
import type { RecordedRun, RunOptions } from '../../run/plan/executor.ts';

export interface StoredPlanRun {
  readonly run: RunFolder;
  readonly plan: Plan;
  readonly catalogue: Catalogue;
  readonly schedule: readonly RecordedFault[];
  /** Undefined if the run was killed before it had one. */
  readonly verdict: RunVerdict | undefined;
}

interface PlanRecordRequest extends RecordRequest, Pick<RunOptions, 'avoidsTracer'> {
  /** Replaces the faults that the plan would draw. */
  readonly schedule?: readonly RecordedFault[] | undefined;
  /** Set if the run is not expected to be the recorded one. It then gets this machine's paths and variables. */
  readonly isNewRun?: boolean;
  /** A further command for the verdict of the run. */
  readonly alsoReproducedBy?: string;
}

export interface PlanRecording extends Recording<Plan>, StoredPlanRun {
  readonly kind: 'plan';
  history(): readonly Op[];
  /** Replays under the tracer until the question's time. `isExact` says whether that part was the recorded one. */
  ask(
    question: Question,
    signal: AbortSignal,
  ): Promise<{ readonly answer: Answer | undefined; readonly isExact: boolean }>;
  record(
    candidate: Plan,
    request: PlanRecordRequest,
  ): Promise<RecordedRerun & { readonly verdict: RunVerdict }>;
}

/** How far before a span its preceding events are looked for, in ms. */
const LOOK_BACK_MS = 200;

const HOLD_LIST_ACCESSORS: HoldListAccessors<Plan> = {
  listOf: ({ holds }) => (typeof holds === 'object' ? holds.list : undefined),
  withList: (plan, list, options) => ({
    ...plan,
    holds: { ...(typeof plan.holds === 'object' && plan.holds), list, ...options },
  }),
};

export function planRecording(stored: StoredPlanRun): PlanRecording {
  const { run, plan, verdict } = stored;
  const trial = selectTrialRunner(plan);
  const context = new RerunContext(run.path);
  const findings = verdict === undefined ? [] : findingsOf(verdict);
  let ops: readonly Op[] | undefined;
  const history = (): readonly Op[] => (ops ??= [...readHistory(run.history)]);

  function observe(result: TrialRun, steps?: Buffer): Experiment {
    const prefixUntil = (at: number): string => prefixFingerprint(result.history, steps, at);
    return {
      outcomeOf: (finding) => planOutcome(result, finding, findings),
      timeOf: (finding) => failureTimeOf(result, matchingFinding(result, finding) ?? finding) / 1e6,
      end: endTimeOf(result.history),
      missedFaults: missedFaultsOf(result.history),
      isExact: () => prefixUntil(Infinity) === prefixFingerprint(history(), readStepLog(run.path), Infinity),
      prefixUntil,
      held: result.held ?? [],
      functions: enteredFunctions(result.code),
    };
  }

  async function replayUnchecked<Result>(
    options: Pick<RunOptions, 'signal' | 'tools' | 'cutOff' | 'question'>,
    use: (replay: RecordedRun) => Result | Promise<Result>,
  ): Promise<Result> {
    context.keepTracers();
    const quiet = { isLatest: false, onEvent: () => undefined, reproduce: () => [] };
    const replay = await runPlanWithoutChecking(plan, {
      ...quiet,
      ...context.replaySettings,
      resultsFolder: context.scratchFolder,
      ...options,
    });
    try {
      return await use(replay);
    } finally {
      removeFolder(replay.folder.path);
    }
  }

  return {
    ...stored,
    kind: 'plan',
    folder: run.path,
    findings,
    build: recordedBuildOf(run.path) ?? verdict?.environment['faultline'],
    isDeterministic: trial.isDeterministic,
    summary: readSummary(run.path),
    recordedCase: plan,
    holds: HOLD_LIST_ACCESSORS,
    history,
    failureTime: () =>
      ((history().find(({ f }) => f === 'final-reads') ?? history().at(-1))?.time ?? 0) / 1e6,
    changedInputs: () => inputsChangedOnDisk(run.path),
    async experiment(candidate, { signal, wantsFunctions = false, interval, cutOff }) {
      if (trial.cost === 'thread') {
        const simulate = (): Promise<TrialRun> => trial.run(candidate, { signal });
        if (!wantsFunctions) return observe(await simulate());
        const { result, functions } = await recordEnteredFunctions(plan.system.name, simulate);
        return { ...observe(result), functions };
      }
      context.keepTracers();
      let folder: string | undefined;
      try {
        const result = await trial.run(candidate, {
          signal,
          cutOff,
          coverage: interval
            ? { level: 'blocks', hasMaps: true, interval }
            : wantsFunctions
              ? { level: 'functions' }
              : undefined,
          replaySettings: trial.isDeterministic ? context.replaySettings : { rerun: { of: run.path } },
          keepFolder: {
            resultsFolder: context.scratchFolder,
            reproduce: () => [],
            keepsData: false,
            onFolder: (path) => void (folder = path),
          },
        });
        return {
          ...observe(result, readStepLog(folder!)),
          rareCode: interval && rareCodeOf(result.code ?? []),
        };
      } finally {
        if (folder !== undefined) removeFolder(folder);
      }
    },
    async record(candidate, request) {
      const {
        signal,
        out,
        purpose,
        onEvent = () => undefined,
        schedule,
        isNewRun,
        alsoReproducedBy,
        avoidsTracer = false,
      } = request;
      if (purpose === 'nearby') context.keepTracers();
      const { folder, verdict: now } = await runPlan(candidate, {
        resultsFolder: out,
        signal,
        isLatest: purpose !== 'nearby',
        onEvent,
        avoidsTracer,
        ...(schedule && { schedule }),
        ...(isNewRun === true ? { rerun: { of: run.path } } : context.replaySettings),
        reproduce: (path) => [replayCommandFor(path), alsoReproducedBy ?? []].flat(),
      });
      const rerun = new RunFolder(folder);
      return {
        folder,
        verdict: now,
        held: readHolds(folder)?.held ?? [],
        outcomeOf: (finding) => planOutcome({ ...now, history: [...readHistory(rerun.history)] }, finding),
        compare: () => compareRunFolders(run, rerun),
        discard: () => removeFolder(folder),
      };
    },
    examine: (tools, signal, use) =>
      replayUnchecked({ signal, tools, cutOff: { at: endOfTimeline(tools) } }, ({ folder }) =>
        use(folder.path),
      ),
    ask: (question, signal) =>
      replayUnchecked({ signal, question }, ({ folder, result: { answer } }) => {
        const at = Math.min(question.at, answer?.at ?? Infinity);
        const prefix = prefixFingerprint([...readHistory(folder.history)], readStepLog(folder.path), at);
        return { answer, isExact: prefix === prefixFingerprint(history(), readStepLog(run.path), at) };
      }),
    async events(start, to) {
      const from = start - LOOK_BACK_MS;
      const logs = Object.entries(
        readLogsInInterval(run.nodes, from, to, verdict && logEpochOf(run.path, verdict)),
      ).flatMap(([node, lines]) =>
        lines.map(({ time, text }): WhyEvent => ({ at: time, kind: 'log', node, text })),
      );
      return [...logs, ...eventsBetween(from, to, readHolds(run.path)?.held, history())].sort(
        (a, b) => a.at - b.at,
      );
    },
    useOwnVariables: () => context.useOwnVariables(),
    close: () => context.close(),
  };
}

async function compareRunFolders(recorded: RunFolder, rerun: RunFolder): Promise<RerunComparison> {
  const found = await firstDivergence(recorded.history, rerun.history);
  const difference = found
    ? { line: found.line, recorded: found.first ?? null, now: found.second ?? null }
    : null;
  const schedule = compareRuns(recorded.path, rerun.path);
  const isPartial = schedule === undefined && readSummary(rerun.path) !== undefined;
  const isExact = difference === null && !isPartial && schedule?.isExact !== false;
  return {
    isExact,
    schedule,
    difference,
    isPartial,
    changed: inputsChangedBetween(recorded.path, rerun.path),
  };
}

/** The ops of the nemesis are left out, because the number of its lanes and the time of its end depend on later faults. */
function prefixFingerprint(history: readonly Op[], steps: Buffer | undefined, at: number): string {
  const ops = history.filter((op) => isClientOp(op) && op.time < at * 1e6).map(({ index: _, ...op }) => op);
  return `${steps === undefined ? '' : checksumUntil(steps, at)} ${JSON.stringify(ops)}`;
}

function readStepLog(folder: string): Buffer | undefined {
  return existsSync(join(folder, STEPS_FILE)) ? readFileSync(join(folder, STEPS_FILE)) : undefined;
}

const removeFolder = (folder: string): void =>
  rmSync(folder, { recursive: true, force: true, maxRetries: 3 });
export const endTimeOf = (history: readonly Op[]): number => (history.at(-1)?.time ?? 0) / 1e6;
