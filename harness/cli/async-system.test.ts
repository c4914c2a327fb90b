/**
 * Tests systems in TypeScript from the command line and from a test, as users write them.
 *
 * @module-tag deep
 */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execaNode } from 'execa';
import { describe, expect, test } from 'vitest';
import { temporaryFolder } from '../../testing/temporary-folder.ts';
import { defineSystem, explore, Failed, PlanMistake, runPlan } from '../assert/index.ts';

const CLI = fileURLToPath(new URL('../../dist/harness/cli/main.js', import.meta.url));
const SET = 'workload: { name: set, clients: 4, rate: 40/s, keys: 2 }';
const KV = 'workload: { name: kv, clients: 6, rate: 200/s, keys: 100, ops: { put: 9, get: 1 } }';
const LOSSY = 'nemesis: [{ fault: partition, mode: reset, after: 1s, every: 9s, for: 5s }]';

/** A store of sets and last-writer-wins registers, whose nodes exchange their whole state. */
const GOSSIP = `import { defineSystem } from 'faultline';
import { cells } from './cells.js';

export default defineSystem({
  bugs: { once: 'sends each change once', tie: 'does not break ties' },
  node({ id, peers, send, bugs }) {
    const write = (name: string, value: unknown) => {
      cells.set(name, { value, version: (cells.get(name)?.version ?? 0) + 1, id });
      for (const peer of peers) send(peer, new Map([[name, cells.get(name)]]));
    };
    if (!bugs.includes('once')) setInterval(() => peers.forEach((peer) => send(peer, cells)), 300);
    // EXTRA
    return {
      onMessage(theirs: typeof cells) {
        for (const [name, cell] of theirs) {
          const own = cells.get(name) ?? { version: 0, id: '' };
          const winsTie = cell.version === own.version && cell.id > own.id && !bugs.includes('tie');
          if (cell.version > own.version || winsTie) cells.set(name, cell);
        }
      },
      operations: {
        put: ({ key, value }) => write(key, value),
        get: ({ key }) => cells.get(key)?.value,
        add: ({ key, value }) => write(key + '/' + value, value),
        read: ({ key }) => [...cells].filter(([name]) => name.startsWith(key + '/')).map(([, cell]) => cell.value),
      },
    };
  },
});`;

function project(files: Record<string, string> = {}) {
  const folder = temporaryFolder('async-system');
  const all = { 'system.ts': GOSSIP, 'cells.ts': 'export const cells = new Map<string, any>();', ...files };
  for (const [path, text] of Object.entries(all)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }
  const faultline = async (...args: string[]) => {
    const { exitCode, all: output } = await execaNode(CLI, args, {
      cwd: folder,
      reject: false,
      all: true,
      nodeOptions: [],
    });
    return `exit ${exitCode}\n${output}`;
  };
  const withPlan = (command: string, lines: readonly string[], ...args: string[]) => {
    writeFileSync(
      join(folder, 'plan.yaml'),
      ['system: { name: ./system.ts }', 'host: sim', 'time: 3s', 'seed: 1', ...lines].join('\n'),
    );
    return faultline(command, 'plan.yaml', ...args);
  };
  return { folder, faultline, withPlan };
}

const withExtra = (code: string) => ({ 'system.ts': GOSSIP.replace('// EXTRA', code) });

describe('copies that converge', () => {
  test.each([
    [
      'sets',
      'once',
      [SET, 'checks: [replicas, set-full]'],
      /replicas differ on \d of 2 keys: for key "k\d", n\d.* lacks? \d/,
    ],
    ['sets, by everywhere', 'once', [SET, 'checks: [everywhere]'], /"k\d": \d+ of \d+ elements lost/],
    ['registers', 'tie', [KV, 'checks: [replicas]'], /replicas differ on \d+ of 100 keys/],
  ])(
    '%s pass after a partition that lasts to the end, and fail with the bug %s',
    async (_, bug, lines, message) => {
      const { withPlan } = project();
      expect(await withPlan('run', [...lines, LOSSY])).toMatch(/^exit 0/);
      const output = await withPlan('run', [...lines, LOSSY], '--set', `system.bugs=[${bug}]`);
      expect(output).toMatch(/^exit 1/);
      expect(output).toMatch(message);
    },
  );

  test('a run that could compare nothing is unknown', async () => {
    expect(await project().withPlan('run', [KV, 'checks: [replicas]'], '--set', 'system.nodes=1')).toMatch(
      /^exit 2.*no copies were compared/s,
    );
  });

  test('the same module runs on processes, where a clock fault reaches Date too', async () => {
    const watch =
      'const start = Date.now() - performance.now(); setInterval(() => Math.abs(Date.now() - performance.now() - start) > 60_000 && reached("jumped"), 20);';
    const { withPlan } = project({
      'system.ts': withExtra(watch)['system.ts'].replace('send, bugs', 'send, bugs, reached'),
    });
    const jump = 'nemesis: [{ fault: clock, target: all, offset: 10m, after: 500ms, every: 9s, for: 2s }]';
    expect(
      await withPlan(
        'run',
        [SET, 'checks: [replicas]', jump, 'require: { marks: [jumped] }'],
        '--host',
        'process',
      ),
    ).toMatch(/^exit 0.*n1, n2, n3 agree/s);
  });
});

