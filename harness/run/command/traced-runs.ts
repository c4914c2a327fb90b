/** Runs commands under the tracer for `exec` and `go-test`. This is the only place that passes their settings to it. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import {
  OUTPUT_FILE,
  enableTracerReuse,
  readSummary,
  runInLockstep,
  type CommandOptions,
  type HoldOptions,
} from '../../../tracer/index.ts';
import type { ReplaySettings } from '../plan/executor.ts';
import { recordCommandSurroundings, type CommandSurroundings } from '../plan/sandbox/surroundings.ts';
import { makeFolder } from '../../../platform/os/make-folder.ts';
import { describeFailure } from '../../../platform/text/failure-cause.ts';
import { testContextWriter } from '../runners/read-reports.ts';
import type { Selection } from '../runners/suite/suite.ts';
import { hasCommandPassed } from './command-findings.ts';
import type { RunSettings } from './engine.ts';
import { HoldNotes } from './hold-notes.ts';
import { holdOptionsOf } from './hold-settings.ts';
import { SpinLoopAwareRunner, type ControlSeed, type JudgedRun } from './loop-runs.ts';
import { followOutput, lastLines } from './output-file.ts';
import { SeedFiles, type SeedFileOptions, type WholeRun } from './seed-files.ts';
import { runWithHoldFallback, type HoldDropReason } from './sound-run.ts';
import type { FaultName } from '../../store/crash.ts';
import { parseStartDate } from '../../plan/fields/start-date.ts';
import { revealed } from '../../secrets/kept.ts';
import { hideInRunFiles } from '../../store/writer/folders.ts';
import { secretsOfCommand, type Secrets } from '../../secrets/secrets.ts';
import { createRawFolder } from '../../store/raw-folders.ts';

/** Only `replay --nearby` gives a seed branches. */
export interface SeedSettings extends RunSettings, Selection, Pick<CommandOptions, 'branches'> {
  /** Where the clock starts; see `fixStartDate`. Defaults to the tracer's `EPOCH`. */
  readonly date?: string;
  /** Whether the results get the contents of the project's files that a failing seed wrote. */
  readonly keepWritten?: boolean;
  /** Whether a crash in the output fails a command that exits with 0. */
  readonly failOnCrash?: boolean;
  /** Whether the seeds work on the real files. Runs with other holds, and those of a recording, never do. */
  readonly shareFiles?: boolean;
  /** For a search of crashes: the faults, and the shell command that judges each state. */
  readonly faults?: readonly FaultName[];
  readonly check?: string;
}

export interface TracedRun extends JudgedRun {
  /** Holds the output and the tracer's files. */
  readonly folder: string;
  readonly outputFile: string;
  /** Set if this is the seed's run without holds. */
  readonly holdDropReason?: HoldDropReason | undefined;
}

export interface TracedRunOptions extends ReplaySettings, Pick<SeedFileOptions, 'substitutes'> {
  /** The folder of the command's results. */
  readonly parent: string;
  /** The working directory. Defaults to that of the harness. */
  readonly cwd?: string;
  /** Called with a command's output as it appears. The holds of such a run get their functions and lines. */
  readonly onOutput?: ((text: string) => void) | undefined;
  /** Whether `run` takes dumps. */
  readonly dumps?: boolean;
}

/** The run's folder is removed after this returns, unless it moves the folder. */
type RunCallback<T> = (run: TracedRun) => T | Promise<T>;

type SingleRunFunction = (
  holds: HoldOptions | undefined,
  options?: {
    readonly isShown: boolean;
    readonly dumps: boolean | undefined;
    readonly control: ControlSeed | undefined;
  },
) => Promise<TracedRun>;

/** What one run does differently from the others of its seed. */
type RunVariation = Pick<
  CommandOptions,
  'branches' | 'coverage' | 'timeout' | 'tools' | 'cpuLimit' | 'measuresActivity'
>;

