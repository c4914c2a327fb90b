/** The engine of `faultline exec`: its only test is a command. It keeps the folder of each seed that does not pass. */
import { createHash } from 'node:crypto';
import { basename, join } from 'node:path';
import { OUTPUT_FILE, compareRuns, dropStackImages, type Comparison } from '../../../tracer/index.ts';
import { inputDigestsOf, type InputDigests } from '../../store/inputs.ts';
import { determineCommandOutcome, type CommandOutcome } from './command-findings.ts';
import type { Engine, SeedRun } from './engine.ts';
import { hadSettings, keepSeed, type SavedCommand } from './saved-command.ts';
import { ShownSeeds } from './shown-seeds.ts';
import type { HoldDropReason } from './sound-run.ts';
import {
  createTracedRuns,
  type SeedSettings,
  type TracedRunOptions,
  type TracedRuns,
} from './traced-runs.ts';
import { folderSeries } from '../../store/seed-folders.ts';
import { buildTests, needsBuildStep } from '../runners/build/build-tests.ts';
import { withTestReport } from '../runners/runners.ts';
import { digestOfSources } from './sources.ts';

export interface CommandRun extends Omit<SeedRun, keyof CommandOutcome>, CommandOutcome {
  readonly steps: number;
  readonly hash: string;
  readonly inputs: InputDigests;
  /** The file with the command's output. Absent for a seed that passed. */
  readonly output?: string;
  /** The comparison with an earlier failure of this seed. */
  readonly comparisonWithEarlier?: Comparison;
  /** How many times a thread was held. */
  readonly holds: number;
  /** Set if the result is that of a run without holds. */
  readonly holdsDropped?: HoldDropReason;
}

export interface CommandEngine extends Engine<CommandRun> {
  readonly runs: TracedRuns;
}

/** Returns the folder for the results of a command. */
export function commandFolder(argv: readonly string[], resultsFolder: string): string {
  const id = createHash('sha256').update(argv.join('\0')).digest('hex').slice(0, 8);
  return join(resultsFolder, 'exec', `${basename(argv[0]!)}-${id}`);
}

export type PreparedCommand = Pick<SavedCommand, 'argv' | 'builtBy' | 'sources'>;

/** Builds the tests into `parent` if the command has a build step, and returns what each seed runs. */
export async function prepareCommand(
  argv: readonly string[],
  parent: string,
  signal: AbortSignal,
  cwd = process.cwd(),
): Promise<PreparedCommand> {
  if (!needsBuildStep(argv)) {
    const reporting = withTestReport(argv);
    return reporting === argv ? { argv } : { argv: reporting, builtBy: argv };
  }
  const sources = digestOfSources(cwd);
  return { argv: await buildTests(argv, join(parent, 'build'), signal, cwd), builtBy: argv, sources };
}

export function commandEngine(
  command: PreparedCommand,
  settings: SeedSettings,
  { parent, onOutput }: Pick<TracedRunOptions, 'parent' | 'onOutput'>,
): CommandEngine {
  const { argv } = command;
  const runs = createTracedRuns(settings, { parent, onOutput, dumps: true });
  const shownSeeds = new ShownSeeds();
  return {
    runs,
    tests: [basename(argv[0]!)],
    run: ({ test, seed }, signal) =>
      runs.run(argv, seed, signal, (traced) => {
        const { virtualMs, steps, hash, folder, holds, holdDropReason } = traced;
        const first = join(parent, `seed-${seed}${settings.holdsFrom === undefined ? '' : '-listed'}`);
        const earlier = folderSeries(first).findLast((other) => hadSettings(other, settings));
        const comparisonWithEarlier = earlier === undefined ? undefined : compareRuns(earlier, folder);
        const outcome = determineCommandOutcome(traced, settings.timeout, settings.failOnCrash === true);
        const run = {
          test,
          seed,
          ...outcome,
          virtualMs,
          steps,
          hash,
          inputs: inputDigestsOf(folder),
          ...(comparisonWithEarlier && { comparisonWithEarlier }),
          holds: holds?.count ?? 0,
          ...(holdDropReason && { holdsDropped: holdDropReason }),
        };
        if (run.status === 'passed') return run;
        if (!shownSeeds.admit(run)) dropStackImages(folder);
        const saved = { ...command, cwd: process.cwd(), seed, settings };
        return { ...run, output: join(keepSeed(folder, first, saved, runs.surroundings).path, OUTPUT_FILE) };
      }),
    close: runs.close,
  };
}
