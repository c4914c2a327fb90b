/** A temporary folder for the stores of runs. It is removed even if the harness is killed. */
import { spawn, spawnSync, type ChildProcessByStdio } from 'node:child_process';
import {
  accessSync,
  chmodSync,
  constants,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  rmSync,
  writeFileSync,
  readdirSync,
  lstatSync,
} from 'node:fs';
import type { Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import type { Writable } from 'node:stream';
import { sandboxEnvironment } from '../../../platform/sandbox/enter.ts';
import { afterTracerReuse } from '../pool.ts';
import {
  CHANGES_FILE,
  OBSERVATIONS_FILE,
  SCRATCH_PREFIX,
  TEMPORARY_FOLDERS,
  type FileChange,
  type Observation,
} from './protocol.ts';
import { hasEnded, THIS_PROCESS } from '../../../platform/os/process-mark.ts';

const OWN_PREFIX = `${SCRATCH_PREFIX}${THIS_PROCESS}.`;
const REMOVE_SCRIPT = 'chmod -R u+rwx "$0"; rm -rf "$0"';
/** Waits until no process has its input open. A killed command may go on writing for a moment. */
const JANITOR_SCRIPT = `read -r _; rm -rf "$0" || { sleep 1; ${REMOVE_SCRIPT}; }`;

interface Root {
  readonly folder: string;
  readonly janitor: ChildProcessByStdio<Writable, null, null>;
  users: number;
}

/** Holds every `Scratch`. It lasts as long as the tracers, whose sandboxes may not show a folder that is made later. */
let currentRoot: Root | undefined;

function createRoot(): Root {
  const folder = createFolder();
  removeAbandoned(dirname(folder));
  const janitor = spawn('/bin/sh', ['-c', JANITOR_SCRIPT, folder], {
    cwd: '/',
    env: sandboxEnvironment(),
    detached: true,
    stdio: ['pipe', 'ignore', 'ignore'],
  });
  janitor.on('error', () => undefined).unref();
  (janitor.stdin as Socket).unref();
  return { folder, janitor, users: 0 };
}

/** Removes the folders of this user's commands that were killed together with their janitors. */
function removeAbandoned(parent: string): void {
  for (const name of readdirSync(parent).filter((entry) => entry.startsWith(SCRATCH_PREFIX))) {
    const folder = join(parent, name);
    const isOwn = lstatSync(folder, { throwIfNoEntry: false })?.uid === process.getuid?.();
    if (isOwn && hasEnded(name.slice(SCRATCH_PREFIX.length).split('.', 1)[0]!, folder)) removeStore(folder);
  }
}

function leaveRoot(root: Root): void {
  if (--root.users > 0) return;
  currentRoot = undefined;
  removeStore(root.folder);
  root.janitor.kill('SIGKILL');
  root.janitor.stdin.destroy();
}

export class Scratch {
  readonly #root = (currentRoot ??= createRoot());
  readonly #folder = mkdtempSync(`${this.#root.folder}/`);
  #count = 0;
  #isClosed = false;

  constructor() {
    this.#root.users++;
    chmodSync(this.#folder, 0o711);
  }

  /** Returns a new, empty folder. */
  createStore(): string {
    const store = join(this.#folder, String(this.#count++));
    mkdirSync(store);
    chmodSync(store, 0o711);
    return store;
  }

  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    removeStore(this.#folder);
    afterTracerReuse(() => leaveRoot(this.#root));
  }
}

export function removeStore(store: string): void {
  try {
    rmSync(store, { recursive: true, force: true });
  } catch {
    // The command has left a folder that is closed, or nested very deeply.
    spawnSync('sh', ['-c', REMOVE_SCRIPT, store]);
  }
}

export const readChanges = (store: string): readonly FileChange[] => readList(join(store, CHANGES_FILE));
export const readObservations = (store: string): readonly Observation[] =>
  readList(join(store, OBSERVATIONS_FILE));

/** Leaves out what the command has created directly in a temporary folder, because that ends with the run. */
export function readLastingChanges(store: string): readonly FileChange[] {
  const temporary = new Set<string>();
  return readChanges(store).filter(({ path, before }) => {
    const folder = dirname(path);
    if (temporary.has(folder) || (before === undefined && TEMPORARY_FOLDERS.includes(folder)))
      temporary.add(path);
    return !temporary.has(path);
  });
}

function readList<Item>(file: string): Item[] {
  return JSON.parse(readFileSync(file, 'utf8')) as Item[];
}

/** A command must be able to run the programs that it builds, which a temporary folder may forbid. */
function createFolder(): string {
  for (const parent of [tmpdir(), '/tmp', '/var/tmp']) {
    let folder: string | undefined;
    try {
      folder = realpathSync(mkdtempSync(join(parent, OWN_PREFIX)));
      writeFileSync(join(folder, 'trial'), '', { mode: 0o700 });
      accessSync(join(folder, 'trial'), constants.X_OK);
      // A command of root's may go on as another user. Each copy has the permissions of its original.
      if (process.getuid?.() === 0) chmodSync(folder, 0o711);
      return folder;
    } catch {
      if (folder !== undefined) removeStore(folder);
    }
  }
  return realpathSync(mkdtempSync(join(tmpdir(), OWN_PREFIX)));
}