interface SeedOptions extends Pick<RunVariation, 'cpuLimit' | 'measuresActivity' | 'tools'> {
  /** A `part` of the command never runs on the real files. A `control` adds no notes either. */
  readonly role?: 'part' | 'control' | undefined;
  /** Replaces the holds that the seed draws. */
  readonly list?: HoldOptions['list'];
}

export interface TracedRuns {
  /** What the user should know about the holds of the seeds so far. */
  readonly notes: HoldNotes;
  /** Its `save` also records the files that a run has read and written. */
  readonly surroundings: CommandSurroundings;
  readonly files: SeedFiles;
  /** The files of a run that has failed are filtered already. What is taken from any other run must pass through this. */
  readonly secrets: Secrets;
  /** Runs a seed. Rejects if `signal` aborts. */
  run<T>(
    argv: readonly string[],
    seed: number,
    signal: AbortSignal | undefined,
    use: RunCallback<T>,
    options?: SeedOptions,
  ): Promise<T>;
  /** Runs a seed once with other holds, and without showing its output. */
  runWithHolds<T>(
    argv: readonly string[],
    seed: number,
    holds: HoldOptions | undefined,
    signal: AbortSignal | undefined,
    use: RunCallback<T>,
    variation?: RunVariation,
  ): Promise<T>;
  /** Runs a seed once more, with the real files, time and random bytes. */
  runOnRealFiles<T>(run: WholeRun, signal: AbortSignal, use: RunCallback<T>): Promise<T>;
  close(): Promise<void>;
}

