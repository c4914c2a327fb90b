/** Imitates separate machines in one temporary folder, for tests that move results from one to another. */
import { execa, execaSync } from 'execa';
import {
  chownSync,
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { delimiter, dirname, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';

const CHECKOUT = fileURLToPath(new URL('../../../../..', import.meta.url));
const INSTALLED_FILES = [
  'package.json',
  'plans',
  'dist/bundled',
  'dist/platform/node/built.js',
  'dist/platform/node/thread.cjs',
  'dist/harness/cli/main.js',
  'node_modules/@koromix',
  'node_modules/piscina',
  'node_modules/zod',
];
const NOBODY = 65_534;
/** The characters that GitHub refuses in the names of an artifact. */
const REFUSED_NAME = /[":<>|*?\r\n]/;

function isOpenToAll(path: string): boolean {
  return (
    path === '/' || (existsSync(path) && (statSync(path).mode & 0o001) !== 0 && isOpenToAll(dirname(path)))
  );
}

/** Only root can start a program as another user, and that user must be able to run Node.js. */
const hasSecondUser = process.getuid?.() === 0 && isOpenToAll(process.execPath);
/** Both users must find the same compilers. */
const PATH = (process.env['PATH'] ?? '')
  .split(delimiter)
  .filter((folder) => !hasSecondUser || isOpenToAll(folder))
  .join(delimiter);

export const isOnEveryMachine = (program: string): boolean =>
  !execaSync('sh', ['-c', 'command -v "$0"', program], { reject: false, env: { PATH } }).failed;

/** Copies what the package would install into `folder`, and returns the path of the command. */
export function install(folder: string): string {
  for (const file of INSTALLED_FILES) cpSync(join(CHECKOUT, file), join(folder, file), { recursive: true });
  return join(folder, 'dist/harness/cli/main.js');
}

export interface Machine {
  readonly project: string;
  readonly home: string;
  /** Runs a program in the project. `all` has its standard output and its standard error. */
  run(...argv: readonly string[]): Promise<{ exitCode?: number | undefined; stdout: string; all: string }>;
}

interface MachineOptions {
  /** The folder whose copy becomes the project. */
  readonly sources: string;
  readonly isOtherUser: boolean;
  readonly env: Readonly<Record<string, string>>;
}

/** Creates a project, a home folder, a temporary folder and an empty cache in `root`. */
export function createMachine(root: string, { sources, isOtherUser, env }: MachineOptions): Machine {
  const project = join(root, 'project');
  const home = join(root, 'home');
  const temporary = join(root, 'tmp');
  cpSync(sources, project, { recursive: true });
  mkdirSync(home);
  mkdirSync(temporary);
  const user = isOtherUser && hasSecondUser ? { uid: NOBODY, gid: NOBODY } : undefined;
  if (user !== undefined)
    for (const name of ['', ...readdirSync(root, { recursive: true, encoding: 'utf8' })])
      chownSync(join(root, name), user.uid, user.gid);
  const variables = {
    PATH,
    HOME: home,
    TMPDIR: temporary,
    NO_COLOR: '1',
    ...(!hasSecondUser && { RUSTUP_HOME: process.env['RUSTUP_HOME'] ?? `${process.env['HOME']}/.rustup` }),
    ...env,
  };
  return {
    project,
    home,
    run: (program, ...args) =>
      execa(program!, args, {
        cwd: project,
        env: variables,
        extendEnv: false,
        reject: false,
        all: true,
        stdin: 'ignore',
        ...user,
      }),
  };
}

/** Copies results as a zipped artifact does: without links, modes, times, hidden files and empty folders. */
export function download(from: string, to: string, folder = from): void {
  for (const name of readdirSync(folder).filter((entry) => !entry.startsWith('.'))) {
    const path = join(folder, name);
    if (REFUSED_NAME.test(name)) throw new Error(`an artifact cannot hold ${path}`);
    if (statSync(path).isDirectory()) download(from, to, path);
    else {
      const copy = join(to, relative(from, path));
      mkdirSync(dirname(copy), { recursive: true });
      writeFileSync(copy, readFileSync(path));
    }
  }
}

/** Gives downloaded files to the user of a machine that has `isOtherUser`. */
export function handOver(folder: string): void {
  if (hasSecondUser) execaSync('chown', ['-R', `${NOBODY}:${NOBODY}`, folder]);
}
