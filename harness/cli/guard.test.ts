/**
 * Tests that any uncaught error in the harness gives exit code 255 and a one-line message, and leaves the run folder
 * intact.
 *
 * @module-tag deep
 */
import { execa, type Result } from 'execa';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';

const cliPath = fileURLToPath(new URL('../../dist/harness/cli/main.js', import.meta.url));
/** The unbundled entry point, which loads each module separately so that a test can replace one. */
const unbundledCliPath = fileURLToPath(new URL('../../dist/harness/cli/start.js', import.meta.url));

let folder: string;
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'faultline-guard-'));
  writeFileSync(join(folder, 'small.yaml'), PLAN);
});
afterAll(() => rmSync(folder, { recursive: true }));

const PLAN = `
name: small
system: { name: raft-kv, nodes: 3 }
workload: { name: kv, clients: 3, rate: 100/s, keys: 3 }
nemesis:
  - { fault: partition, shape: isolate-leader, every: 1s, for: 500ms, after: 300ms }
time: 1200ms
seed: 5
`;

/** Runs the program with `preload` evaluated before it. */
function faultline(preload: string, ...args: string[]): Promise<Result<{ reject: false }>> {
  return runNode(['--no-deprecation', '--import', createModuleDataUrl(preload), unbundledCliPath, ...args]);
}

function runNode(args: readonly string[]): Promise<Result<{ reject: false }>> {
  return execa(process.execPath, args, { cwd: folder, reject: false, env: { NO_COLOR: '1', CI: '1' } });
}

const createModuleDataUrl = (source: string): string => `data:text/javascript,${encodeURIComponent(source)}`;

const THROW_STATEMENT = `throw new TypeError('thrown here');`;

/**
 * Returns preload code that throws once the program has printed `stage`, either in the listener that prints it or in a
 * later event.
 */
const preloadFailingAt = (
  stage: string,
  failureSite: 'in its listener' | 'in an event',
  failure = THROW_STATEMENT,
): string => `
  const { write } = process.stdout;
  let thrown = false;
  process.stdout.write = function (text, ...rest) {
    const written = write.call(this, text, ...rest);
    if (thrown || !text.includes(${JSON.stringify(stage)})) return written;
    thrown = true;
    const fail = () => { ${failure} };
    if (${JSON.stringify(failureSite)} === 'in its listener') fail();
    setImmediate(fail);
    return written;
  };`;

describe('an error in a stage of a run', () => {
  const ends = async (stage: string, failureSite: 'in its listener' | 'in an event'): Promise<void> => {
    // On a busy machine, a short run could end before its first fault.
    const time = stage.startsWith('▼') ? ['--time', '10m'] : [];
    const run = await faultline(
      preloadFailingAt(stage, failureSite),
      'run',
      'small.yaml',
      '--verbose',
      ...time,
    );
    expect(run.exitCode, run.stdout).toBe(255);
    expect(run.stderr.split('\n')).toHaveLength(1);
    expect(run.stderr).toContain('please report this line: TypeError: thrown here');
    if (stage === 'recording to') return;
    const [, runFolder] =
      /to check what was recorded: (?:node \S+|faultline) check (\S+)$/.exec(run.stderr) ?? [];
    const check = await faultline('', 'check', runFolder!, '--checker', 'linearizable');
    expect(check.stdout, check.stderr).toMatch(/[✓?] linearizable/);
  };
  test.each([['recording to', 'in its listener']] as const)(
    'an internal error after the progress line "%s" (thrown %s) ends the run with a one-line message and exit code 255',
    ends,
  );
  test.each([
    ['all nodes up', 'in an event'],
    ['▼ partition', 'in its listener'],
    ['final reads', 'in an event'],
    ['checking the history', 'in its listener'],
    ['to reproduce', 'in an event'],
  ] as const)(
    'an internal error after the progress line "%s" (thrown %s) ends the run with a one-line message and exit code 255',
    ends,
  );

  test('a run that exhausts the heap ends with a message', async () => {
    const fill = `
      const held = [];
      const hold = () => { for (let i = 0; i < 1e5; i++) held.push({ i, in: [i] }); setImmediate(hold); };
      hold();`;
    const preload = createModuleDataUrl(preloadFailingAt('final reads', 'in an event', fill));
    const args = ['--max-old-space-size=100', '--import', preload, cliPath, 'run', 'small.yaml', '--verbose'];
    const run = await runNode(args);
    expect(run.exitCode, run.stdout).toBe(255);
    expect(run.stderr).toMatch(
      /^faultline: out of memory: .*NODE_OPTIONS=.*; to check what was recorded: .*$/,
    );
  });

  test.each([
    ['links', 'proxy-worker'],
    ['online check', 'online-worker'],
  ])('an error in the thread of the %s ends the run with a message', async (_, module) => {
    const preload = `
      import threads from 'node:worker_threads';
      import { syncBuiltinESMExports } from 'node:module';
      threads.Worker = class extends threads.Worker {
        constructor(file, options) {
          super(file, options);
          if (!String(file).includes('${module}')) return;
          this.once('${module === 'proxy-worker' ? 'message' : 'online'}', () => setTimeout(() => this.emit('error', new Error('thrown there')), 500));
        }
      };
      syncBuiltinESMExports();`;
    const run = await faultline(preload, 'run', 'small.yaml', '--time', '10m');
    expect(run.exitCode, run.stdout).toBe(255);
    expect(run.stderr.split('\n')).toHaveLength(1);
    expect(run.stderr).toContain('thrown there');
  });
});

