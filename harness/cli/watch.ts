/**
 * `faultline run --watch`: runs again when a plan or its system changes. Each run is a process of its own, as what
 * Node has once loaded of a system stays as it was.
 */
import { execa } from 'execa';
import { statSync, watch, type FSWatcher } from 'node:fs';
import { dirname, relative } from 'node:path';
import { EXIT, type ExitCode } from './exit-codes.ts';
import { stdout } from './output.ts';
import { overridesOf } from './overrides.ts';
import { filesOfPlans } from './plans.ts';
import type { RunCliOptions } from './run.ts';
import { watchedFiles } from './watched-files.ts';

/** Editors write a file in several steps, ms. */
const TOGETHER = 100;

export async function run(asked: readonly string[], options: RunCliOptions): Promise<ExitCode> {
  const files = filesOfPlans(asked);
  if (files === undefined) return EXIT.usage;
  const stop = new AbortController();
  const { signal } = stop;
  let current: Run | undefined;
  for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) {
    process.on(name, () => {
      // A terminal's Ctrl-C reaches the run as well, and a second one would end it at once.
      if (name !== 'SIGINT' || !process.stdin.isTTY) current?.end();
      stop.abort();
    });
  }
  while (!signal.aborted) {
    const change = nextChange(watchedFiles(files, overridesOf(options)), signal);
    current = startRun();
    const first = await Promise.race([current.ended, change.then(() => undefined)]);
    // In a dashboard Ctrl-C reaches only the run.
    if (first === EXIT.interrupted) break;
    if (first === undefined) {
      if (!signal.aborted) current.end();
      await current.ended;
    } else if (!signal.aborted) {
      stdout.line('');
      stdout.line('waiting for a change of the plan or its system; ctrl-c ends');
    }
    const changed = await change;
    if (changed !== undefined) stdout.lines(['', `${changed} has changed: running again`, '']);
  }
  stop.abort();
  return EXIT.interrupted;
}

interface Run {
  /** With its exit code. */
  readonly ended: Promise<number>;
  /** In order: nodes gone, what was recorded judged. */
  end(): void;
}

/** This command without its `--watch`; as a job it ends with this process, however that ends. */
function startRun(): Run {
  const [file = '', ...args] = process.argv.slice(1);
  const own = args.filter((arg) => arg !== '--watch');
  const child = execa(process.execPath, [...process.execArgv, file, ...own, '--job'], {
    ipc: true,
    reject: false,
    stdio: 'inherit',
  });
  return {
    ended: child.then(({ exitCode }) => exitCode ?? EXIT.interrupted),
    end: () => void child.kill('SIGINT'),
  };
}

/** Which of the files is the first to change, as people read its path; undefined once `signal` fires. */
async function nextChange(files: readonly string[], signal: AbortSignal): Promise<string | undefined> {
  const before = new Map(files.map((file) => [file, stateOf(file)]));
  const watchers: FSWatcher[] = [];
  let timer: NodeJS.Timeout | undefined;
  const changed = await new Promise<string | undefined>((resolve) => {
    const look = (): void => {
      const one = files.find((file) => stateOf(file) !== before.get(file));
      if (one !== undefined) resolve(relative(process.cwd(), one));
    };
    // A folder, as editors put a new file in the place of the old one.
    for (const folder of new Set(files.map((file) => dirname(file)))) {
      const watcher = watch(folder, () => {
        clearTimeout(timer);
        timer = setTimeout(look, TOGETHER);
      });
      watcher.on('error', look); // the folder is gone, and its files with it
      watchers.push(watcher);
    }
    signal.addEventListener('abort', () => resolve(undefined), { once: true });
    look();
  });
  clearTimeout(timer);
  for (const watcher of watchers) watcher.close();
  return changed;
}

/** Another one after each change. */
function stateOf(file: string): string | undefined {
  const found = statSync(file, { throwIfNoEntry: false });
  return found && `${found.mtimeMs} ${found.size} ${found.ino}`;
}
