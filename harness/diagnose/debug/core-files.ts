/** Makes the core files of a recording by replaying it. They hold secrets, so no run keeps them. */
import { constants, copyFileSync, cpSync, existsSync, lstatSync, realpathSync } from 'node:fs';
import { basename, dirname, join, relative, sep } from 'node:path';
import { SetupError } from '../../../platform/node/setup-error.ts';
import { compareRuns, readDumps, type Dump } from '../../../tracer/index.ts';
import { unwindRunStacks } from '../../run/plan/sandbox/dumps.ts';
import type { Recording } from '../recording/recording.ts';

export interface CoreRequest {
  /** The first core file. Further ones get the suffixes `.2`, `.3` and so on. */
  readonly file: string;
  readonly node?: string | undefined;
  readonly program?: string | undefined;
}

export interface WrittenCores {
  /** Their files are relative to the working directory. */
  readonly dumps: readonly Dump[];
  /** Whether the replay had the recorded hash. */
  readonly isExact: boolean;
}

/** Throws `SetupError` if the recording has no such process, or if `file` is no safe place. */
export async function writeCoreFiles(
  recording: Recording,
  { file, node, program }: CoreRequest,
  signal: AbortSignal,
): Promise<WrittenCores> {
  const wanted = readDumps(recording.folder).filter(
    (dump) =>
      (node === undefined || dump.node === node) &&
      (program === undefined || [dump.executable, basename(dump.executable)].includes(program)),
  );
  if (wanted.length === 0)
    throw new SetupError(
      `no process${[program, node].map((name) => (name ? ` of ${name}` : '')).join('')} crashed or hung in this run; without --core, gdb opens at any moment`,
    );
  const targets = wanted.map((_, index) => (index === 0 ? file : `${file}.${index + 1}`));
  for (const target of targets) checkTarget(target, recording.folder);
  const replay = (): Promise<WrittenCores | undefined> =>
    recording.examine({ dumps: true, cores: true }, signal, async (folder) => {
      signal.throwIfAborted();
      const isExact = compareRuns(recording.folder, folder)?.isExact === true;
      if (!isExact && recording.useOwnVariables()) return undefined;
      const found = (await unwindRunStacks(folder)).filter((dump) =>
        wanted.some(({ pid, cause, step }) => dump.pid === pid && dump.cause === cause && dump.step === step),
      );
      return { isExact, dumps: found.map((dump, index) => copyDump(dump, folder, targets[index]!)) };
    });
  return (await replay()) ?? (await replay())!;
}

function checkTarget(target: string, recordingFolder: string): void {
  if (!existsSync(dirname(target))) throw new SetupError(`the folder ${dirname(target)} does not exist`);
  const folder = realpathSync(dirname(target));
  const isInside = (parent: string): boolean =>
    existsSync(parent) && relative(realpathSync(parent), folder).split(sep)[0] !== '..';
  if (isInside(recordingFolder) || isInside('results'))
    throw new SetupError(`a core file holds secrets, so choose a place outside the results: ${target}`);
  for (const path of [target, `${target}-files`, `${target}.symbols`])
    if (lstatSync(path, { throwIfNoEntry: false }) !== undefined) throw new SetupError(`${path} exists`);
}

function copyDump(dump: Dump, folder: string, core: string): Dump {
  const copies = dump.copies && `${core}-files`;
  const symbols = dump.symbols && `${core}.symbols`;
  copyFileSync(join(folder, dump.core!), core, constants.COPYFILE_EXCL);
  if (copies) cpSync(join(folder, dump.copies!), copies, { recursive: true, verbatimSymlinks: true });
  if (symbols) copyFileSync(join(folder, dump.symbols!), symbols, constants.COPYFILE_EXCL);
  return { ...dump, core, copies, symbols };
}
