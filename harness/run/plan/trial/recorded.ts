/** The `Trial` for nodes that are processes: makes an ordinary recorded run and reads the result from its folder. */
import { chmodSync, existsSync, mkdtempDisposableSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isClientOp, type Op } from '../../../../history/op.ts';
import { readHistory } from '../../../../history/reader.ts';
import { parseSchedule, type RecordedFault } from '../../../../nemesis/index.ts';
import { readCoverage, readHolds, STEPS_FILE, stepsUntil } from '../../../../tracer/index.ts';
import type { Plan } from '../../../plan/index.ts';
import { unwindStacksForNewFindings } from '../sandbox/dumps.ts';
import { runPlan, type RunOutcome } from '../run.ts';
import type { ReplaySettings, RunOptions } from '../executor.ts';
import { RunFolder } from '../../../store/run-folder.ts';
import { readLoggedTimes } from './logged-times.ts';
import { readMarkCounts, readMarkTimes } from './marks.ts';
import type { Trial, TrialOptions, TrialRun } from './trial.ts';

export function recordedTrial(isDeterministic: boolean): Trial {
  return {
    isDeterministic,
    cost: 'processes',
    run: (
      plan,
      { signal = new AbortController().signal, keepFolder, coverage, cutOff, onEvent, replaySettings } = {},
    ) =>
      keepFolder === undefined
        ? runInTempFolder(plan, { signal, coverage, cutOff, onEvent, ...replaySettings })
        : runAndRecord(plan, { signal, coverage, cutOff, onEvent, ...replaySettings }, keepFolder),
  };
}

type RecordedTrialOptions = Pick<RunOptions, 'signal' | 'coverage' | 'cutOff' | keyof ReplaySettings> &
  Pick<TrialOptions, 'onEvent'>;

async function runInTempFolder(plan: Plan, options: RecordedTrialOptions): Promise<TrialRun> {
  using temporary = mkdtempDisposableSync(join(tmpdir(), 'faultline-trial-'));
  const resultsFolder = temporary.path;
  // A program that runs as another user needs permission to reach its data folder.
  chmodSync(resultsFolder, 0o711);
  const { recording: _, ...run } = await runAndRecord(plan, options, {
    resultsFolder,
    reproduce: () => [],
    keepsData: false,
  });
  return run;
}

async function runAndRecord(
  plan: Plan,
  options: RecordedTrialOptions,
  { onFolder, ...storage }: NonNullable<TrialOptions['keepFolder']>,
): Promise<TrialRun> {
  const recording = await runPlan(plan, {
    ...storage,
    ...options,
    isLatest: false,
    unwindsStacks: false,
    onEvent: (event) => {
      if (event.kind === 'started') onFolder?.(event.folder);
      options.onEvent?.(event);
    },
  });
  await unwindStacksForNewFindings(recording);
  const marks = await readMarkCounts(new RunFolder(recording.folder), plan, recording.verdict.checks);
  return {
    ...readTrialRun(recording),
    code: options.coverage && readCoverage(recording.folder),
    marks,
    ...(plan.rounds && { markTimes: await readMarkTimes(recording, plan) }),
    recording,
  };
}

/** Reads a stored run, without its marks and its coverage. */
export function readTrialRun(recording: RunOutcome): TrialRun {
  const folder = new RunFolder(recording.folder);
  const history = [...readHistory(folder.history)];
  const { verdict, ops, checks } = recording.verdict;
  return {
    verdict,
    ops,
    checks,
    history,
    schedule: readInjectedFaults(folder),
    held: readHolds(folder.path)?.held,
    marks: {},
    loggedTimes: readLoggedTimes(recording),
    virtual: (history.at(-1)?.time ?? 0) / 1e6,
    events: 0,
    steps: readSteps(folder, history),
  };
}

function readSteps({ path }: RunFolder, history: readonly Op[]): TrialRun['steps'] {
  const file = join(path, STEPS_FILE);
  const first = history.find(isClientOp);
  if (first === undefined || !existsSync(file)) return undefined;
  const log = readFileSync(file);
  return { starting: stepsUntil(log, first.time / 1e6), all: stepsUntil(log, Infinity) };
}

/** Returns the faults that a run injected. A run that ended while its nodes were starting has no schedule file. */
function readInjectedFaults(folder: RunFolder): readonly RecordedFault[] {
  if (!existsSync(folder.schedule)) return [];
  const read = parseSchedule(readFileSync(folder.schedule, 'utf8'));
  return 'schedule' in read ? read.schedule : [];
}
