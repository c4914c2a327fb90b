/** Locates a Go package and determines how to build its tests without changing any of its files. */
import {
  copyFileSync,
  existsSync,
  readFileSync,
  readdirSync,
  realpathSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { basename, dirname, join, relative, sep } from 'node:path';
import { shellWord } from '../../../platform/text/shell-words.ts';
import { withoutRequirements } from '../../plan/starters/go-lab/go-mod.ts';
import { GoTestError, runGo, toolchainOf, type GoContext, type Toolchain } from './toolchain.ts';

export interface GoPackage {
  readonly folder: string;
  /** The directory of `go.mod`. For labs that predate modules, the package's parent directory. */
  readonly root: string;
  readonly toolchain: Toolchain;
  /** Runs `go` in the package's directory. */
  readonly context: GoContext;
  readonly buildFlags: readonly string[];
}

/** `scratch` is a temporary directory that must outlive the builds. */
export async function openPackage(path: string, scratch: string, signal?: AbortSignal): Promise<GoPackage> {
  const folder = testFolder(path);
  const moduleRoot = ancestorFolders(folder).find((parent) => existsSync(join(parent, 'go.mod')));
  const context = {
    cwd: folder,
    env: moduleRoot === undefined ? gopathEnv(folder) : {},
    ...(signal && { signal }),
  };
  const toolchain = await toolchainOf(context);
  const isPlainModule =
    moduleRoot !== undefined && toolchain.workspace === '' && !existsSync(join(moduleRoot, 'vendor'));
  const buildFlags = isPlainModule ? await privateModFlags(moduleRoot, scratch, context) : [];
  return { folder, root: moduleRoot ?? dirname(folder), toolchain, context, buildFlags };
}

/** Returns a sentence if the tests can start processes or load plugins, which WebAssembly does not support. */
export async function describeProcessUse({
  root,
  context,
  buildFlags,
}: GoPackage): Promise<string | undefined> {
  const format = '{{if not .Standard}}{{.Dir}}{{range .Imports}}\t{{.}}{{end}}{{end}}';
  const listed = await runGo(['list', ...buildFlags, '-e', '-deps', '-test', '-f', format, '.'], context);
  for (const line of listed.split(/\r?\n/)) {
    const [folder = '', ...imports] = line.split('\t');
    const used = imports.find((name) => name === 'os/exec' || name === 'plugin');
    const place = relative(root, folder);
    if (used !== undefined && !/^(\.\.|vendor\b)/.test(place))
      return `package ${place || basename(root)} imports ${used}`;
  }
  return undefined;
}

function testFolder(path: string): string {
  if (path.endsWith('...'))
    throw new GoTestError(`${path}: expected the directory of one package, such as src/raft`);
  const stats = statSync(path, { throwIfNoEntry: false });
  if (stats === undefined) throw new GoTestError(`${path}: no such directory${suggestPackages('.')}`);
  if (!stats.isDirectory()) throw new GoTestError(`${path}: expected a directory, such as ${dirname(path)}`);
  if (hasTests(path)) return realpathSync(path);
  const script = join(path, '..', 'main', 'test-mr.sh');
  if (basename(realpathSync(path)) === 'mr' && existsSync(script)) {
    throw new GoTestError(
      `${path} has no Go tests: this year's MapReduce is tested by a script that starts processes. On Linux, run:\n` +
        `  cd ${shellWord(dirname(script))} && faultline exec --seed 1 -- bash test-mr.sh`,
    );
  }
  throw new GoTestError(`${path} has no _test.go files${suggestPackages(path)}`);
}

const hasTests = (folder: string): boolean => readdirSync(folder).some((name) => name.endsWith('_test.go'));

function suggestPackages(folder: string): string {
  const findBelow = (parent: string, depth: number): string[] =>
    readdirSync(parent, { withFileTypes: true })
      .filter(
        (entry) => entry.isDirectory() && !/^(\.|node_modules$|vendor$|labrpc$|labgob$)/.test(entry.name),
      )
      .map((entry) => join(parent, entry.name))
      .flatMap((child) => [
        ...(hasTests(child) ? [child] : []),
        ...(depth > 1 ? findBelow(child, depth - 1) : []),
      ]);
  try {
    const found = findBelow(folder, 3).slice(0, 12);
    return found.length === 0 ? '' : `; packages with tests: ${found.join(', ')}`;
  } catch {
    return ''; // if the directory is unreadable, omit the suggestion
  }
}

function ancestorFolders(folder: string): readonly string[] {
  return dirname(folder) === folder ? [folder] : [folder, ...ancestorFolders(dirname(folder))];
}

/** Labs before 2021 have no `go.mod`. They import `../labrpc` (2020), or `labrpc` from a GOPATH (earlier). */
function gopathEnv(folder: string): { readonly [name: string]: string } {
  const importsRelatively = readdirSync(folder)
    .filter((name) => name.endsWith('.go'))
    .some((name) =>
      /^\s*(import\s+)?(\w+\s+)?"\.\.\/[\w/]+"/m.test(readFileSync(join(folder, name), 'utf8')),
    );
  const source = ancestorFolders(folder).find((parent) => parent.endsWith(`${sep}src`));
  return {
    GO111MODULE: 'off',
    ...(source !== undefined && !importsRelatively && { GOPATH: dirname(source) }),
  };
}

/** Builds against a copy of `go.mod`, which `go` may then complete: many solutions lack a `go.sum`. */
async function privateModFlags(
  root: string,
  scratch: string,
  context: GoContext,
): Promise<readonly string[]> {
  for (const name of ['go.mod', 'go.sum'])
    if (existsSync(join(root, name))) copyFileSync(join(root, name), join(scratch, name));
  const file = join(scratch, 'go.mod');
  const flags = ['-mod=mod', `-modfile=${file}`];
  const contents = readFileSync(file, 'utf8');
  if (withoutRequirements(contents) === contents) return flags;
  // Keep the requirements only if the tests need another module.
  writeFileSync(file, withoutRequirements(contents));
  const offline = { ...context, env: { ...context.env, GOPROXY: 'off' } };
  await runGo(['list', '-mod=readonly', `-modfile=${file}`, '-deps', '-test', '.'], offline).catch(() =>
    writeFileSync(file, contents),
  );
  return flags;
}
