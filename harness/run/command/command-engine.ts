/** The engine of `faultline exec`: it runs a command, or a part of its tests. It keeps the folder of each seed that does not pass. */
import { createHash } from 'node:crypto';
import { basename, join } from 'node:path';
import {
  HOLDS_FILE,
  OUTPUT_FILE,
  compareRuns,
  dropStackImages,
  readHolds,
  type HeldThread,
  type Comparison,
} from '../../../tracer/index.ts';
import { inputDigestsOf, type InputDigests } from '../../store/inputs.ts';
import { compactSeed } from './compact-seed.ts';
import { determineCommandOutcome, type CommandOutcome } from './command-findings.ts';
import { signatureOf } from '../../judge/findings/finding.ts';
import type { Engine, RunEffort, SeedRun, TestCase } from './engine.ts';
import { failsOnlyInIsolation, type Control } from './isolation-check.ts';
import { hadSettings, keepSeed, type SavedCommand } from './saved-command.ts';
import { ShownSeeds } from './shown-seeds.ts';
import type { HoldDropReason } from './sound-run.ts';
import {
  createTracedRuns,
  type SeedSettings,
  type TracedRun,
  type TracedRunOptions,
  type TracedRuns,
} from './traced-runs.ts';
import { folderSeries } from '../../store/seed-folders.ts';
import { buildTests, needsBuildStep } from '../runners/build/build-tests.ts';
import { readTestResults } from '../runners/read-reports.ts';
import { withTestReport } from '../runners/runners.ts';
import { builtSuite, selectTests, suiteOf, type Selection, type Suite } from '../runners/suite/suite.ts';
import { digestOfSources } from './sources.ts';
import { findSkippedStep } from '../runners/findings/failed-steps.ts';
import { stopsAtFailure, type RunAccount } from '../runners/account.ts';
import { portableName } from '../../store/portable-names.ts';

/** Of a test's name in that of a folder. */
const MAX_NAME_LENGTH = 60;

export interface CommandRun extends Omit<SeedRun, keyof CommandOutcome>, CommandOutcome {
  readonly steps: number;
  readonly hash: string;
  readonly inputs: InputDigests;
  readonly effort: RunEffort;
  /** The file with the command's output. Absent for a seed that passed. */
  readonly output?: string;
  /** The comparison with an earlier failure of this seed. */
  readonly comparisonWithEarlier?: Comparison;
  /** How many times a thread was held. */
  readonly holds: number;
  /** The file with the holds of a failing run, if its case has listed them. The seed alone does not repeat such a run. */
  readonly holdsFrom?: string;
  /** The holds of a single seed that failed, with their lines. Its folder may be an earlier one, which lacks those. */
  readonly locatedHolds?: readonly HeldThread[] | undefined;
  /** Set if the result is that of a run without holds. */
  readonly holdsDropped?: HoldDropReason;
}

export interface CommandEngine extends Engine<CommandRun> {
  readonly runs: TracedRuns;
}

/** Returns the folder for the results of a command. */
export function commandFolder(argv: readonly string[], resultsFolder: string): string {
  const id = createHash('sha256').update(argv.join('\0')).digest('hex').slice(0, 8);
  return join(resultsFolder, 'exec', `${portableName(basename(argv[0]!))}-${id}`);
}

type BuiltCommand = Pick<SavedCommand, 'argv' | 'builtBy' | 'sources'>;

interface PreparedCommand extends BuiltCommand {
  /** Looking for the suite may read the whole program, so it is done only on demand. */
  suite(): Suite | undefined;
}

/** Builds the tests into `parent` if the command has a build step. */
export async function prepareCommand(
  argv: readonly string[],
  parent: string,
  signal: AbortSignal,
  cwd = process.cwd(),
): Promise<PreparedCommand> {
  let suite: Suite | undefined;
  if (!needsBuildStep(argv)) {
    const reporting = withTestReport(argv);
    const command = reporting === argv ? { argv } : { argv: reporting, builtBy: argv };
    return { ...command, suite: () => (suite ??= suiteOf(reporting, cwd)) };
  }
  const sources = digestOfSources(cwd);
  const build = await buildTests(argv, join(parent, 'build'), signal, cwd);
  return {
    argv: build.argv,
    builtBy: argv,
    sources,
    suite: () => (suite ??= builtSuite(build, cwd)),
  };
}

/** Returns what a seed runs. Throws `SetupError` if the command cannot run such a part of its tests. */
export function selectedCommand({ suite, ...command }: PreparedCommand, selection: Selection): BuiltCommand {
  if ((selection.only ?? selection.skip ?? selection.quiet) === undefined) return command;
  return { ...command, argv: selectTests(suite(), selection), builtBy: command.builtBy ?? command.argv };
}

/** Returns the settings of a run with the selection of a case, which lies within that of the user. */
export function withSelection<Settings extends Selection>(
  settings: Settings,
  selection: Selection | undefined,
): Settings {
  if (selection === undefined) return settings;
  const { only, skip, quiet } = selection;
  if (quiet) return { ...settings, quiet };
  return { ...settings, only, skip: skip && [...(settings.skip ?? []), ...skip] };
}

