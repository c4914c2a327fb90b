/** Shrinks the holds of a seed that failed in `faultline exec`, at the end of its seeds or for `faultline shrink`. */
import { existsSync, renameSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { HOLDS_FILE } from '../../../../tracer/index.ts';
import { lockstepAvailability } from '../../../hosts/programs/lockstep/support.ts';
import { explainHolds, type HoldExplanation } from '../../../run/command/explain-holds.ts';
import { readCommand } from '../../../run/command/saved-command.ts';
import { createTracedRuns, type TracedRun, type TracedRuns } from '../../../run/command/traced-runs.ts';
import { shellWord } from '../../../../platform/text/shell-words.ts';
import { plural } from '../../../../platform/text/text.ts';
import { EXIT, type ExitCode } from '../../exit-codes.ts';
import { listenForInterruption } from '../../interruption.ts';
import { humanOutput, printError, stderr, stdout } from '../../output.ts';
import { shrunkHoldLines, withShrinkStatus } from '../../shared/hold-shrinking.ts';
import { formatExecCommand } from './rerun-command.ts';

export interface ShrunkSeed extends HoldExplanation {
  /** The file for `--holds-from`. */
  readonly file: string;
}

/** Saves the shrunk run in `folder`/shrunk. Resolves with undefined if the seed does not fail again. */
export async function shrinkSeed(
  runs: TracedRuns,
  {
    argv,
    seed,
    folder,
  }: { readonly argv: readonly string[]; readonly seed: number; readonly folder: string },
  budget: number,
  signal: AbortSignal,
): Promise<ShrunkSeed | undefined> {
  const shrunk = join(folder, 'shrunk');
  const onShrunk = (run: TracedRun): void => {
    rmSync(shrunk, { recursive: true, force: true });
    renameSync(run.folder, shrunk);
  };
  const explained = await withShrinkStatus(`seed ${seed}`, (onProgress) =>
    explainHolds(runs, argv, seed, { budget, signal, onProgress, onShrunk }),
  );
  return explained && { ...explained, file: join(shrunk, HOLDS_FILE) };
}

/** Implements `faultline shrink` for the folder of a seed. */
export async function shrinkCommandSeed(
  folder: string,
  budget: number,
  { json }: { readonly json?: boolean },
): Promise<ExitCode> {
  const [saved, availability] = [readCommand(folder), await lockstepAvailability()];
  if (saved === undefined || !existsSync(saved.cwd) || !availability.available) {
    if (!availability.available) printError(`exec is not available: ${availability.why}`);
    else
      printError(
        `${folder}: ${saved ? `its command ran in ${saved.cwd}, which is gone` : 'command.json is damaged'}`,
      );
    return EXIT.usage;
  }
  const { argv, cwd, seed, settings } = saved;
  const runs = createTracedRuns(settings, { parent: dirname(folder), cwd, recording: folder });
  const interrupt = listenForInterruption((line) => stderr.line(line));
  stderr.line(`shrinking seed ${seed} of: ${argv.map(shellWord).join(' ')}`);
  const shrunk = await shrinkSeed(runs, { argv, seed, folder }, budget, interrupt.signal).finally(() =>
    runs.close().finally(interrupt.dispose),
  );
  if (shrunk === undefined) {
    printError(
      interrupt.signal.aborted ? 'interrupted' : `seed ${seed} does not fail again; has an input changed?`,
    );
    return interrupt.signal.aborted ? EXIT.interrupted : EXIT.unknown;
  }
  const options = { ...settings, holdsFrom: shrunk.file, jobs: 1, out: dirname(dirname(dirname(folder))) };
  const repeat = formatExecCommand(argv, seed, options);
  humanOutput(json).lines([
    `SHRUNK from ${plural(shrunk.before, 'hold')} in ${plural(shrunk.runs, 'run')}`,
    ...shrunkHoldLines(shrunk),
    `to reproduce:  ${repeat}`,
  ]);
  if (json === true) stdout.json({ command: argv, seed, ...shrunk, repeat });
  return EXIT.met;
}
