/** Selects the executables of one release of a system, and determines their versions. */
import { createHash } from 'node:crypto';
import { closeSync, createReadStream, mkdtempDisposableSync, openSync, readSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import type { Executable, Program, ProgramVersion } from '../../../../systems/program.ts';
import { SetupError } from '../../../../platform/node/setup-error.ts';
import { runToExit } from '../../../../platform/os/run-to-exit.ts';
import { sandboxEnvironment } from '../../../../platform/sandbox/enter.ts';
import { findExecutable, locateExecutables, locateInFolders } from '../../../../platform/os/executables.ts';

/** Timeout of a version command, in ms. */
export const VERSION_TIMEOUT_MS = 10_000;
const VERSION_PATTERN =
  /(?<![\w.])v?(\d+(?:\.\d+)+(?:-?(?:alpha|beta|rc)[.\d]*)?|\d+(?:beta\d+|rc\d+|devel))/;

export interface Release {
  /** The path of each executable in the system's `needs`. */
  readonly executables: ReadonlyMap<string, string>;
  /** Variables that make the commands of a node find the release's other programs. */
  readonly env: { readonly [name: string]: string };
  readonly programs: readonly ProgramVersion[];
  /** The version that the system's first executable reports. */
  readonly version: string | undefined;
}

export interface ReleaseChoice {
  /** The folder that holds the release's executables, or an installation prefix with a `bin` folder. */
  readonly bin?: string | undefined;
  /** Replaces the first executable. */
  readonly program?: string | undefined;
}

/** Resolves the release that a run starts on, and those that it upgrades to, by folder. Rejects with `SetupError`. */
export async function resolveRunReleases(
  program: Program,
  choice: {
    readonly bin?: string | undefined;
    readonly executable: string | undefined;
    readonly upgrades?: readonly string[];
  },
): Promise<{ readonly first: Release; readonly upgrades: ReadonlyMap<string, Release> }> {
  const first = await resolveRelease(program.needs, { bin: choice.bin, program: choice.executable });
  const upgrades = new Map<string, Release>();
  for (const bin of new Set(choice.upgrades)) {
    const release = await resolveRelease(program.needs, { bin });
    const from = first.version;
    const to = release.version;
    const reason = from === undefined || to === undefined ? undefined : program.cannotUpgrade?.(from, to);
    if (reason !== undefined) throw new SetupError(`cannot upgrade from ${from} to ${to}: ${reason}`);
    upgrades.set(bin, release);
  }
  return { first, upgrades };
}

/** Rejects with `SetupError` if an executable is missing. */
export async function resolveRelease(needs: readonly Executable[], choice: ReleaseChoice): Promise<Release> {
  const { bin, program } = choice;
  const [first] = needs;
  const folders = bin === undefined ? [] : executableFolders(bin);
  const path = [...folders, sandboxEnvironment()['PATH'] ?? ''].join(':');
  const requiredExecutables = program === undefined ? needs : needs.slice(1);
  const files = requiredExecutables.filter(({ name }) => name.includes('/'));
  const namedExecutables = requiredExecutables.filter((need) => !files.includes(need));
  const inRelease = namedExecutables.filter(({ isTool }) => bin !== undefined && isTool !== true);
  const executables = new Map([
    ...locateInFolders(inRelease, folders),
    ...locateExecutables(
      namedExecutables
        .filter((need) => !inRelease.includes(need))
        .map((need) => addReleaseFolders(need, bin)),
      path,
    ),
    ...files.map(({ name }) => [name, findInRelease(folders, name)] as const),
  ]);
  if (first !== undefined && program !== undefined) executables.set(first.name, program);
  const versionedExecutables = needs.filter(
    (need) => need.version ?? (need === first && need.isTool !== true),
  );
  const found = await Promise.all(
    versionedExecutables.map((need) => {
      const isReplaced = need === first && program !== undefined;
      return identifyExecutable(executables.get(need.name)!, need, isReplaced);
    }),
  );
  const programs = found.filter((one) => one !== undefined);
  return {
    executables,
    env: bin === undefined ? {} : { PATH: path },
    programs,
    version: programs.find(({ version }) => !version.startsWith('sha256:'))?.version,
  };
}

/** `bin` may be the installation prefix or its `bin` folder. */
function addReleaseFolders(need: Executable, bin: string | undefined): Executable {
  if (bin === undefined || need.inRelease === undefined) return need;
  const folders = need.inRelease.flatMap((folder) => [join(bin, folder), join(bin, '..', folder)]);
  return { ...need, first: [...folders, ...(need.first ?? [])] };
}

/**
 * Returns the file in the release's `folders` that has the same name as `file`. If `file` is a script that the release
 * lacks, returns `file` itself, because the script finds the release's programs through PATH.
 */
function findInRelease(folders: readonly string[], file: string): string {
  const name = basename(file);
  if (folders.length === 0) return file;
  const isScript = statSync(file, { throwIfNoEntry: false })?.isFile() === true && !isBinary(file);
  return isScript
    ? (findExecutable(name, folders.join(':')) ?? file)
    : locateInFolders([{ name }], folders).get(name)!;
}

/** Returns the folders of `bin` that may hold executables. */
function executableFolders(bin: string): readonly string[] {
  const isFolder = (path: string): boolean =>
    statSync(path, { throwIfNoEntry: false })?.isDirectory() ?? false;
  if (isFolder(bin)) return [join(bin, 'bin'), join(bin, 'sbin'), bin].filter(isFolder);
  throw new SetupError(`${bin} is not a folder; expected the folder that holds a release's executables`);
}

/** Returns undefined if the file cannot be read, which starting the node reports. */
async function identifyExecutable(
  path: string,
  need: Executable,
  isReplaced: boolean,
): Promise<ProgramVersion | undefined> {
  try {
    const args = versionArguments(isBinary(path), need, isReplaced);
    const reported = args === undefined ? undefined : await reportedVersion(path, args);
    return { name: basename(path), path, version: reported ?? (await digestOf(path)) };
  } catch {
    return undefined;
  }
}

/**
 * Returns the arguments that print the version, or undefined if the program must not be asked. A script or a user's
 * own build may ignore `--version` and start a server, so it is asked only if the system says how.
 */
export function versionArguments(
  isCompiled: boolean,
  need: Executable,
  isReplaced: boolean,
): readonly string[] | undefined {
  if (typeof need.version === 'object') return isReplaced && !isCompiled ? undefined : need.version;
  return need.name.includes('/') || isReplaced || !isCompiled ? undefined : ['--version'];
}

function isBinary(path: string): boolean {
  const magic = Buffer.alloc(4);
  const fd = openSync(path, 'r');
  try {
    readSync(fd, magic);
  } finally {
    closeSync(fd);
  }
  return magic.toString('latin1') === '\x7fELF';
}

async function reportedVersion(path: string, args: readonly string[]): Promise<string | undefined> {
  using temporary = mkdtempDisposableSync(join(tmpdir(), 'faultline-version-'));
  const cwd = temporary.path;
  const { failed, stdout, stderr } = await runToExit(path, args, {
    cwd,
    env: sandboxEnvironment(),
    extendEnv: false,
    timeout: VERSION_TIMEOUT_MS,
  });
  return failed ? undefined : parseVersion(`${stdout}\n${stderr}`.replaceAll(path, ''));
}

/** Returns the first version number in the output of a version command, or else the name of a release, such as a date. */
export function parseVersion(output: string): string | undefined {
  // A license has a version too, also in its address.
  const text = output.replaceAll(/\w+:\/\/\S+|\blicen[cs]e\b.*/gi, '');
  return (VERSION_PATTERN.exec(text) ?? /\bversion:? +([\w.-]*\d[\w.-]*)/i.exec(text))?.[1];
}

async function digestOf(path: string): Promise<string> {
  const hash = createHash('sha256');
  for await (const chunk of createReadStream(path)) hash.update(chunk as Buffer);
  return `sha256:${hash.digest('hex').slice(0, 12)}`;
}
