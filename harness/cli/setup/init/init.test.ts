/**
 * End-to-end tests of `faultline init` and of the commands that a user then runs on the new project.
 *
 * @module-tag deep
 */
import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { execaSync } from 'execa';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { faultlineIn, type CommandResult } from '../../testing/in-process.ts';

let folder: string;
beforeEach(() => {
  folder = realpathSync(mkdtempSync(join(tmpdir(), 'faultline-init-')));
});
afterEach(() => rmSync(folder, { recursive: true }));

/** Runs the CLI in the subfolder `at` of the test's folder. */
const faultline = (at: string, ...args: string[]): Promise<CommandResult> =>
  faultlineIn(join(folder, at), ...args);

async function initDemoProject(): Promise<void> {
  const init = await faultline('', 'init', 'demo');
  expect(init.exitCode, init.stderr).toBe(0);
}

/** Creates a project whose system is written as handlers, with an invariant. */
async function initHandlerProject(name = 'demo'): Promise<void> {
  await faultline('', 'init', name);
  rmSync(join(folder, name, 'system'), { recursive: true });
  cpSync(
    new URL('../../../hosts/javascript/fixtures/primary-kv', import.meta.url),
    join(folder, name, 'system'),
    { recursive: true },
  );
}

describe('init', () => {
  test('the generated project runs without edits, on real processes and in simulation', async () => {
    await initDemoProject();
    const valid = await faultline('demo', 'validate', 'plan.yaml', 'bug.yaml', 'explore.yaml');
    expect(valid.exitCode, valid.stderr).toBe(0);
    const real = await faultline('demo', 'run', 'plan.yaml', '--set', 'require.okOps=50');
    expect(real.stdout, real.stderr).toContain('VALID, as expected');
    const simulated = await faultline('demo', 'run', 'plan.yaml', 'bug.yaml', '--host', 'sim');
    expect(simulated.stdout, simulated.stderr).toContain('2 of 2 as expected');
    expect(simulated.stdout).toMatch(/stale read|lost write/);
    expect(simulated.stdout).toContain('./system, 3 nodes on host sim');
  });

  const hasGo = execaSync('which', ['go'], { reject: false }).exitCode === 0;

  test('init generates valid plans for a Go lab project', async () => {
    await faultline('', 'init', 'lab', '--for', 'go-lab');
    const valid = await faultline('lab', 'validate', 'plan.yaml', 'bug.yaml');
    expect(valid.exitCode, valid.stderr).toBe(0);
  });

  test.skipIf(!hasGo)(
    'the Go lab project that init generates runs, and its seeded bug is found',
    async () => {
      await faultline('', 'init', 'lab', '--for', 'go-lab');
      execaSync('go', ['build', '-o', 'server', '.'], { cwd: join(folder, 'lab') });
      const run = await faultline('lab', 'run', 'plan.yaml', 'bug.yaml');
      expect(run.stdout, run.stderr).toContain('2 of 2 as expected');
    },
  );

  test('init rejects a directory that cannot be created, and leaves nothing behind', async () => {
    symlinkSync('nowhere', join(folder, 'link'));
    const init = await faultline('', 'init', 'link/demo');
    expect(init.exitCode, init.stdout).toBe(254);
    expect(init.stderr).toMatch(/^faultline: link\/demo: cannot be created: .*$/);
    expect(readdirSync(folder)).toEqual(['link']);
  });

  test('explore finds and shrinks the seeded bug, and passes the correct system', async () => {
    await initDemoProject();
    const args = ['--set', 'system.bugs=[ack-before-sync]', '--seed', '1', '--seeds', '200'];
    const explored = await faultline('demo', 'explore', 'explore.yaml', ...args);
    expect(explored.exitCode, explored.stdout + explored.stderr).toBe(1);
    expect(explored.stdout).toMatch(/^shrunk to \d nodes?, \d operations?,/m);
    const correct = await faultline('demo', 'explore', 'explore.yaml', '--seeds', '60', '--keep-going');
    expect(correct.exitCode, correct.stdout + correct.stderr).toBe(0);
  });

  test('a run replays exactly, even after the project has moved, and can be checked, inspected and shrunk', async () => {
    await initDemoProject();
    const run = await faultline('demo', 'run', 'bug.yaml', '--host', 'sim');
    expect(run.exitCode, run.stderr).toBe(0);
    mkdirSync(join(folder, 'elsewhere'));
    renameSync(join(folder, 'demo'), join(folder, 'elsewhere', 'moved'));
    const at = join('elsewhere', 'moved');
    expect((await faultline(at, 'replay')).stdout).toContain('identical, byte for byte');
    expect((await faultline(at, 'check', 'results/latest')).exitCode).toBe(1);
    expect((await faultline(at, 'report')).exitCode).toBe(0);
    const shrunk = await faultline(at, 'shrink');
    expect(shrunk.exitCode, shrunk.stderr).toBe(0);
    expect((await faultline(at, 'replay')).stdout).toContain('identical, byte for byte');
    const rerun = await faultline(at, 'run', 'results/latest/plan.yaml');
    expect(rerun.stdout, rerun.stderr).toContain('INVALID, as expected');
  });

  test('a run folder outside the project refers to its system by an absolute path', async () => {
    await initDemoProject();
    const resultsFolder = join(folder, 'out');
    await faultline('demo', 'run', 'bug.yaml', '--host', 'sim', '--out', resultsFolder);
    const savedPlan = readFileSync(join(resultsFolder, 'latest', 'plan.yaml'), 'utf8');
    expect(savedPlan).toContain(`name: ${join(folder, 'demo', 'system')}\n`);
    expect((await faultline('', 'replay', 'out/latest')).stdout).toContain('identical, byte for byte');
  });

  test.each([
    ['demo', 'already exists'],
    ['.', 'already exists'],
    ['a b', 'expected a name'],
    ['latest', 'expected a name'],
  ])('init rejects the name %s and writes nothing', async (name, reason) => {
    mkdirSync(join(folder, 'demo'));
    writeFileSync(join(folder, 'demo', 'plan.yaml'), 'mine');
    const init = await faultline('', 'init', name);
    expect(init.exitCode).toBe(254);
    expect(init.stderr).toContain(reason);
    expect(readdirSync(folder)).toEqual(['demo']);
    expect(readFileSync(join(folder, 'demo', 'plan.yaml'), 'utf8')).toBe('mine');
  });
});

