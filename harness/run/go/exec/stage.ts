/** Builds native tests, and the programs that they start, with a script that runs them in a private tree of the labs. */
import { existsSync, readFileSync, readdirSync, statSync, writeFileSync } from 'node:fs';
import { basename, join, relative, resolve } from 'node:path';
import { shellWord } from '../../../../platform/text/shell-words.ts';
import { hashOfFile } from '../../../../tracer/index.ts';
import { isInside } from '../../../store/run-files.ts';
import { installBuild, removeUnusedBuilds, SCRIPT_FILE, shortHash } from '../../runners/build/build-store.ts';
import type { EngineOptions } from '../engine.ts';
import type { GoPackage } from '../go-package.ts';
import { runGo } from '../toolchain.ts';

export interface NativeBuild {
  /** Runs the test program, with the arguments that are appended. */
  readonly command: readonly string[];
  /** A hash of everything that was built. */
  readonly build: string;
}

const TEST_PROGRAM = 'package.test';
/** In the sandbox's private `/tmp`. */
const PRIVATE_FOLDER = '/tmp/faultline-go-test';
const SKIPPED_FILES = /^(\..*|results|node_modules)$/;
/** Files above this size are left out, because they are usually old binaries or logs. */
const MAX_FILE_BYTES = 4 * 2 ** 20;
const MAX_COPIED_BYTES = 2 * 2 ** 20;

/** Keeps the build among the results, where recordings can run it again. The user's files stay out of it. */
export async function stageTests(
  goPackage: GoPackage,
  { scratch, folder }: Pick<EngineOptions, 'scratch' | 'folder'>,
): Promise<NativeBuild> {
  const { root, context } = goPackage;
  const buildFlags = [...goPackage.buildFlags, `-overlay=${singleProcessorOverlay(root, scratch)}`];
  const helpers = findHelperPrograms(goPackage).map((helper) => ({
    ...helper,
    output: join('programs', helper.output),
  }));
  await runGo(['test', '-c', '-vet=off', ...buildFlags, '-o', join(scratch, TEST_PROGRAM), '.'], context);
  for (const { file, output, flags } of helpers)
    await runGo(['build', ...buildFlags, ...flags, '-o', join(scratch, output), join(root, file)], context);
  const programs = [TEST_PROGRAM, ...helpers.map(({ output }) => output)];
  const build = shortHash(programs.map((name) => hashOfFile(join(scratch, name))).join());

  const isResults = (path: string): boolean =>
    isInside(path, resolve(folder)) && !isInside(path, goPackage.folder);
  const files = [...filesBelow(root, isResults)];
  const listOf = (isCopied: boolean): string =>
    files.flatMap((file) => (file.isCopied === isCopied ? `${file.path}\0` : [])).join('');
  const texts = {
    links: listOf(false),
    copies: listOf(true),
    [SCRIPT_FILE]: runScript(goPackage, helpers.length > 0),
  };
  const home = resolve(folder, 'build', shortHash(build + JSON.stringify(texts)));
  installBuild(
    home,
    [
      ...programs.map((name) => ({ path: join(home, name), source: join(scratch, name) })),
      ...Object.entries(texts).map(([name, text]) => ({ path: join(home, name), text })),
    ],
    [],
  );
  removeUnusedBuilds(resolve(folder, 'build'));
  return { command: ['sh', join(home, SCRIPT_FILE)], build };
}

/** Sources and large programs become symbolic links. Data files are copies, because tests may change them or look for regular files. */
function* filesBelow(
  folder: string,
  isSkipped: (folder: string) => boolean,
): Generator<{ readonly path: string; readonly isCopied: boolean }> {
  for (const name of readdirSync(folder).sort()) {
    const path = join(folder, name);
    const stats = SKIPPED_FILES.test(name) ? undefined : statSync(path, { throwIfNoEntry: false });
    if (stats?.isDirectory() === true && !isSkipped(path)) yield* filesBelow(path, isSkipped);
    else if (stats?.isFile() === true && stats.size <= MAX_FILE_BYTES)
      yield { path, isCopied: stats.size < MAX_COPIED_BYTES && !/\.(?:go|so)$/.test(name) };
  }
}

/** The tree is named `src`, because the test framework of the MIT 6.5840 labs locates its programs through a folder of that name. */
function runScript({ root, folder }: GoPackage, hasHelpers: boolean): string {
  const files = `${PRIVATE_FOLDER}/files`;
  const tree = `${PRIVATE_FOLDER}/src`;
  return [
    'build=${0%/*}',
    `mkdir -p ${files}`,
    `xargs -0r cp -s --parents -t ${files} < "$build/links"`,
    `xargs -0r cp -L --preserve=mode --parents -t ${files} < "$build/copies"`,
    `mv ${shellWord(files + root)} ${tree}`,
    ...(hasHelpers ? [`cp -rs --remove-destination "$build"/programs/* ${tree}`] : []),
    `cd ${shellWord(join(tree, relative(root, folder)))} && exec "$build/${TEST_PROGRAM}" "$@"`,
    '',
  ].join('\n');
}

/**
 * Patches the course's test framework to use one processor instead of four. The tracer runs one thread at a time, so
 * with more processors the Go runtime wastes steps and can busy-wait for a thread that is not running.
 */
function singleProcessorOverlay(root: string, scratch: string): string {
  const tester = join(root, 'tester1');
  const names = existsSync(tester) ? readdirSync(tester).filter((name) => name.endsWith('.go')) : [];
  const replaced = names.map((name) => {
    const source = readFileSync(join(tester, name), 'utf8');
    writeFileSync(join(scratch, `tester-${name}`), source.replace(/\bGOMAXPROCS\(\d+\)/g, 'GOMAXPROCS(1)'));
    return [join(tester, name), join(scratch, `tester-${name}`)];
  });
  const overlay = join(scratch, 'overlay.json');
  writeFileSync(overlay, JSON.stringify({ Replace: Object.fromEntries(replaced) }));
  return overlay;
}

interface HelperProgram {
  readonly file: string;
  readonly output: string;
  readonly flags: readonly string[];
}

/** Returns what the course's Makefile builds before it runs the package's tests. */
function findHelperPrograms({ root, folder }: GoPackage): readonly HelperProgram[] {
  const matching = (directory: string, pattern: RegExp): string[] =>
    (existsSync(join(root, directory)) ? readdirSync(join(root, directory)) : [])
      .filter((name) => pattern.test(name))
      .map((name) => join(directory, name));
  const command = (file: string): HelperProgram => ({ file, output: file.replace(/\.go$/, ''), flags: [] });
  const plugin = (file: string): HelperProgram => ({
    file,
    output: file.replace(/\.go$/, '.so'),
    flags: ['-buildmode=plugin'],
  });
  const lab = basename(folder);
  if (lab === 'mr') {
    const commands = matching('main', /^mr(sequential|coordinator|worker)\.go$/);
    return [...commands.map(command), ...matching('mrapps', /(?<!_test)\.go$/).map(plugin)];
  }
  return matching('main', LAB_SERVERS[lab] ?? /1d\.go$/).map(command);
}

/** Only the servers of the lab under test are built, because later labs may not compile yet. */
const LAB_SERVERS: { readonly [lab: string]: RegExp | undefined } = {
  kvsrv1: /^kvsrv1d\.go$/,
  lock: /^kvsrv1d\.go$/,
  raft1: /^raft1d\.go$/,
  rsm: /^rsm1d\.go$/,
  kvraft1: /^kvraft1d\.go$/,
  shardkv1: /^(kvsrv|shardgrp)1d\.go$/,
};
