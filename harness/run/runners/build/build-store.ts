/**
 * The builds of a command. Each has a folder that is named by its contents and never changes. A file in `uses` keeps it:
 * `NAME.recorded` for good, and `NAME.PROCESS` while that process lives. Any other build is removed.
 */
import { createHash } from 'node:crypto';
import {
  constants,
  copyFileSync,
  existsSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
  chmodSync,
  statSync,
} from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { makeFolder } from '../../../../platform/os/make-folder.ts';
import { hasEnded, THIS_PROCESS } from '../../../../platform/os/process-mark.ts';

export const SCRIPT_FILE = 'run.sh';
/** Lists the files and folders of a build that are outside its folder. */
const OUTSIDE_FILE = 'outside.txt';
/** The `roots` of a build that is kept outside the results, as JSON. */
export const ROOTS_FILE = 'roots.json';
const USES_FOLDER = 'uses';
const BUILD_NAME = /^[\da-f]{16}$/;

/** A file to install, with the file to copy or its text. */
export type BuildFile = { readonly path: string } & ({ readonly source: string } | { readonly text: string });

export const shortHash = (text: string): string =>
  createHash('sha256').update(text).digest('hex').slice(0, 16);

/** Ends the name of everything that belongs to `build` but is outside it. Nothing else is removed with the build. */
export const outsideName = (build: string): string => `faultline-${shortHash(build)}`;

/** Adds the missing files of `build`, in order. `outside` are the files and folders elsewhere that they are in. */
export function installBuild(build: string, files: readonly BuildFile[], outside: readonly string[]): void {
  markUse(build, THIS_PROCESS);
  const list = join(build, OUTSIDE_FILE);
  // A downloaded build has lost the modes of its programs.
  for (const file of files)
    if ('source' in file && existsSync(file.path) && statSync(file.path).mode !== statSync(file.source).mode)
      chmodSync(file.path, statSync(file.source).mode);
  if (existsSync(join(build, SCRIPT_FILE)) && listedOutside(build).every(existsSync)) return;
  // A build from another machine may refer to files that cannot be restored at their paths.
  if (existsSync(list) && listedOutside(build).join('\n') !== outside.join('\n'))
    rmSync(build, { recursive: true, force: true });
  const listing = outside.length === 0 ? [] : [{ path: list, text: outside.join('\n') }];
  for (const file of [...listing, ...files]) {
    if (existsSync(file.path)) continue;
    makeFolder(dirname(file.path));
    const partial = `${file.path}.${THIS_PROCESS}`;
    if ('source' in file) copyFileSync(file.source, partial, constants.COPYFILE_FICLONE);
    else writeFileSync(partial, file.text);
    renameSync(partial, file.path);
  }
}

/** Keeps the build that `argv` runs, if it runs one. Call it when a recording of `argv` is saved. */
export function keepBuild(argv: readonly string[]): void {
  const build = buildOf(argv);
  if (build === undefined) return;
  try {
    if (existsSync(join(dirname(build), USES_FOLDER))) markUse(build, 'recorded');
  } catch {
    // Nothing removes a build from a folder that cannot be written.
  }
}

export function removeUnusedBuilds(folder: string): void {
  const uses = join(folder, USES_FOLDER);
  const isUsed = (name: string): boolean => readdirSync(uses).some((use) => use.startsWith(`${name}.`));
  for (const use of readdirSync(uses))
    if (hasEnded(use.split('.')[1] ?? '', join(uses, use))) rmSync(join(uses, use), { force: true });
  for (const name of readdirSync(folder).filter((entry) => BUILD_NAME.test(entry))) {
    if (isUsed(name)) continue;
    const build = join(folder, name);
    // Without its script, a process that starts to use the build now installs it again.
    const script = join(build, SCRIPT_FILE);
    const hidden = join(build, `${SCRIPT_FILE}.${THIS_PROCESS}`);
    const isHidden = tryRename(script, hidden);
    if (isUsed(name)) {
      if (isHidden) tryRename(hidden, script);
      continue;
    }
    const owned = listedOutside(build).filter((path) => path.endsWith(outsideName(build)));
    for (const path of [...owned, build]) rmSync(path, { recursive: true, force: true });
  }
}

export function buildOf([shell, script = '']: readonly string[]): string | undefined {
  const build = dirname(script);
  return shell === 'sh' && basename(script) === SCRIPT_FILE && BUILD_NAME.test(basename(build))
    ? build
    : undefined;
}

export function markUse(build: string, user: string): void {
  const uses = join(dirname(build), USES_FOLDER);
  makeFolder(uses);
  writeFileSync(join(uses, `${basename(build)}.${user}`), '');
}

export function listedOutside(build: string): readonly string[] {
  const list = join(build, OUTSIDE_FILE);
  return existsSync(list) ? readFileSync(list, 'utf8').split('\n') : [];
}

function tryRename(from: string, to: string): boolean {
  try {
    renameSync(from, to);
    return true;
  } catch {
    return false;
  }
}