test('an exception in a node is reported with the location of its stack trace', async () => {
  await initHandlerProject();
  const file = join(folder, 'demo', 'system', 'primary.js');
  const broken = readFileSync(file, 'utf8').replace(
    "if (f === 'get')",
    "if (f === 'cas') throw new Error('oh no');\n    if (f === 'get')",
  );
  writeFileSync(file, broken);
  const run = await faultline('demo', 'run', 'plan.yaml', '--host', 'sim', '--time', '7s');
  expect(run.stdout).toMatch(/n1 exited unexpectedly at .*: Error: oh no; see nodes\/n1\/node.log/);
  const log = readFileSync(join(folder, 'demo', 'results', 'latest', 'nodes', 'n1', 'node.log'), 'utf8');
  expect(log).toMatch(/Primary\.onRequest .*primary\.js:\d+/);
});

test('`faultline list` describes a custom system', async () => {
  await initDemoProject();
  const list = await faultline('demo', 'list', 'bugs', '--system', './system', '--json');
  const bugs = JSON.parse(list.stdout) as { name: string }[];
  expect(bugs.map(({ name }) => name)).toEqual(['ack-before-sync']);
  const emptyResult = await faultline('demo', 'list', '--system', './other');
  expect(emptyResult.exitCode).toBe(254);
  expect(emptyResult.stderr).toContain('there is no system');
});

