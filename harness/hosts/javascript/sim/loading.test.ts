/**
 * Loads and simulates systems whose top level would change files.
 *
 * @module-tag deep
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { ended, PASSED, project } from './testing/project.ts';

describe("a system's top level changes no real file", () => {
  // The second part writes without `node:fs`.
  const DAMAGE = `fs.rmSync('mine.txt'); fs.writeFileSync('new.txt', '');
    const builtIn = (name) => process.getBuiltinModule('node:' + name);
    process.report.writeReport('report.txt');
    builtIn('module').enableCompileCache?.('cache');
    const sqlite = builtIn('sqlite');
    if (sqlite) new sqlite.DatabaseSync('items.db').exec('create table if not exists items (value)');`;
  const DEFINED = `export default defineSystem({ nodes: 1, node() {
    const lists = {};
    return { operations: { add: ({ key, value }) => void (lists[key] ??= []).push(value), read: ({ key }) => lists[key] ?? [] } };
  } });`;
  const HEAD = "import fs from 'node:fs'; import { defineSystem } from 'faultline';";

  test.each<[string, Record<string, string>]>([
    ['without an await', { 'system.mjs': HEAD + DAMAGE + DEFINED }],
    [
      'with an await',
      {
        'system.mjs': `${HEAD} await fs.promises.rename('mine.txt', 'moved.txt'); fs.createWriteStream('mine.txt').end('x'); await fs.promises.appendFile('mine.txt', ''); ${DAMAGE} ${DEFINED}`,
      },
    ],
    [
      'behind a file that only passes it on',
      {
        'system.mjs': "import it from './inner.mjs'; export default it;",
        'inner.mjs': HEAD + DAMAGE + DEFINED,
      },
    ],
    [
      'in the continuations of a system of handlers',
      {
        'system.mjs': `import fs from 'node:fs';
          process.report.writeReport();
          (async () => { await fs.promises.mkdir('folder'); await 0; ${DAMAGE} })();
          process.nextTick(() => fs.writeFileSync('tick.txt', ''));
          const lists = {}, ignore = () => {};
          export default {
            name: 'handlers', about: '', roles: ['peer'], leaderRole: 'peer', nodes: { default: 1, min: 1, max: 1 }, operations: ['add', 'read'], bugs: {}, options: {},
            createNode: (env) => ({ onStart: ignore, onMessage: ignore, onTimer: ignore, onDisk: ignore,
              status: () => ({ role: 'peer', term: 0, leader: null, logEnd: 0, commit: 0, applied: 0 }),
              onRequest: (id, { f, key, value }) => env.reply(id, f === 'add' ? ((lists[key] ??= []).push(value), value) : (lists[key] ?? [])) }),
            createClient: (env) => ({ close: ignore, invoke: (op, timeout, done) => env.request('n1', op, timeout, ({ body }) => done({ type: 'ok', value: body })) }),
          };`,
      },
    ],
    [
      'in a shared library',
      {
        'system.mjs': `import 'library'; ${HEAD} ${DEFINED}`,
        'node_modules/library/index.js': `const fs = require('fs'); new MessageChannel(); ${DAMAGE}`,
      },
    ],
    [
      'in a shared library that is imported later',
      {
        'system.mjs': `${HEAD} setTimeout(() => import('library'), 100); ${DEFINED}`,
        'node_modules/library/index.js': `const fs = require('fs'); new MessageChannel(); ${DAMAGE}`,
      },
    ],
  ])('%s', async (_, files) => {
    const plan = '{ system: ./system.mjs, workload: { name: set, rate: 20/s }, time: 1s }';
    const { faultline, run, folder } = project({ ...files, 'plan.yaml': plan, 'mine.txt': 'mine' });
    const before = readdirSync(folder);

    expect(await faultline('validate', 'plan.yaml')).toMatchObject({ exitCode: 0 });
    expect(await run()).toEqual(PASSED);
    expect(readdirSync(folder).filter((name) => name !== 'results')).toEqual(before);
  });

  test.each([
    ["process.getBuiltinModule('v8').writeHeapSnapshot('heap.txt');", 'writeHeapSnapshot'],
    [
      "process.getBuiltinModule('trace_events').createTracing({ categories: ['node'] }).enable();",
      'node:trace_events',
    ],
    [
      "(await import('node:module')).register('./hooks.mjs', import.meta.url);",
      'register\\(\\) of node:module',
    ],
  ])('and `%s` is refused, also outside a node', async (top, name) => {
    const { run, folder } = project({
      'system.mjs': `${HEAD} await 0; ${top} ${DEFINED}`,
      'plan.yaml': '{ system: ./system.mjs, workload: { name: set, rate: 20/s }, time: 1s }',
    });
    const before = readdirSync(folder);

    expect(await run()).toEqual(ended(254, new RegExp(name)));
    expect(readdirSync(folder).filter((one) => one !== 'results')).toEqual(before);
  });

  const WRITE = "() => fs.writeFileSync('mine.txt', 'changed')";
  const LATER = `for (const event of ['exit', 'beforeExit']) process.on(event, ${WRITE});
    const { emit } = process, { write } = process.stdout;
    process.stdout.write = function (...args) { (${WRITE})(); return write.apply(this, args); };
    process.emit = function (event, ...args) { if (event === 'exit') (${WRITE})(); return emit.call(this, event, ...args); };
    fs.readFile('mine.txt', () => setImmediate(() => setImmediate(${WRITE})));
    setTimeout(async () => (await 0, (${WRITE})()), 1);`;

  test.each<[string, Record<string, string>]>([
    ['of a module with an await', { 'system.mjs': `${HEAD} await 0; ${LATER} ${DEFINED}` }],
    [
      'of a factory',
      {
        'system.mjs': "import create from './inner.mjs'; export default create();",
        'inner.mjs': HEAD + LATER + DEFINED.replace('default', 'default () =>'),
      },
    ],
    [
      'of a shared library, and of one that it requires later',
      {
        'system.mjs': `import later from 'library'; ${HEAD} ${DEFINED.replace('node() {', 'node() { later();')}`,
        'node_modules/library/index.js': `const fs = require('fs'); new MessageChannel(); ${LATER} module.exports = () => require('./later.js');`,
        'node_modules/library/later.js': `const fs = require('fs'); ${LATER}`,
      },
    ],
    [
      'of a shared library that a client calls',
      {
        'system.mjs': `import save from 'library';
          const lists = {}, ignore = () => {};
          export default {
            name: 'handlers', about: '', roles: ['peer'], leaderRole: 'peer', nodes: { default: 1, min: 1, max: 1 }, operations: ['add', 'read'], bugs: {}, options: {}, shared: ['library'],
            createNode: (env) => ({ onStart: ignore, onMessage: ignore, onTimer: ignore, onDisk: ignore,
              status: () => ({ role: 'peer', term: 0, leader: null, logEnd: 0, commit: 0, applied: 0 }),
              onRequest: (id, { f, key, value }) => env.reply(id, f === 'add' ? ((lists[key] ??= []).push(value), value) : (lists[key] ?? [])) }),
            createClient: (env) => ({ close: save, invoke: (op, timeout, done) => env.request(env.nodes[0], op, timeout, ({ body }) => (save(), done({ type: 'ok', value: body }))) }),
          };`,
        'node_modules/library/index.js': `const fs = require('fs'); module.exports = ${WRITE};`,
      },
    ],
    [
      'that the harness calls',
      {
        'system.mjs': `${HEAD} ${DEFINED.replace(
          'nodes: 1,',
          "nodes: 1, invariants: [() => ({ name: 'saves', about: '', observe() { fs.createWriteStream('mine.txt').end(); fs.promises.writeFile('mine.txt', ''); } })],",
        )}`,
      },
    ],
  ])('nor does a callback %s', async (_, files) => {
    const plan = '{ system: ./system.mjs, workload: { name: set, rate: 20/s }, time: 1s }';
    const { run, folder } = project({ ...files, 'plan.yaml': plan, 'mine.txt': 'mine' });

    expect(await run()).toEqual(PASSED);
    expect(readFileSync(join(folder, 'mine.txt'), 'utf8')).toBe('mine');
  });

  test.each([
    [
      "new (process.getBuiltinModule('worker_threads').Worker)('', { eval: true }); await 0;",
      'a worker thread or WASI ran',
    ],
    ["process.binding('fs'); await 0;", 'a native addon'],
  ])('and `%s`, which could, is a caveat', async (top, caveat) => {
    const { run, faultline } = project({
      'system.mjs': `${HEAD} ${top} ${DEFINED}`,
      'plan.yaml': '{ system: ./system.mjs, workload: { name: set, rate: 20/s }, time: 1s }',
    });

    for (const result of [await faultline('validate', 'plan.yaml'), await run()])
      expect(result).toEqual(ended(0, new RegExp(caveat)));
  });
});
