/**
 * `go test`, `cargo test` and `cargo nextest run` compile before they test, and Go also skips tests whose results it has
 * cached. So they run once, outside the tracer, with a recorder in place of each test program. The seeds then run only
 * those programs.
 */
import { makeFolder } from '../../../../platform/os/make-folder.ts';
import { readFileSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { shellWord } from '../../../../platform/text/shell-words.ts';
import { hashOfFile } from '../../../../tracer/index.ts';
import {
  installBuild,
  outsideName,
  removeUnusedBuilds,
  ROOTS_FILE,
  SCRIPT_FILE,
  shortHash,
  type BuildFile,
} from './build-store.ts';
import { BuildError, type TestProgram, type FinishedBuild } from './build-tool.ts';
import { CARGO_BUILD, NEXTEST_BUILD } from './cargo-build.ts';
import { GO_BUILD } from './go-build.ts';
import { cacheFolder, holdsInheritedValue } from './inherited-values.ts';
import { recordBuild, type BuildCommand } from './recorder.ts';
import { scriptFor } from './script.ts';
import { revealed } from '../../../secrets/kept.ts';
import { secretsOfCommand } from '../../../secrets/secrets.ts';

export { BuildError };

const BUILD_TOOLS = [GO_BUILD, CARGO_BUILD, NEXTEST_BUILD];
/** Names a program of the package that its tests may start. */
const HELPER_VARIABLE = /^(?:CARGO|NEXTEST)_BIN_EXE_/;

export interface TestBuild {
  /** The command that runs the programs. */
  readonly argv: readonly string[];
  readonly programs: readonly TestProgram[];
}

export const needsBuildStep = (argv: readonly string[]): boolean => parseBuildCommand(argv) !== undefined;

/**
 * Builds the programs into a folder below `folder`, and returns the command that runs them. The same sources give the
 * same command, and changed programs another. Removes the builds that no recording or running process uses.
 */
export async function buildTests(
  argv: readonly string[],
  folder: string,
  signal: AbortSignal,
  cwd = process.cwd(),
): Promise<TestBuild> {
  const command = parseBuildCommand(revealed(argv))!;
  return recordBuild(command, { cwd, signal }, (finished) => {
    const programs = programsOf(command, finished);
    const helpers = programs.flatMap(({ variables }) =>
      Object.entries(variables).flatMap(([name, path]) =>
        HELPER_VARIABLE.test(name) ? hashOfFile(path) : [],
      ),
    );
    const neutralScript = scriptFor(programs, cwd, identityOf);
    const build = resolve(folder, shortHash([neutralScript, ...helpers].join('\n')));
    const holdsValues = (): boolean =>
      revealed(argv) !== argv ||
      holdsInheritedValue(Buffer.from(neutralScript)) ||
      programs.some(({ file }) => holdsInheritedValue(readFileSync(file)));
    const privateFolder = command.tool.privateFolder(finished) ?? (holdsValues() ? cacheFolder() : undefined);
    try {
      if (privateFolder === cacheFolder()) makeFolder(privateFolder, 0o700);
      const { files, outside } = layOutBuild(programs, cwd, build, privateFolder);
      const roots = privateFolder === undefined ? undefined : command.tool.roots?.(command, cwd);
      const rootsFile = roots ? [{ path: join(build, ROOTS_FILE), text: JSON.stringify(roots) }] : [];
      installBuild(build, [...rootsFile, ...files], outside);
    } catch (error) {
      const hint =
        privateFolder === cacheFolder() ? '; set XDG_CACHE_HOME to a folder that can be written' : '';
      throw new BuildError(`cannot store the build: ${(error as Error).message}${hint}`, { cause: error });
    }
    removeUnusedBuilds(resolve(folder));
    return { argv: ['sh', join(build, SCRIPT_FILE)], programs };
  });
}

/** With `privateFolder`, the build's own folder only refers to the script and the programs. */
export function layOutBuild(
  programs: readonly TestProgram[],
  cwd: string,
  build: string,
  privateFolder: string | undefined,
): { readonly files: readonly BuildFile[]; readonly outside: readonly string[] } {
  const home = privateFolder === undefined ? build : join(privateFolder, outsideName(build));
  // The tool overwrites a program that it keeps. The copy is beside it, because it may look for files there.
  const pathOf = (program: TestProgram): string =>
    program.isKept
      ? `${program.file}.${outsideName(build)}`
      : join(home, String(programs.indexOf(program) + 1), program.name);
  const script = join(home, SCRIPT_FILE);
  const isPrivate = home !== build;
  return {
    files: [
      ...programs.map((program) => ({ path: pathOf(program), source: program.file })),
      { path: script, text: scriptFor(programs, cwd, pathOf) },
      ...(isPrivate ? [{ path: join(build, SCRIPT_FILE), text: `. ${shellWord(script)}\n` }] : []),
    ],
    outside: [...(isPrivate ? [home] : []), ...new Set(programs.filter(({ isKept }) => isKept).map(pathOf))],
  };
}

export function parseBuildCommand(words: readonly string[]): BuildCommand | undefined {
  const start =
    basename(words[0]!) === 'env' ? words.findIndex((word, at) => at > 0 && !/^\w+=/.test(word)) : 0;
  const argv = words.slice(start);
  const tool = start === -1 ? undefined : BUILD_TOOLS.find((candidate) => candidate.matches(argv));
  return tool && { prefix: words.slice(0, start), argv, tool };
}

const identityOf = ({ identity, file }: TestProgram): string => identity ?? hashOfFile(file) ?? file;

const sortKey = (program: TestProgram): string =>
  [program.cwd, program.kind, program.title ?? program.name, identityOf(program)].join('\0');

export function programsOf(command: BuildCommand, finished: FinishedBuild): readonly TestProgram[] {
  const found = command.tool.testPrograms(finished);
  const output = (): string => secretsOfCommand(process.cwd()).hide(finished.output);
  if (found === undefined) throw new BuildError(`the build failed:\n${output()}`);
  if (found.length === 0) throw new BuildError(`the command has no tests to run:\n${output()}`);
  // The tools start the programs in parallel.
  return found
    .map((program) => ({ program, key: sortKey(program) }))
    .sort((one, other) => (one.key < other.key ? -1 : 1))
    .map(({ program }) => program);
}