export function commandEngine(
  prepared: PreparedCommand,
  commonSettings: SeedSettings,
  { parent, onOutput }: Pick<TracedRunOptions, 'parent' | 'onOutput'>,
): CommandEngine {
  const name = basename(selectedCommand(prepared, commonSettings).argv[0]!);
  const runs = createTracedRuns(commonSettings, { parent, onOutput, dumps: true });
  const shownSeeds = new ShownSeeds();
  const judge = (traced: TracedRun, { only }: Selection): CommandOutcome =>
    determineCommandOutcome(traced, commonSettings.timeout, commonSettings.failOnCrash === true, only);
  const judgeControl = (traced: TracedRun, selection: Selection): Control => ({
    ...judge(traced, selection),
    cpuMs: traced.cpuMs,
    passedSubtests: readTestResults(traced).reports.flatMap((report) => [...report.passedSubtests]),
  });

  let isSuite: boolean | undefined;

  /** Adds what only the command says about a run. Names matter only for whole runs. */
  function accountOf(
    { status, account, findings }: CommandOutcome,
    selection: Selection | undefined,
  ): RunAccount | undefined {
    // A runner may die before it has printed anything that identifies it.
    if (account === undefined) {
      const hasDied = findings.some(({ checker }) => checker === 'exit' || checker === 'stall');
      return hasDied && (isSuite ??= prepared.suite() !== undefined) ? { isComplete: false } : undefined;
    }
    const hasStopped = status === 'failed' && stopsAtFailure(prepared.builtBy ?? prepared.argv);
    return {
      isComplete: account.isComplete && !hasStopped,
      passed: selection === undefined ? account.passed : undefined,
    };
  }

  function runCase(testCase: TestCase, signal: AbortSignal): Promise<CommandRun> {
    const { test, seed, selection, limit, confirmed, measuresActivity, holds: list } = testCase;
    const settings = { ...withSelection(commonSettings, selection), ...(list && { holdsFrom: HOLDS_FILE }) };
    const command = selectedCommand(prepared, settings);
    const cpuLimit = limit?.cpuMs;
    const runControl = (offset: number) =>
      runs.run(command.argv, seed + offset, signal, (control) => judgeControl(control, settings), {
        cpuLimit,
        role: 'control',
      });

    async function finish(traced: TracedRun): Promise<CommandRun> {
      const { virtualMs, steps, cpuMs, activity, hash, folder, holds, holdDropReason } = traced;
      const first = join(parent, seedFolderName(seed, settings));
      // Each case that lists its holds has other ones, so a difference from an earlier run would say nothing.
      const earlier = list
        ? undefined
        : folderSeries(first).findLast((other) => hadSettings(other, settings));
      const comparisonWithEarlier = earlier === undefined ? undefined : compareRuns(earlier, folder);
      const { account, ...quoting } = judge(traced, settings);
      // The names of the tests that passed are compared with those of the suite, and are not stored.
      const outcome = { ...runs.secrets.hideIn(quoting), account };
      const isCut = traced.end.kind === 'unsupported' && traced.end.isCut === true;
      const needsOthers =
        confirmed !== undefined &&
        outcome.status === 'failed' &&
        (await failsOnlyInIsolation(outcome, confirmed, runControl));
      const unconfirmed = needsOthers ? outcome.findings.map(signatureOf) : undefined;
      const run = {
        test,
        seed,
        ...(selection && { selection }),
        ...outcome,
        account: withSkippedStep(accountOf(outcome, selection), findSkippedStep(traced)),
        virtualMs,
        hash,
        inputs: inputDigestsOf(folder),
        steps,
        effort: { cpuMs, activity, isCut, unconfirmed },
        ...(comparisonWithEarlier && { comparisonWithEarlier }),
        holds: holds?.count ?? 0,
        ...(holdDropReason && { holdsDropped: holdDropReason }),
      };
      const hasOtherCause =
        testCase.judgesOnlyExit === true && run.status !== 'passed' && !isFailureAfterTests(outcome);
      if (needsOthers || hasOtherCause || (isCut && limit?.isFinal === false))
        return { ...run, status: 'skipped', findings: [] };
      if (run.status === 'passed' || (run.status === 'skipped' && selection !== undefined)) return run;
      const isShown = shownSeeds.admit(run);
      if (!isShown) dropStackImages(folder);
      if (!shownSeeds.isAmongFirst(run) && !isShown) {
        runs.files.save(folder, 'nowhere');
        compactSeed(folder, (outputFile) =>
          isSameOutcome(judge({ ...traced, outputFile }, settings), outcome),
        );
      }
      const saved = { ...command, cwd: process.cwd(), seed, settings };
      const locatedHolds = onOutput && readHolds(folder)?.held;
      const { path } = keepSeed(folder, first, saved, runs);
      return {
        ...run,
        output: join(path, OUTPUT_FILE),
        ...(locatedHolds && { locatedHolds }),
        ...(list && { holdsFrom: join(path, HOLDS_FILE) }),
      };
    }

    return runs.run(command.argv, seed, signal, finish, {
      cpuLimit,
      measuresActivity,
      role: selection && 'part',
      list,
    });
  }

  return { runs, tests: [name], run: runCase, close: runs.close };
}

function isSameOutcome(one: CommandOutcome, other: CommandOutcome): boolean {
  const textOf = ({ status, missing, findings }: CommandOutcome): string =>
    JSON.stringify([status, missing, findings.map(signatureOf)]);
  return textOf(one) === textOf(other);
}

const isFailureAfterTests = ({ status, account, findings }: CommandOutcome): boolean =>
  status === 'failed' && account?.isComplete !== false && findings.every(({ checker }) => checker === 'exit');

function seedFolderName(seed: number, { only, skip, quiet, holdsFrom }: SeedSettings): string {
  const part =
    only?.replaceAll(/\W+/g, '-').slice(-MAX_NAME_LENGTH).replaceAll(/^-|-$/g, '') ?? (skip && 'part');
  return ['seed', String(seed), part, quiet && 'quiet', holdsFrom && 'listed'].filter(Boolean).join('-');
}

function withSkippedStep(
  account: RunAccount | undefined,
  skippedStep: string | undefined,
): RunAccount | undefined {
  return skippedStep === undefined ? account : { isComplete: true, ...account, skippedStep };
}
