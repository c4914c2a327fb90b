/** Runs commands under the tracer for `exec` and `go-test`. This is the only place that passes their settings to it. */
import { mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { HoldOptions } from '../hosts/lockstep/holds/hold.ts';
import { keepTracers, OUTPUT_FILE, runInLockstep, type TracerSummary } from '../hosts/lockstep/index.ts';
import { makeFolder } from '../store/make-folder.ts';
import { describeFailure } from '../words/failure-cause.ts';
import type { RunSettings } from './engine.ts';
import { HoldNotes } from './hold-notes.ts';
import { holdOptionsOf } from './hold-settings.ts';
import { followOutput, lastLines } from './output-file.ts';
import { soundRun, type HoldsDropped } from './sound-run.ts';

export interface TracedRun extends TracerSummary {
  /** Holds the output and the tracer's files. */
  readonly folder: string;
  readonly outputFile: string;
  /** Set if this is the seed's run without holds. */
  readonly dropped?: HoldsDropped | undefined;
}

export interface TracedOptions {
  /** The folder in which each run gets a temporary one. */
  readonly parent: string;
  /** The working directory. Defaults to that of the harness. */
  readonly cwd?: string;
  /** Called with a command's output as it appears. The holds of such a run get their functions and lines. */
  readonly onOutput?: ((text: string) => void) | undefined;
  /** Whether `run` takes dumps. */
  readonly dumps?: boolean;
}

/** The run's folder is removed after this returns, unless it moves the folder. */
type Use<T> = (run: TracedRun) => T | Promise<T>;

type Once = (holds: HoldOptions | undefined, isShown: boolean, dumps?: boolean) => Promise<TracedRun>;

export interface TracedRuns {
  /** What the user should know about the holds of the seeds so far. */
  readonly notes: HoldNotes;
  /** Runs a seed. Rejects if `signal` aborts. */
  run<T>(argv: readonly string[], seed: number, signal: AbortSignal | undefined, use: Use<T>): Promise<T>;
  /** Runs a seed once with other holds, and without showing its output. */
  runWith<T>(
    argv: readonly string[],
    seed: number,
    holds: HoldOptions | undefined,
    signal: AbortSignal | undefined,
    use: Use<T>,
  ): Promise<T>;
  close(): Promise<void>;
}

export function tracedRuns(
  settings: RunSettings,
  { parent, cwd, onOutput, dumps }: TracedOptions,
): TracedRuns {
  const options = { timeout: settings.timeout, spinLimit: settings.limit / 1000, ...(cwd && { cwd }) };
  const configured = holdOptionsOf(settings);
  const notes = new HoldNotes(configured);

  /** Gives `work` a function that runs the seed, and removes the folders of those runs afterwards. */
  async function withRuns<T>(
    argv: readonly string[],
    seed: number,
    signal: AbortSignal | undefined,
    work: (once: Once) => Promise<T>,
  ): Promise<T> {
    const folders: string[] = [];
    try {
      return await work(async (holds, isShown, dumps) => {
        makeFolder(parent);
        const folder = mkdtempSync(join(parent, '.running-'));
        folders.push(folder);
        const outputFile = join(folder, OUTPUT_FILE);
        const stopFollowing = isShown ? onOutput && followOutput(outputFile, onOutput) : undefined;
        const summary = await runInLockstep(argv, {
          ...options,
          seed,
          cpus: settings.cpus,
          holds,
          folder,
          tools: { dumps },
          ...(signal && { signal }),
        }).finally(stopFollowing);
        signal?.throwIfAborted();
        if (summary === undefined)
          throw new Error(describeFailure('the tracer failed', lastLines(outputFile, 50)));
        return { ...summary, folder, outputFile };
      });
    } finally {
      for (const folder of folders) rmSync(folder, { recursive: true, force: true });
    }
  }

  return {
    notes,
    run: (argv, seed, signal, use) =>
      withRuns(argv, seed, signal, async (once) => {
        const first = configured && { ...configured, locates: onOutput !== undefined };
        let shown: Promise<TracedRun> | undefined;
        const { run, dropped } = await soundRun(first, (holds) =>
          shown ? once(holds, false, dumps) : (shown = once(holds, true, dumps)),
        );
        notes.add(run.holds, dropped);
        if (run !== (await shown) && onOutput !== undefined) {
          onOutput(`\nThe same seed without ${dropped === undefined ? 'slowing busy loops' : 'holds'}:`);
          followOutput(run.outputFile, onOutput)();
        }
        return use({ ...run, dropped });
      }),
    runWith: (argv, seed, holds, signal, use) =>
      withRuns(argv, seed, signal, async (once) =>
        use(await once(holds && { ...holds, only: configured?.only }, false)),
      ),
    close: keepTracers(),
  };
}
