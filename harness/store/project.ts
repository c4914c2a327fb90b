/** Finds the project that a run belongs to, when it is recorded and after it has moved. */
import { existsSync, readdirSync, realpathSync } from 'node:fs';
import { dirname, join, posix, relative, resolve, sep } from 'node:path';
import { withForwardSlashes } from '../../platform/text/paths.ts';
import type { RecordedProject } from './surroundings.ts';

const MAX_FILES = 30;

export function isWithin(path: string, folder: string): boolean {
  return path === folder || path.startsWith(`${folder}/`) || path.startsWith(folder + sep);
}

/** A project is recorded with paths that every system can compare: `C:\app` becomes `/C:/app`, as in a URL. */
export function toRecordedPath(path: string): string {
  return /^[A-Za-z]:[\\/]/.test(path) ? `/${path.replaceAll('\\', '/')}` : path;
}

export function fromRecordedPath(path: string): string {
  return sep === '\\' && /^\/[A-Za-z]:\//.test(path) ? resolve(path.slice(1)) : path;
}

/**
 * Returns the project of a plan whose files are in `planFolder`: the enclosing Git work tree, or else the working
 * directory, or else that folder itself.
 */
export function describeProject(
  planFolder: string,
  runFolder: string,
  root = findProjectRoot(planFolder),
): RecordedProject | undefined {
  if (root === dirname(root) || !isWithin(planFolder, root)) return undefined;
  const files = listVisibleEntries(planFolder)
    .map((name) => join(planFolder, name))
    .filter((path) => !isWithin(runFolder, path))
    .slice(0, MAX_FILES);
  return {
    path: toRecordedPath(root),
    shownAs: toRecordedPath(root),
    runFolder: toRecordedPath(runFolder),
    files: files.map((path) => withForwardSlashes(relative(root, path))),
  };
}

/**
 * Returns where a recorded project is now: around the run folder, around the working directory, or at its old path.
 * A run folder that has not moved prefers the old path. Returns the old path if the project is in none of these places.
 */
export function locateProject(project: RecordedProject, runFolderNow: string): string {
  const { files } = project;
  const path = fromRecordedPath(project.path);
  const runFolder = fromRecordedPath(project.runFolder);
  const around = isWithin(runFolder, path)
    ? [resolve(realpathSync(runFolderNow), relative(runFolder, path))]
    : [];
  const here = ancestorsOf(process.cwd());
  // Whoever opens a download inside a checkout means that checkout, even if the recording one is on the same machine.
  const places =
    realpathSync(runFolderNow) === runFolder ? [...around, path, ...here] : [...around, ...here, path];
  const counts = places.map((place) => files.filter((file) => existsSync(join(place, file))).length);
  // Another checkout lacks the files that were never committed.
  const minMatches = Math.min(Math.floor(files.length / 2) + 1, Math.max(1, ...counts));
  return places[counts.findIndex((count) => count >= minMatches)] ?? path;
}

/**
 * Returns the record of a project that another machine has made, for the copy that has the plan's files in `planFolder`.
 * `shownAs` stays the other machine's path, which an exact replay must show to the programs.
 */
export function adoptProject(
  remote: RecordedProject,
  planFolder: string,
  runFolder: string,
): RecordedProject | undefined {
  const inside = posix.dirname(remote.files[0] ?? '.');
  const root = ancestorsOf(planFolder).find((folder) => join(folder, inside) === planFolder);
  if (root !== undefined)
    return { ...remote, path: toRecordedPath(root), runFolder: toRecordedPath(runFolder) };
  // The other copy lies in a Git work tree that has no counterpart here.
  const local = describeProject(planFolder, runFolder, nearestRootOf(planFolder));
  if (local === undefined) return undefined;
  const upwards = posix.relative(toRecordedPath(planFolder), local.path);
  return { ...local, shownAs: posix.join(remote.shownAs, inside, upwards) };
}

/**
 * Returns the entries of the plan's folder that were added or removed since a recording, as far as that lists them. They
 * can change a run without being read: Python, for example, lists the folder of its script.
 */
export function changedEntries(project: RecordedProject, runFolder: string): readonly string[] {
  const { files } = project;
  if (files.length === 0) return [];
  const root = locateProject(project, runFolder);
  const recordedRun = join(root, posix.relative(project.path, project.runFolder));
  const now = describeProject(join(root, dirname(files[0]!)), recordedRun, root)?.files ?? [];
  const wasListed = (file: string): boolean => files.length < MAX_FILES || file < files.at(-1)!;
  return [
    ...now.filter((file) => !files.includes(file) && wasListed(file)),
    ...files.filter((file) => !existsSync(join(root, file))),
  ];
}

/** Replaces the folder `from` with `to` wherever it is the start of a path in `text`. */
export function replaceFolderInPaths(text: string, from: string, to: string): string {
  const escaped = from.replace(/[$()*+.?[\\\]^{|}]/g, String.raw`\$&`);
  return text.replace(new RegExp(String.raw`(?<![\w.~}-])${escaped}(?![\w.+@~-])`, 'g'), () => to);
}

function findProjectRoot(planFolder: string): string {
  const workTree = ancestorsOf(planFolder).find((folder) => existsSync(join(folder, '.git')));
  return workTree ?? nearestRootOf(planFolder);
}

function nearestRootOf(planFolder: string): string {
  return isWithin(planFolder, process.cwd()) ? process.cwd() : planFolder;
}

/** Returns a folder and those above it, without the root. */
function ancestorsOf(folder: string): string[] {
  return folder === dirname(folder) ? [] : [folder, ...ancestorsOf(dirname(folder))];
}

function listVisibleEntries(folder: string): string[] {
  try {
    return readdirSync(folder)
      .filter((name) => !name.startsWith('.') && name !== 'node_modules')
      .sort();
  } catch {
    return [];
  }
}