/** Returns preload code that replaces the CLI module `name` with `source`. */
const preloadReplacing = (name: string, source: string): string =>
  preloadTransforming(`/cli/${name}.js`, `() => ${JSON.stringify(source)}`);

/**
 * Returns preload code that passes the source of the module whose URL ends with `name` through the function `change`.
 */
function preloadTransforming(name: string, change: string): string {
  const hook = `export async function load(url, context, next) {
    const loaded = await next(url, context);
    if (!url.endsWith(${JSON.stringify(name)})) return loaded;
    return { ...loaded, source: (${change})(String(loaded.source)) };
  }`;
  return `
    import { register } from 'node:module';
    register(${JSON.stringify(createModuleDataUrl(hook))});`;
}

describe('an error in a check', () => {
  const ops = [
    { index: 0, time: 0, type: 'invoke', process: 0, f: 'put', key: 'a', value: '1' },
    { index: 1, time: 1, type: 'ok', process: 0, f: 'put', key: 'a', value: '1' },
  ];
  // Use an invalid history: a valid one this simple is decided while it is read, and would never reach a worker thread.
  const phantom = [
    ...ops,
    { index: 2, time: 2, type: 'invoke', process: 0, f: 'get', key: 'a' },
    { index: 3, time: 3, type: 'ok', process: 0, f: 'get', key: 'a', value: '2' },
    // The check uses threads only if the history has a second key.
    ...ops.map((op) => ({ ...op, index: op.index + 4, time: op.time + 4, key: 'b' })),
  ];

  test.each([
    [
      'in a checker',
      ops,
      '/run/stats.js',
      `(source) => source.replace('push(op) {', '$&' + ${JSON.stringify(THROW_STATEMENT)})`,
    ],
    [
      "in a checker's thread",
      phantom,
      '/linearizable/parallel.js',
      `(source) => source
        .replace('FIRST_TRY_MS = ', 'FIRST_TRY_MS = -')
        .replace('startThreads(threads', 'brokenThreads(threads') +
        "\\nfunction brokenThreads() { return { run: async () => { ${THROW_STATEMENT} }, destroy() {} }; }"`,
    ],
  ])('an error thrown %s is reported by `check` without a verdict', async (_, history, module, change) => {
    writeFileSync(join(folder, 'puts.jsonl'), history.map((op) => `${JSON.stringify(op)}\n`).join(''));
    const check = await faultline(preloadTransforming(module, change), 'check', 'puts.jsonl');
    expect(check.exitCode, check.stdout).toBe(255);
    expect(check.stderr).toMatch(
      /^faultline: .*please report this line: .*the check "\w+" failed: .*thrown here.*$/,
    );
  });
});

test('an error while loading a command is printed on one line, with exit code 255', async () => {
  const list = await faultline(
    preloadReplacing('setup/list/list', 'throw new Error("thrown here")'),
    'list',
    'bugs',
  );
  expect(list.exitCode).toBe(255);
  expect(list.stderr.split('\n')).toHaveLength(1);
  expect(list.stderr).toContain('thrown here');
});

test('a deleted working directory is reported, with exit code 255', async () => {
  const deletedCwdArgs = [
    '-c',
    'mkdir gone; cd gone; rmdir ../gone; exec "$@"',
    'sh',
    process.execPath,
    cliPath,
  ];
  const run = await execa('sh', [...deletedCwdArgs, 'run', join(folder, 'small.yaml')], {
    cwd: folder,
    reject: false,
  });
  expect(run.exitCode).toBe(255);
  expect(run.stderr).toMatch(/^faultline: the working directory no longer exists; .*$/);
});

test('a command that never finishes is reported, with exit code 255', async () => {
  const list = await faultline(
    preloadReplacing('program', 'export const main = () => new Promise(() => {})'),
    'list',
  );
  expect(list.exitCode).toBe(255);
  expect(list.stderr).toMatch(/^faultline: .*the command exited before it finished.*$/);
});

test.runIf(process.platform === 'linux')(
  'a write error on stdout is reported, with exit code 255',
  async () => {
    const full = ['-c', 'exec "$@" >/dev/full', 'sh', process.execPath, cliPath, 'list', 'bugs'];
    const list = await execa('sh', full, { reject: false });
    expect(list.exitCode).toBe(255);
    expect(list.stderr).toMatch(/^faultline: cannot write the output: ENOSPC.*try again$/);
  },
);

test.runIf(process.platform === 'linux').each([25, 40])(
  'a run that exhausts a limit of %i file descriptors reports the cause',
  async (handles) => {
    const limited = [
      '-c',
      `ulimit -n ${handles}; exec "$@"`,
      'sh',
      process.execPath,
      cliPath,
      'run',
      'small.yaml',
    ];
    const run = await execa('sh', limited, { cwd: folder, reject: false });
    expect(run.exitCode).toBe(255);
    expect(run.stderr).toMatch(/^faultline: too many files are open: .*"ulimit -n 4096" and try again/);
  },
);
