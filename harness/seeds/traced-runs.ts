/** Runs commands under the tracer for `exec` and `go-test`. This is the only place that passes their settings to it. */
import { mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { OUTPUT_FILE, runInLockstep } from '../hosts/lockstep/command.ts';
import type { TracerSummary } from '../hosts/lockstep/protocol.ts';
import { makeFolder } from '../store/make-folder.ts';
import { describeFailure } from '../words/failure-cause.ts';
import type { RunSettings } from './engine.ts';
import { followOutput, lastLines } from './output-file.ts';

export interface TracedRun extends TracerSummary {
  /** Holds the output and the tracer's files. */
  readonly folder: string;
  readonly outputFile: string;
}

export interface TracedOptions {
  /** The folder in which each run gets a temporary one. */
  readonly parent: string;
  /** The working directory. Defaults to that of the harness. */
  readonly cwd?: string;
  /** Called with a command's output as it appears. */
  readonly onOutput?: ((text: string) => void) | undefined;
}

export interface TracedRuns {
  /** The run's folder is removed after `use` returns, unless `use` moves it. Rejects if `signal` aborts. */
  run<T>(
    argv: readonly string[],
    seed: number,
    signal: AbortSignal | undefined,
    use: (run: TracedRun) => T | Promise<T>,
  ): Promise<T>;
  close(): Promise<void>;
}

export function tracedRuns(settings: RunSettings, { parent, cwd, onOutput }: TracedOptions): TracedRuns {
  const options = { timeout: settings.timeout, spinLimit: settings.limit / 1000, ...(cwd && { cwd }) };
  return {
    async run(argv, seed, signal, use) {
      makeFolder(parent);
      const folder = mkdtempSync(join(parent, '.running-'));
      const outputFile = join(folder, OUTPUT_FILE);
      try {
        const stopFollowing = onOutput && followOutput(outputFile, onOutput);
        const summary = await runInLockstep(argv, {
          ...options,
          seed,
          cpus: settings.cpus,
          folder,
          ...(signal && { signal }),
        }).finally(stopFollowing);
        signal?.throwIfAborted();
        if (summary === undefined)
          throw new Error(describeFailure('the tracer failed', lastLines(outputFile, 50)));
        return await use({ ...summary, folder, outputFile });
      } finally {
        rmSync(folder, { recursive: true, force: true });
      }
    },
    close: () => Promise.resolve(),
  };
}