export function createTracedRuns(
  settings: SeedSettings,
  { parent, cwd, onOutput: print, dumps, substitutes, ...replaying }: TracedRunOptions,
): TracedRuns {
  makeFolder(parent);
  const secrets = secretsOfCommand(cwd ?? process.cwd());
  const onOutput = print && ((text: string): void => print(secrets.hide(text)));
  // A check reads the command's output as acknowledgements, which Python would hold back until its exit.
  const variables = settings.check === undefined ? undefined : { PYTHONUNBUFFERED: '1' };
  const surroundings = recordCommandSurroundings(cwd ?? process.cwd(), parent, replaying, variables);
  const { env, alias, project, referenceTime } = surroundings;
  const sharesFiles = settings.shareFiles === true && replaying.recording === undefined;
  const options = {
    timeout: settings.timeout,
    spinLimit: settings.limit / 1000,
    branches: settings.branches,
    env,
    alias,
    referenceTime,
    startTime: settings.date === undefined ? undefined : parseStartDate(settings.date),
    ...(cwd && { cwd }),
  };
  const saveTestContext = testContextWriter(cwd ?? process.cwd(), replaying.recording);
  const configured = holdOptionsOf(settings);
  const notes = new HoldNotes(configured);
  const recordedLoops =
    replaying.recording === undefined ? undefined : readSummary(replaying.recording)?.holds?.loops;
  const loopRuns = new SpinLoopAwareRunner(settings.limit, recordedLoops?.endless);

  const files = new SeedFiles({
    cwd: cwd ?? process.cwd(),
    parent,
    project,
    substitutes,
    recording: replaying.recording,
  });
  const endReuse = enableTracerReuse();

  /** Gives `work` a function that runs the seed, and removes the folders of those runs afterwards. */
  async function withRuns<T>(
    argv: readonly string[],
    seed: number,
    signal: AbortSignal | undefined,
    work: (once: SingleRunFunction) => Promise<T>,
    variation?: RunVariation & Pick<CommandOptions, 'files' | 'startTime' | 'referenceTime'>,
  ): Promise<T> {
    const words = revealed(argv);
    if (words !== argv) secrets.addKept(argv);
    const folders: string[] = [];
    try {
      return await work(async (holds, once) => {
        const { isShown, dumps, control } = once ?? {};
        makeFolder(parent);
        const folder = createRawFolder({ hasOtherUsers: false });
        folders.push(folder);
        const outputFile = join(folder, OUTPUT_FILE);
        const stopFollowing = isShown ? onOutput && followOutput(outputFile, onOutput, signal) : undefined;
        const summary = await runInLockstep(words, {
          ...options,
          tools: { dumps },
          ...variation,
          seed: (seed + (control?.seedOffset ?? 0)) >>> 0,
          cpus: control?.cpus ?? settings.cpus,
          holds,
          folder,
          files:
            variation?.files ??
            (sharesFiles && once !== undefined ? 'shared' : files.createView(folder, argv)),
          ...(signal && { signal }),
        }).finally(stopFollowing);
        signal?.throwIfAborted();
        files.checkSpace(folder, summary);
        if (summary === undefined)
          throw new Error(secrets.hide(describeFailure('the tracer failed', lastLines(outputFile, 50))));
        // The further runs of a seed check its failure, and one that is cut short would seem to refute it.
        if (summary.end.kind !== 'unsupported') variation &&= { ...variation, cpuLimit: undefined };
        const run = { ...summary, end: secrets.hideIn(summary.end), folder, outputFile };
        saveTestContext(argv, run);
        // No secret decides whether a run passes. Its findings come from the filtered output, as they will from its folder.
        const hasPassed = hasCommandPassed(run, settings.failOnCrash === true);
        if (!hasPassed) hideInRunFiles(folder, secrets);
        return { ...run, hasPassed };
      });
    } finally {
      for (const folder of folders) {
        files.release(folder);
        rmSync(folder, { recursive: true, force: true });
      }
    }
  }

  return {
    notes,
    files,
    secrets,
    surroundings: {
      ...surroundings,
      save(folder, finalFolder) {
        surroundings.save(folder, finalFolder);
        files.save(folder, settings.keepWritten === true ? 'results' : 'cache');
      },
    },
    run: (argv, seed, signal, use, { role, list, ...variation } = {}) =>
      withRuns(
        argv,
        seed,
        signal,
        async (runOnce) => {
          const first = configured && {
            ...configured,
            ...(list && { list }),
            locates: onOutput !== undefined,
          };
          let shownRun: Promise<TracedRun> | undefined;
          const { run, holdDropReason } = await runWithHoldFallback(first, loopRuns, (holds, control) => {
            const started = runOnce(holds, { isShown: shownRun === undefined, dumps, control });
            shownRun ??= started;
            return started;
          });
          if (role !== 'control') notes.add([seed, ...argv].join('\0'), run, holdDropReason);
          if (run.folder !== (await shownRun)?.folder && onOutput !== undefined) {
            onOutput(`\nThe same seed ${describeRerun(run, holdDropReason)}:`);
            followOutput(run.outputFile, onOutput)();
          }
          if (role === undefined) files.addResult(run.folder, { ...run, argv, seed });
          return use({ ...run, holdDropReason });
        },
        variation,
      ),
    runWithHolds: (argv, seed, holds, signal, use, variation) =>
      withRuns(
        argv,
        seed,
        signal,
        async (runOnce) =>
          use(
            await runOnce(
              holds && {
                loops: recordedLoops,
                ...holds,
                only: configured?.only,
                slowsThreads: configured?.slowsThreads,
              },
            ),
          ),
        variation,
      ),
    runOnRealFiles({ argv, seed, holds }, signal, use) {
      const now = Math.ceil(Date.now() / 1000);
      const repeated = holds && configured && { ...configured, loops: holds.loops };
      // The clock starts one second after the reference, so with these values files show their real times.
      const real = { files: 'real', referenceTime: now, startTime: now + 1 } as const;
      return withRuns(argv, seed, signal, async (runOnce) => use(await runOnce(repeated)), real);
    },
    close: () => endReuse().finally(() => files.close()),
  };
}

function describeRerun({ holds }: TracedRun, dropped: HoldDropReason | undefined): string {
  if (dropped !== undefined) return 'without holds';
  if (holds?.hasPreemptedLoops === true) return 'with a loop preempted that makes no system call';
  return holds?.hasSlowedLoops === true ? 'with busy loops slowed later' : 'without slowing busy loops';
}