describe('what a simulation reports', () => {
  test.each(['sim', 'process'])('an unhandled rejection is a finding with its line, on %s', async (host) => {
    const { withPlan } = project(
      withExtra("setTimeout(async function later() { throw new Error('nobody catches this'); }, 2500);"),
    );
    const output = await withPlan('run', [KV, 'checks: [replicas]'], '--host', host, '--time', '5s');
    expect(output).toMatch(/^exit 1.*nobody catches this/s);
    expect(output).toMatch(/came from \S*later\S* .*\(system\.ts:12\)/);
  });

  test.each([0, 2500])('real input is refused with its line, %i ms after the start', async (delay) => {
    const { withPlan } = project(
      withExtra(`setTimeout(async () => (await import('node:fs/promises')).watch('plan.yaml'), ${delay});`),
    );
    const output = await withPlan('run', [KV, 'checks: [replicas]']);
    expect(output).toMatch(/^exit 254.*watch\(\) of node:fs\/promises.*`lockstep` \(system\.ts:12\)/s);
  });

  test('a module with a top-level await starts afresh after each crash, and repeats', async () => {
    const { withPlan, faultline } = project({
      ...withExtra("if (cells.size > 0) throw new Error('a variable has survived');"),
      'cells.ts':
        "import { readFile } from 'node:fs/promises'; await readFile('plan.yaml'); export const cells = new Map();",
    });
    const crashes = 'nemesis: [{ fault: crash, target: all, every: 500ms, for: 50ms }]';
    expect(await withPlan('run', [KV, 'checks: [replicas]', crashes])).toMatch(/^exit 0/);
    expect(await faultline('replay')).toContain('identical, byte for byte');
  });

  test('an operation that throws a TypeError is a finding, whatever `checks` lists', async () => {
    const { withPlan } = project({
      'system.ts': GOSSIP.replace(
        'get: ({ key }) => cells.get(key)?.value',
        'get: ({ key }) => cells.get(key).value',
      ),
    });
    const output = await withPlan('run', [
      'workload: { name: kv, rate: 100/s, keys: 3 }',
      'checks: [replicas]',
    ]);
    expect(output).toMatch(/^exit 1.*ended get with TypeError: Cannot read properties/s);
  });

  test("what Node.js reads or starts for itself is not refused, and a timer at a module's top level does not keep the command alive", async () => {
    const uses = "structuredClone(new Headers({ a: 'b' }).get('a')); try { assert(id === 'none'); } catch {}";
    const top = "import assert from 'node:assert'; setInterval(() => {}, 1000);";
    const { withPlan } = project({ 'system.ts': top + withExtra(uses)['system.ts'] });
    expect(await withPlan('run', [KV, 'checks: [replicas]'])).toMatch(/^exit 0/);
    expect(await withPlan('explore', [KV, 'checks: [replicas]'], '--seeds', '1')).toMatch(/^exit 0/);
  });

  test('a CommonJS system can require a shared package that is an ES module', async () => {
    const { withPlan } = project({
      'node_modules/wrapper/index.js': "module.exports = require('./store.mjs');",
      'node_modules/wrapper/store.mjs': "export * from './map.mjs';",
      'node_modules/wrapper/map.mjs': 'export const createStore = () => new Map();',
      'system.ts': `const { defineSystem } = require('faultline'); const { createStore } = require('wrapper');
        module.exports = defineSystem({ nodes: 1, shared: ['wrapper'], node() {
          const data = createStore();
          return { operations: { get: ({ key }) => data.get(key), put: ({ key, value }) => void data.set(key, value) } };
        } });`,
    });
    expect(await withPlan('run', [KV])).toMatch(/^exit 0/);
  });

  test('a top level can read a file as bytes, and a flag of `readFileSync` changes no real file', async () => {
    const top = `import { readFileSync } from 'node:fs';
      if (readFileSync('data.txt').length !== 4) throw new Error('misread');
      readFileSync('other.txt', { encoding: 'utf8', flag: 'w+' });`;
    const { folder, withPlan } = project({
      'system.ts': top + GOSSIP,
      'data.txt': 'kept',
      'other.txt': 'kept',
    });

    expect(await withPlan('run', [KV, 'checks: [replicas]'])).toMatch(/^exit 0/);
    expect(readFileSync(join(folder, 'other.txt'), 'utf8')).toBe('kept');
  });

  test('a node that never returns its operations is explained', async () => {
    const never =
      "import { defineSystem } from 'faultline'; export default defineSystem(async () => { for (;;) await new Promise((r) => setTimeout(r, 500)); });";
    expect(await project({ 'system.ts': never }).withPlan('run', [KV])).toMatch(
      /^exit 254.*without awaiting them/s,
    );
  });
});