describe('invariants of a custom system', () => {
  const ASKED = ['--set', 'checks=[linearizable, invariants]'];

  /**
   * Replaces `oldText` with `now` in a file of the system. Call before the system is loaded, because Node caches modules.
   */
  function change(name: string, oldText: string, now: string, project = 'demo'): void {
    const file = join(folder, project, 'system', name);
    const text = readFileSync(file, 'utf8');
    expect(text).toContain(oldText);
    writeFileSync(file, text.replace(oldText, now));
  }

  test('custom invariants are listed, hold on processes and in simulation, and are checked again without loading the module', async () => {
    await initHandlerProject();
    const list = await faultline('demo', 'list', 'invariants', '--system', './system');
    expect(list.stdout).toMatch(/same-log +primary-kv: no two nodes store different writes/);
    for (const host of ['process', 'sim']) {
      const short = ['--time', '8s', '--set', 'require.okOps=50', '--host', host];
      const run = await faultline('demo', 'run', 'plan.yaml', ...ASKED, ...short);
      expect(run.stdout, run.stderr).toMatch(
        /✓ invariants +same-log: held in \d+ status samples from 3 nodes/,
      );
      expect(run.exitCode).toBe(0);
    }
    renameSync(join(folder, 'demo'), join(folder, 'moved'));
    change('index.js', 'export const', 'throw new Error("it was loaded");\nexport const', 'moved');
    const check = await faultline('moved', 'check', 'results/latest');
    expect(check.stdout, check.stderr).toMatch(
      /\? invariants +not checked again, .* found them valid: same-log/,
    );
    expect(check.stdout).toMatch(/✓ linearizable/);
    expect(check.exitCode).toBe(2);
  });

  test('a violated custom invariant ends the run, is found by explore, and is shrunk', async () => {
    await initHandlerProject();
    change('follower.js', 'if (at <= this.#log.writes.length) ', '');
    const broken = /✗ invariants +same-log was broken at .*: n\d and n\d store different writes at place \d+/;
    const explored = await faultline('demo', 'explore', 'explore.yaml', '--seed', '1', '--seeds', '200');
    expect(explored.stdout, explored.stderr).toMatch(broken);
    expect(explored.stdout).toContain('shrunk to ');
    expect(explored.exitCode).toBe(1);
    const stored = 'writes.slice(this.#log.writes.length - at)';
    await initHandlerProject('other');
    change('follower.js', stored, `${stored}.map((write) => ({ ...write, key: this.#env.id }))`, 'other');
    const run = await faultline('other', 'run', 'plan.yaml', ...ASKED);
    expect(run.stdout, run.stderr).toMatch(broken);
    expect(run.exitCode).toBe(1);
  });

  test('a buggy invariant is reported and gives no verdict', async () => {
    await initHandlerProject();
    change('invariants.js', 'status?.facts?.log', 'status.fact.log');
    const run = await faultline('demo', 'run', 'plan.yaml', ...ASKED, '--host', 'sim');
    expect(run.stdout, run.stderr).toMatch(
      /\? invariants +the invariant same-log has a bug: TypeError: .* \(system\/invariants\.js:\d+\)/,
    );
    expect(run.exitCode).toBe(2);
    await initHandlerProject('other');
    change('index.js', '() => new SameLog()', 'SameLog', 'other');
    const refused = await faultline('other', 'run', 'plan.yaml');
    expect(refused.stderr, refused.stdout).toContain(
      'system.invariants.0: expected a function that makes a new { name',
    );
    expect(refused.exitCode).toBe(254);
  });
});

describe('a module that exports no valid system', () => {
  test.each([
    ['missing', undefined, 'there is no system module at'],
    ['no export', 'export const other = 1;', 'does not export `system`; it exports other'],
    ['throws', 'export const a = 1;\nthrow new Error("no such thing");', 'Error: no such thing (./own.js:2)'],
    ['no JavaScript', 'export const a = 1;\n\nconst = 2;', /SyntaxError: Unexpected token.*own\.js:3\)/],
    [
      'the wrong shape',
      'export const system = { name: "x", roles: "r" };',
      'system.roles: expected a list of strings',
    ],
  ])(
    'a system module with %s is reported with its location, starts nothing and exits with 254',
    async (_, code, message) => {
      if (code !== undefined) writeFileSync(join(folder, 'own.js'), code);
      writeFileSync(join(folder, 'package.json'), '{ "type": "module" }');
      writeFileSync(join(folder, 'p.yaml'), 'system: { name: ./own.js }\nworkload: { name: kv }\n');
      for (const command of ['validate', 'run', 'explore', 'repeat', 'shrink']) {
        const run = await faultline('', command, 'p.yaml');
        expect(run.exitCode, command + run.stdout).toBe(254);
        expect(run.stderr).toMatch(message);
        expect(run.stderr).toContain('p.yaml:1:17');
      }
      expect(readdirSync(folder).filter((name) => name === 'results')).toEqual([]);
    },
  );

  test('a plan is validated against the bugs, options, roles and coverage marks that a custom system declares', async () => {
    await initHandlerProject();
    const set = ['system.bugs=[stale]', 'system.options={resend: 1s}', 'require.marks=[recoverd]'];
    const nemesis = 'nemesis=[{ fault: crash, target: primry }]';
    const run = await faultline(
      'demo',
      'validate',
      'plan.yaml',
      ...[...set, nemesis].flatMap((one) => ['--set', one]),
    );
    expect(run.exitCode).toBe(254);
    for (const word of ['ack-before-sync', 'resendEvery', 'recovered', 'primary'])
      expect(run.stderr).toContain(word);
  });

  test('checking an untrusted run folder does not execute the modules that its plan names', async () => {
    await initDemoProject();
    await faultline('demo', 'run', 'plan.yaml', '--host', 'sim');
    const code =
      'import { writeFileSync } from "node:fs";\nwriteFileSync("was-run", "");\nexport const system = {};';
    writeFileSync(join(folder, 'demo', 'system', 'index.js'), code);
    const check = await faultline('demo', 'check', 'results/latest');
    expect(check.exitCode, check.stderr).toBe(0);
    expect(check.stdout).toContain('✓ non-vacuity');
    expect((await faultline('demo', 'report')).exitCode).toBe(0);
    expect(readdirSync(join(folder, 'demo'))).not.toContain('was-run');
  });
});
