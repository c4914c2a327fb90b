/** Runs a plan in several processes, and compares the histories byte for byte. */
import { execa } from 'execa';
import { createHash } from 'node:crypto';
import { existsSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { readRunChunksSync } from '../../../history/chunks.ts';
import { compareRuns, type Comparison } from '../../../tracer/index.ts';
import { isSimulator } from '../../hosts/registry.ts';
import { stringifyPlan, type Plan } from '../../plan/index.ts';
import { firstDivergence, type Divergence } from '../../run/plan/divergence.ts';
import { RunFolder } from '../../store/run-folder.ts';
import { createScratch } from '../recording/scratch.ts';
import { storeFile } from '../../store/writer/files.ts';

export interface HistoryDigest {
  readonly sha256: string;
  readonly bytes: number;
}

/** The digest is that of the first run. */
export interface Repetitions extends HistoryDigest {
  readonly identical: boolean;
  readonly divergence: Divergence | undefined;
  /** Set if runs under the tracer differ in their schedules or in the bytes written. */
  readonly schedule: Comparison | undefined;
}

interface RepeatRequest {
  /** The script of the `faultline` command. */
  readonly cli: string;
  readonly times: number;
  /** The exit codes with which a run has a verdict. */
  readonly verdictCodes: readonly number[];
  readonly signal: AbortSignal;
  onRun(digest: HistoryDigest, nth: number): void;
}

/** Resolves with the exit code and the output of the first run that has no verdict, if there is one. */
export async function repeatPlan(
  plan: Plan,
  { cli, times, verdictCodes, signal, onRun }: RepeatRequest,
): Promise<Repetitions | { readonly exitCode: number | undefined; readonly output: string }> {
  const { runs: scratch, remove } = createScratch();
  try {
    // Save the resolved plan, so that all runs use the same seed even if it was random.
    const planFile = join(scratch, 'plan.yaml');
    storeFile(planFile, stringifyPlan(plan));
    const runs: (HistoryDigest & { readonly folder: RunFolder })[] = [];
    while (runs.length < times) {
      const out = join(scratch, String(runs.length));
      const args = ['run', planFile, ...(isSimulator(plan.host) ? ['--trace'] : []), '--out', out];
      // A job ends when its channel closes, so it does not outlive a harness that was killed.
      const { exitCode, stderr, all } = await execa(process.execPath, [cli, ...args, '--job'], {
        ipc: true,
        reject: false,
        all: true,
        cancelSignal: signal,
      });
      signal.throwIfAborted();
      if (exitCode === undefined || !verdictCodes.includes(exitCode))
        return { exitCode, output: stderr || all };
      const folder = new RunFolder(realpathSync(join(out, 'latest')));
      const digest = digestOf(folder.history);
      onRun(digest, runs.push({ ...digest, folder }));
    }
    const { folder: first, sha256, bytes } = runs[0]!;
    const other = runs.find((run) => run.sha256 !== sha256)?.folder;
    const divergence =
      other &&
      ((existsSync(first.trace) ? await firstDivergence(first.trace, other.trace) : undefined) ??
        (await firstDivergence(first.history, other.history)));
    const schedule = runs
      .map(({ folder }) => compareRuns(first.path, folder.path))
      .find((comparison) => comparison?.isExact === false);
    return { sha256, bytes, identical: other === undefined && schedule === undefined, divergence, schedule };
  } finally {
    remove();
  }
}

function digestOf(history: string): HistoryDigest {
  const hash = createHash('sha256');
  let bytes = 0;
  for (const chunk of readRunChunksSync(history)) {
    hash.update(chunk);
    bytes += chunk.length;
  }
  return { sha256: hash.digest('hex'), bytes };
}
