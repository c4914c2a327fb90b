/**
 * A user's system that throws, is slow, or has options that `shrink` must not change.
 *
 * @module-tag deep
 */
import { execa, execaNode } from 'execa';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { faultlineIn } from './testing/in-process.ts';

const distUrlOf = (path: string): URL => new URL(`../../dist/${path}`, import.meta.url);

/** Returns the source of a module that exports `raft-kv` with the given members replaced. */
const systemModuleSource = (members: string): string => `
import { system as base } from '${distUrlOf('systems/raft-kv/index.js').href}';
const flag = (more) => ({ about: '', kind: 'flag', default: false, ...more });
export const system = { ...base, ${members} };
`;

let folder: string;
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'faultline-own-'));
});
afterAll(() => rmSync(folder, { recursive: true }));

/** Writes a module and its plan, and returns the plan's name. */
function writeProject(name: string, members: string, options = '{}', extraYaml = 'time: 2s'): string {
  writeFileSync(join(folder, `${name}.mjs`), systemModuleSource(members));
  const plan = `
system: { name: ./${name}.mjs, nodes: 1, options: ${options} }
host: sim
workload: { name: kv, clients: 1, rate: 20/s, keys: 1 }
seed: 1
${extraYaml}`;
  writeFileSync(join(folder, `${name}.yaml`), plan);
  return `${name}.yaml`;
}

test.each([
  ['client', "createClient() { throw new Error('my mistake'); }"],
  ['prepare', "async prepare() { throw new Error('my mistake'); }"],
  ['invariant', "invariants: [() => { throw new Error('my mistake'); }]"],
])("an error in a custom system's %s is attributed to the user's code", async (name, members) => {
  const plan = writeProject(name, members);
  for (const command of [['run'], ['shrink'], ['explore', '--seeds', '1', '--jobs', '1']]) {
    const { stdout, stderr, exitCode } = await faultlineIn(folder, ...command, plan);
    expect(stdout + stderr).toMatch(new RegExp(`my mistake \\(.*${name}.mjs:4\\)`));
    expect([command[0], exitCode]).toEqual([command[0], 254]);
  }
});

test('shrink keeps the options that `prepare` needs, that the plan fixes, or without which nodes crash', async () => {
  const members = `
    options: { ...base.options, prepared: flag(), fixed: flag({ fixed: true }), alive: flag(), idle: flag() },
    async prepare({ options }) { if (!options.prepared) throw new Error('not prepared'); },
    createNode(env, config) {
      const node = base.createNode(env, config);
      const onRequest = node.onRequest.bind(node);
      node.onRequest = (...args) => {
        if (env.now() < 1500) onRequest(...args);
        else if (!config.options.alive) throw new Error('crash');
      };
      return node;
    }`;
  const plan = writeProject('options', members, '{ prepared: true, fixed: true, alive: true, idle: true }');
  const shrunk = await faultlineIn(folder, 'shrink', plan);
  expect(shrunk.exitCode, shrunk.stderr).toBe(0);
  const result = readFileSync(join(folder, 'results/latest/plan.yaml'), 'utf8');
  expect(result.match(/(prepared|fixed|alive|idle): true/g)).toEqual([
    'prepared: true',
    'fixed: true',
    'alive: true',
  ]);
});

test('a simulated system that never recovers is a violation, however large `settle` is', async () => {
  const members = `createNode: (env, config) => Object.assign(base.createNode(env, config), { onRequest() {} })`;
  const run = await faultlineIn(folder, 'run', writeProject('stuck', members, '{}', 'time: 1s\nsettle: 6m'));
  expect(run.stdout, run.stderr).toContain('within 360 s of virtual time');
  expect(run.exitCode).toBe(1);
});

test.each(['explore', 'shrink', 'repeat'])(
  '`faultline %s` exits with 254 on a Maelstrom plan that it cannot run, without suggesting --host',
  async (command) => {
    writeFileSync(
      join(folder, 'real.yaml'),
      'system: { protocol: maelstrom, command: ./node }\nworkload: { name: echo }\ntime: 1s',
    );
    const { stderr, exitCode } = await faultlineIn(folder, command, 'real.yaml');
    expect(stderr).not.toContain('--host');
    expect(exitCode).toBe(254);
  },
);

const SLOW_NODE = `createClient(env, config) {
  const client = base.createClient(env, config);
  const invoke = client.invoke.bind(client);
  client.invoke = (...args) => {
    process._rawDebug('a request is sent');
    invoke(...args);
  };
  return client;
},
createNode(env, config) {
  const node = base.createNode(env, config);
  const onRequest = node.onRequest.bind(node);
  node.onRequest = (...args) => {
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 200);
    onRequest(...args);
  };
  return node;
}`;

describe('SIGTERM ends a simulation that would take hours', () => {
  test.each(['run', 'explore', 'shrink', 'repeat'])(
    'SIGTERM ends a very long simulation in the command %s',
    async (command) => {
      const args = [command, writeProject(`slow-${command}`, SLOW_NODE, '{}', 'time: 1h')];
      const main = fileURLToPath(distUrlOf('harness/cli/main.js'));
      const harness = execaNode(main, args, {
        cwd: folder,
        reject: false,
        ipc: false,
        nodeOptions: [],
        forceKillAfterDelay: 60_000,
      });
      onTestFinished(() => void harness.kill('SIGKILL'));
      // Outside a node, `_rawDebug` writes to the real descriptor, even while the thread is busy.
      let output = '';
      harness.stderr.on('data', (text) => (output += String(text)));
      // `repeat` simulates in a child process, and keeps its output.
      if (command === 'repeat') await vi.waitFor(() => execa('pgrep', ['-P', `${harness.pid}`]), 60_000);
      else await vi.waitFor(() => expect(output).toContain('is sent'), 60_000);
      harness.kill();
      const { exitCode, stderr } = await harness;
      expect(exitCode, stderr).toBe(130);
    },
  );
});

test('the run of a killed `repeat` ends too', async () => {
  const main = fileURLToPath(distUrlOf('harness/cli/main.js'));
  const args = ['repeat', writeProject('killed', SLOW_NODE, '{}', 'time: 1h')];
  const harness = execaNode(main, args, {
    cwd: folder,
    reject: false,
    ipc: false,
    nodeOptions: [],
    env: { TMPDIR: folder },
  });
  onTestFinished(() => void harness.kill('SIGKILL'));
  const { stdout: pid } = await vi.waitFor(
    () => execa('pgrep', ['-P', `${harness.pid}`, '-f', 'run']),
    60_000,
  );

  harness.kill('SIGKILL');

  const stateOf = async () => (await execa('ps', ['-o', 'stat=', '-p', pid], { reject: false })).stdout;
  await vi.waitFor(async () => expect(await stateOf()).toMatch(/^(Z|$)/), 60_000);
});
