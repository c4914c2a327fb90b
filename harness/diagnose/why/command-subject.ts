/** The `Subject` for the folder of a seed that failed in `exec`. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { signatureOf, type Finding } from '../../judge/findings/finding.ts';
import {
  STEPS_FILE,
  checksumUntil,
  compareRuns,
  readCoverage,
  readHolds,
  type HoldOptions,
  type TracerSummary,
} from '../../../tracer/index.ts';
import { determineCommandOutcome } from '../../run/command/command-findings.ts';
import { holdOptionsOf } from '../../run/command/hold-settings.ts';
import type { SavedCommand } from '../../run/command/saved-command.ts';
import { createTracedRuns, type TracedRun, type TracedRuns } from '../../run/command/traced-runs.ts';
import type { WhyEvent } from '../../store/why.ts';
import { holdEvents } from './events.ts';
import { enteredFunctions } from './functions.ts';
import { holdReducer, withoutLaterHolds, type HoldListAccessors } from './reducers.ts';
import type { BranchableCase, Observation, Subject } from './subject.ts';

export interface RecordedCommand {
  readonly folder: string;
  readonly command: SavedCommand;
  readonly summary: TracerSummary;
  readonly finding: Finding;
}

export interface CommandCase extends BranchableCase {
  readonly holds: HoldOptions | undefined;
}

/** A command with at most so many steps takes a fraction of a second. */
const MAX_CHEAP_COMMAND_STEPS = 3000;
/** Looking up source lines takes time, and a longer list is not shown. */
const MAX_LOCATED_HOLDS = 5;

const HOLD_LIST_ACCESSORS: HoldListAccessors<CommandCase> = {
  listOf: ({ holds }) => holds?.list,
  withList: (baseCase, list) => ({ ...baseCase, holds: { list, locates: list.length <= MAX_LOCATED_HOLDS } }),
};

export function commandOutcome(run: TracedRun, finding: Finding): Observation['outcome'] {
  // No signature has the timeout. A crash that a passing run prints counts only if it is the finding.
  if (
    determineCommandOutcome(run, 0, true).findings.some(
      (found) => signatureOf(found) === signatureOf(finding),
    )
  )
    return 'failed';
  return determineCommandOutcome(run, 0, false).status === 'passed' ? 'passed' : 'undecided';
}

export function commandSubject({ folder, command, summary, finding }: RecordedCommand): Subject<CommandCase> {
  const { argv, cwd, seed, settings } = command;
  const parent = mkdtempSync(join(tmpdir(), 'faultline-why-'));
  const open = (usesOwnVariables: boolean): TracedRuns =>
    createTracedRuns(settings, { parent, cwd, recording: folder, usesOwnVariables });
  let runs = open(false);
  // The recording has no holds if the program noticed them.
  const recordedCase: CommandCase = {
    holds: summary.holds && holdOptionsOf(settings),
    branches: settings.branches,
  };
  let heldThreads = readHolds(folder)?.held ?? [];

  function observe(run: TracedRun): Observation {
    const steps = readFileSync(join(run.folder, STEPS_FILE));
    return {
      outcome: commandOutcome(run, finding),
      end: run.virtualMs,
      prefixUntil: (at) => String(checksumUntil(steps, at)),
      held: readHolds(run.folder)?.held ?? [],
      functions: enteredFunctions(readCoverage(run.folder)),
    };
  }

  /** The output has no times, so a run that ends at a time shows what was printed until then. */
  const outputUntil = (timeout: number): Promise<string> =>
    runs.runWithHolds(
      argv,
      seed,
      recordedCase.holds,
      undefined,
      (run) => readFileSync(run.outputFile, 'utf8'),
      {
        timeout,
      },
    );

  return {
    finding,
    isDeterministic: true,
    isCheap: summary.steps <= MAX_CHEAP_COMMAND_STEPS,
    recordedCase,
    end: summary.virtualMs,
    hasStopped: false,
    faultTimes: [],
    reducers: [holdReducer(HOLD_LIST_ACCESSORS)],
    settings: [],
    replay: (signal) =>
      runs.runWithHolds(
        argv,
        seed,
        recordedCase.holds && { ...recordedCase.holds, locates: true },
        signal,
        (run) => {
          const observation = observe(run);
          if (compareRuns(folder, run.folder)?.isExact !== true || observation.outcome !== 'failed')
            return undefined;
          ({ held: heldThreads } = observation);
          return { case: recordedCase, observation };
        },
      ),
    withoutLaterHolds: (failure, at) => withoutLaterHolds(HOLD_LIST_ACCESSORS, failure, at),
    run: ({ holds, branches }, { signal, wantsFunctions }) =>
      runs.runWithHolds(argv, seed, holds, signal, observe, {
        branches,
        coverage: wantsFunctions === true ? { level: 'functions' } : undefined,
      }),
    async events(from, to) {
      const [before, after] = [await outputUntil(from), await outputUntil(to)];
      const lines = after
        .slice(before.lastIndexOf('\n') + 1)
        .split('\n')
        .filter((text) => text !== '');
      return [
        ...holdEvents(heldThreads, 0, to),
        ...lines.map((text): WhyEvent => ({ at: to, kind: 'log', text })),
      ];
    },
    async useOwnVariables() {
      await runs.close();
      runs = open(true);
    },
    async close() {
      await runs.close();
      rmSync(parent, { recursive: true, force: true });
    },
  };
}
