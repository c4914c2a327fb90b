/** The layout of a run folder, `<out>/<plan>/<time>-<seed>/`. */
import { existsSync, mkdirSync, renameSync, rmSync, symlinkSync, lstatSync, unlinkSync } from 'node:fs';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { wasRecordedByRun } from '../../history/run-folder.ts';
import { SetupError } from '../../platform/node/setup-error.ts';
import { METADATA_FILE, rejectNewerFormat } from './about-run.ts';
import { makeFolder } from '../../platform/os/make-folder.ts';
import { unsafeFileReason } from './run-files.ts';

/** The name of the message log, which is next to the history. */
export const MESSAGES_FILE = 'messages.jsonl';
export const STATEMENTS_FILE = 'statements.jsonl';

export class RunFolder {
  /** The absolute path of the run folder. */
  readonly path: string;
  constructor(path: string) {
    this.path = resolve(path);
  }
  /** The format version and the location of the system's module. */
  get metadata(): string {
    return join(this.path, METADATA_FILE);
  }
  get plan(): string {
    return join(this.path, 'plan.yaml');
  }
  /** `history.jsonl`, or `history.jsonl.gz` if the run was long enough to be compressed. */
  get history(): string {
    const uncompressedPath = join(this.path, 'history.jsonl');
    return !existsSync(uncompressedPath) && existsSync(`${uncompressedPath}.gz`)
      ? `${uncompressedPath}.gz`
      : uncompressedPath;
  }
  get schedule(): string {
    return join(this.path, 'schedule.json');
  }
  get verdict(): string {
    return join(this.path, 'verdict.json');
  }
  /** Every event and random number of a simulation, written with `--trace`. */
  get trace(): string {
    return join(this.path, 'trace.txt');
  }
  /** The messages between nodes, on hosts that see whole messages. */
  get messages(): string {
    return join(this.path, MESSAGES_FILE);
  }
  /** The file operations of each node, in runs that see them. */
  get fileOperations(): string {
    return join(this.path, 'file-operations.json');
  }
  /** The kinds of send between nodes, in runs that watch them. */
  get sends(): string {
    return join(this.path, 'sends.json');
  }
  /** What SQL clients sent for each operation. */
  get statements(): string {
    return join(this.path, STATEMENTS_FILE);
  }
  /** The steps by which `shrink` derived the run's plan. */
  get shrink(): string {
    return join(this.path, 'shrink.json');
  }
  /** The output of client programs, if any. */
  get clientLog(): string {
    return join(this.path, 'clients.log');
  }
  get nodes(): string {
    return join(this.path, 'nodes');
  }

  /** Removes the nodes' data and keeps their logs. */
  dropData(nodes: readonly string[]): void {
    for (const node of nodes) rmSync(join(this.nodes, node, 'data'), { recursive: true, force: true });
  }
}

export const DEFAULT_RESULTS_FOLDER = 'results';

/** Returns the folder for further runs beside `run`. A run that was moved out of `RESULTS/PLAN/` has the default. */
export function resultsFolderOfRun(run: string, plan: string): string {
  return basename(dirname(run)) === plan ? dirname(dirname(run)) : DEFAULT_RESULTS_FOLDER;
}

/**
 * Creates a folder for a run that starts at `start`, and by default points `<out>/latest` at it. Never reuses an
 * existing folder, even for the same plan, seed and second.
 */
export function createRunFolder(
  resultsFolder: string,
  plan: string,
  seed: number,
  start: Date,
  isLatest = true,
): RunFolder {
  const stamp = start
    .toISOString()
    .replace(/\.\d+Z$/, 'Z')
    .replaceAll(':', '');
  const parent = resolve(resultsFolder, plan);
  makeFolder(parent);
  for (let n = 1; ; n++) {
    const path = join(parent, `${stamp}-${seed}${n === 1 ? '' : `-${n}`}`);
    try {
      mkdirSync(path);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'EEXIST' && n < 1000) continue;
      throw error;
    }
    if (isLatest) updateLatestLink(resolve(resultsFolder), path);
    return new RunFolder(path);
  }
}

/** Points `<out>/latest` at a run. Replaces the link atomically, so that concurrent runs always leave a valid link. */
export function updateLatestLink(resultsFolder: string, path: string): void {
  const link = join(resultsFolder, 'latest');
  if (lstatSync(link, { throwIfNoEntry: false })?.isFile() === true) return;
  if (isCopiedRun(link)) return replaceCopyAtExit(link, path);
  const draft = join(resultsFolder, `.latest-${process.pid}-${basename(path)}`);
  try {
    symlinkSync(relative(resultsFolder, path), draft, 'dir');
    renameSync(draft, link);
  } catch {
    rmSync(draft, { force: true });
    replaceByJunction(link, path);
  }
}

/** A copy that follows links, as that of a CI artifact does, turns `latest` into a folder. */
function isCopiedRun(link: string): boolean {
  return (
    lstatSync(link, { throwIfNoEntry: false })?.isDirectory() === true &&
    [METADATA_FILE, 'command.json'].some((name) => existsSync(join(link, name)))
  );
}

/** The newest run for each `latest` that is a folder. */
const pendingLinks = new Map<string, string>();

/** The command may still be reading the copy, as `replay` does. It may also be the only one, so it is renamed and not removed. */
function replaceCopyAtExit(link: string, path: string): void {
  if (!pendingLinks.has(link))
    process.once('exit', () => {
      let number = 1;
      while (existsSync(`${link}-copy-${number}`)) number++;
      try {
        if (isCopiedRun(link)) renameSync(link, `${link}-copy-${number}`);
        updateLatestLink(dirname(link), pendingLinks.get(link)!);
      } catch {
        // A folder that cannot be renamed must not fail the run.
      }
    });
  pendingLinks.set(link, path);
}

/** Windows denies symbolic links to most accounts, and renames no link over another. */
function replaceByJunction(link: string, path: string): void {
  try {
    if (lstatSync(link, { throwIfNoEntry: false })?.isSymbolicLink() === true) unlinkSync(link);
    symlinkSync(path, link, 'junction');
  } catch {
    // The user has a folder of that name, or the file system has no links. Neither must fail the run.
  }
}

/**
 * Returns the run at `path`, which is its folder or a file in it, or undefined if there is none. Throws `SetupError` if
 * the folder has a newer format or its files are unsafe to read.
 */
export function findRunFolder(path: string): RunFolder | undefined {
  for (const candidate of [path, dirname(path)]) {
    const folder = new RunFolder(candidate);
    if (!existsSync(folder.history)) continue;
    if (existsSync(folder.plan) && !wasRecordedByRun(folder.path)) continue;
    const records = [folder.metadata, folder.plan, folder.schedule, folder.verdict, folder.shrink];
    // A history that the user names may be a pipe or a link, unless it is part of a run.
    const isRun = candidate === path || records.some(existsSync);
    for (const file of isRun ? [folder.history, ...records] : []) {
      const reason = unsafeFileReason(folder.path, file);
      if (reason !== undefined)
        throw new SetupError(
          `${join(candidate, basename(file))} ${reason}; a run folder must hold the file itself`,
        );
    }
    rejectNewerFormat(folder.path);
    return folder;
  }
  return undefined;
}

/** The file in a run's folder that shows a race with curl. */
export const raceScriptName = ({ position }: { readonly position: number }): string =>
  `race-${position + 1}.sh`;