describe('a shared library that keeps state between runs', () => {
  const library = (operations: string) => ({
    'node_modules/state/index.js':
      'exports.state = { born: process.pid + Math.random(), count: 0, values: new Map() };',
    'system.ts': `import { defineSystem } from 'faultline'; import { state } from 'state'; export default defineSystem({ nodes: 1, shared: ['state'], node: () => ({ operations: { ${operations} } }) });`,
  });
  const search = ['--seeds', '6', '--jobs', '1', '--no-shrink'];

  test('is named with the first event that differs', async () => {
    const { withPlan, faultline } = project(library('generate: () => ++state.count + " " + state.born'));
    const plan = ['workload: { name: unique-ids, clients: 2, rate: 20/s }', 'explore: { faults: [] }'];
    expect(await withPlan('explore', plan, ...search)).toMatch(
      /^exit 0.*seed does not repeat.*first event that differs is op \d+: `ok generate/s,
    );

    await withPlan('run', plan);
    expect(await faultline('replay')).toMatch(/^exit 2.*A library may keep state/s);
  });

  test('causes no violation in a later seed, and no pass', async () => {
    const { withPlan } = project(
      library(
        'get: ({ key }) => state.values.get(key), put: ({ key, value }) => state.values.set(key, value)',
      ),
    );
    const output = await withPlan(
      'explore',
      ['workload: { name: kv, clients: 2, rate: 20/s, keys: 2 }', 'explore: { faults: [] }'],
      ...search,
    );
    expect(output).toMatch(/^exit 254.* 0 violations.*does not repeat.*first event that differs/s);
    expect(output).not.toContain('bug in Faultline');
  });
});

describe('from a test', () => {
  const { folder } = project();
  const plan = { system: join(folder, 'system.ts'), workload: { name: 'kv', rate: '20/s' }, time: '2s' };
  const options = { seed: 1, seeds: 8, out: join(folder, 'results') };

  test('explore resolves with the report, or fails with the shrunk run, the seed and a command', async () => {
    expect((await explore({ ...plan, checks: ['replicas'] }, options)).tally).toMatchObject({
      seeds: 8,
      invalid: 0,
    });

    const error: unknown = await explore(plan, options).catch((thrown: unknown) => thrown);
    expect(error).toBeInstanceOf(Failed);
    expect((error as Failed).message).toMatch(
      /^INVALID, not linearizable.*shrunk to \d nodes.*Found with seed \d+\. To run it again: (npx )?faultline replay \S+$/s,
    );
    expect(readFileSync(join(options.out, 'latest/verdict.json'), 'utf8')).toContain('"invalid"');
  });

  test('explore rejects a mistaken plan, and ends with its signal', async () => {
    await expect(explore({ ...plan, workload: 'kw' }, options)).rejects.toThrow(PlanMistake);
    const controller = new AbortController();
    const searching = explore(
      { ...plan, checks: ['replicas'] },
      { ...options, seeds: 1e6, signal: controller.signal },
    );
    await expect.poll(() => readFileSync(join(options.out, 'latest/verdict.json'))).toBeDefined();
    controller.abort(new Error('enough'));
    await expect(searching).rejects.toThrow('enough');
  });

  test("runPlan simulates in the test's process, whose runner does not see a node's rejection", async () => {
    const failing = project(
      withExtra("setTimeout(() => Promise.reject(new Error('only the node ends')), 2500);"),
    );
    const running = runPlan(
      { ...plan, system: join(failing.folder, 'system.ts'), host: 'sim', time: '3s', checks: ['replicas'] },
      { out: options.out },
    );
    await expect(running).rejects.toThrow(/exited unexpectedly.*only the node ends/s);
  });

  test.each([explore, runPlan])('an imported system gets the advice to pass its path', async (run) => {
    const system = defineSystem(() => ({ operations: {} }));
    // @ts-expect-error A plan names its system.
    await expect(run({ system, workload: 'kv' })).rejects.toThrow("new URL('./system.ts', import.meta.url)");
  });
});
