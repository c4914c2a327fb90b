/**
 * Runs the real packages in Node.js and on a simulated node, and compares what they do.
 *
 * @module-tag deep
 */
import { cpSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import {
  ATOMIC,
  BETTER_SQLITE3,
  ended,
  outputsOf,
  PASSED,
  project,
  QUIET,
  storeWith,
} from '../testing/project.ts';

const installed = (name: string): string =>
  fileURLToPath(new URL(`../../../../../node_modules/${name}`, import.meta.url));
const REQUIRE = "const require = (await import('node:module')).createRequire(import.meta.url);";

/** Returns a project whose copy of the package claims to be of a later major version. */
function withLaterVersion(name: string, top: string, ...dependencies: string[]) {
  const created = project({ 'server.mjs': storeWith(ATOMIC, REQUIRE + top) });
  for (const one of [name, ...dependencies])
    cpSync(installed(one), join(created.folder, 'node_modules', one), { recursive: true });
  const manifest = join(created.folder, 'node_modules', name, 'package.json');
  writeFileSync(
    manifest,
    JSON.stringify({ ...JSON.parse(readFileSync(manifest, 'utf8')), version: '99.0.0' }),
  );
  return created;
}

/** Returns a project whose system runs `work` in its node and in an invariant. */
function systemWith(top: string, work: string, members = '', files = {}) {
  return project({
    'system.mjs': `import { defineSystem } from 'faultline'; ${top}
      const work = () => { ${work} };
      export default defineSystem({ nodes: 1, ${members} invariants: [() => ({ name: 'works', about: '', observe: work })], node() {
        const lists = {};
        work();
        return { operations: { add: ({ key, value }) => void (lists[key] ??= []).push(value), read: ({ key }) => lists[key] ?? [] } };
      } });`,
    'plan.yaml': '{ system: ./system.mjs, workload: { name: set, rate: 20/s }, time: 1s }',
    'mine.txt': 'mine',
    ...files,
  });
}

test('a shared package that an invariant calls changes no real file', async () => {
  const { run, folder } = systemWith("import save from 'saver';", 'save()', "shared: ['saver'],", {
    'node_modules/saver/index.js': `const fs = require('fs');
      module.exports = () => { fs.writeFileSync('mine.txt', ''); fs.promises.stat('.').then(() => fs.writeFileSync('mine.txt', '')); };`,
  });

  expect(await run()).toEqual(PASSED);
  expect(readFileSync(join(folder, 'mine.txt'), 'utf8')).toBe('mine');
});

test('sharp keeps its settings, and is refused an image', async () => {
  // Any addon can stand for sharp's, because no native function may be called.
  const run = (top: string) => {
    const created = project({
      'server.mjs': storeWith(ATOMIC, `${REQUIRE} const sharp = require('@img/sharp-test'); ${top}`),
      'node_modules/@img/sharp-test/index.js': `module.exports = require(${JSON.stringify(installed('node-gyp-build'))})(__dirname);`,
    });
    cpSync(installed('bcrypt/prebuilds'), join(created.folder, 'node_modules/@img/sharp-test/prebuilds'), {
      recursive: true,
    });
    return created.run();
  };

  expect(
    await run(
      'sharp.cache(7); sharp.concurrency(3); if (sharp.cache().memory.max + sharp.concurrency() !== 10) throw 1;',
    ),
  ).toEqual(QUIET);
  expect(await run('sharp.encrypt_sync();')).toEqual(
    ended(254, /sharp to read or convert an image.*lockstep/),
  );
});

describe('bcrypt', () => {
  test('hashes, compares and fails as in Node.js', async () => {
    const { simulated, real } = await outputsOf(`const bcrypt = require('bcrypt');
      const hash = await bcrypt.hash('secret', 4);
      console.log(await bcrypt.compare('secret', hash), await bcrypt.compare('other', hash), bcrypt.getRounds(hash));
      console.log(await bcrypt.hash('secret', '$2b$04$abcdefghijklmnopqrstuu'), bcrypt.compareSync('secret', hash));
      console.log(await bcrypt.hash('secret', 'no salt').catch(String));`);

    expect(simulated).toEqual(real);
  });

  test('of an unknown version, like any addon, is refused when it is called', async () => {
    const run = (top: string) => withLaterVersion('bcrypt', top, 'node-gyp-build').run();

    expect(await run("require('bcrypt');")).toEqual(QUIET);
    expect(await run("require('bcrypt').genSaltSync();")).toEqual(
      ended(254, /addon bcrypt 99\.0\.0.*lockstep/),
    );
  });
});

describe('pino', () => {
  test('writes to its transports as in Node.js', async () => {
    const { simulated, real } = await outputsOf(`const pino = require('pino');
      const targets = [
        { target: 'pino/file', level: 'info', options: { destination: 'all.log' } },
        { target: 'pino/file', level: 'error', options: { destination: 'logs/errors.log', mkdir: true } },
      ];
      const transport = pino.transport({ targets });
      const log = pino({ base: null, timestamp: false }, transport);
      const { once } = require('node:events');
      log.info('early');
      await once(transport, 'ready');
      log.error('late');
      transport.ref();
      transport.end();
      await once(transport, 'close');
      for (const file of ['all.log', 'logs/errors.log']) console.log(require('node:fs').readFileSync(file, 'utf8').trim());`);

    expect(simulated).toEqual(real);
    expect(real).toHaveLength(3);
  });

  test('tells a transport its levels', async () => {
    const { run, log } = project({
      'transport.cjs': `const build = require(${JSON.stringify(installed('pino-abstract-transport'))});
        module.exports = () => build(async (lines) => {
          for await (const { level } of lines) console.log('got', lines.levels.labels[level]);
        }, { expectPinoConfig: true });`,
      'server.mjs': storeWith(
        ATOMIC,
        `${REQUIRE} require('pino')({ transport: { target: './transport.cjs' } }).warn('up');`,
      ),
    });

    expect(await run()).toEqual(QUIET);
    expect(log()).toContain('got warn');
  });

  const FILES = `[{ target: 'pino/file', level: 'error', options: { destination: 'logs/errors', mkdir: true } }, { target: 'pino/file' }]`;
  describe.each([
    ['at once', ''],
    ['when its transport is ready', "await new Promise((resolve) => transport.on('ready', resolve));"],
  ])('in a process that exits %s', (_, wait) => {
    test.each([
      ['its output', "{ target: 'pino/file' }", []],
      ['a transport that iterates', "{ target: './transport.cjs' }", []],
      ['a file', `{ targets: ${FILES} }`, ['third']],
    ])('writes the last lines to %s', async (_, options, inFile) => {
      const { run, log } = project({
        'transport.cjs': `module.exports = () => require(${JSON.stringify(installed('pino-abstract-transport'))})(async (lines) => {
          for await (const { msg } of lines) console.log(msg);
        });`,
        'server.mjs': `import fs from 'node:fs'; import pino from 'pino';
          const transport = pino.transport(${options}), log = pino(transport);
          ${wait} process.on('exit', () => fs.existsSync('logs') && console.log(fs.readFileSync('logs/errors', 'utf8')));
          log.info('first'); log.info('second'); log.fatal('third'); process.exit(1);`,
      });

      await run();
      expect(log().match(/first|second|third/g)).toEqual(['first', 'second', 'third', ...inFile]);
    });
  });

  test.each(['', "shared: ['pino'],"])('writes no real file from an invariant, with %j', async (shared) => {
    const log = "pino({ transport: { target: 'pino/file', options: { destination: 'mine.txt' } } })";
    const top = `import pino from 'pino'; const atTop = ${log}; let late;`;
    const { run, folder } = systemWith(top, "atTop.info('a'); (late ??= " + log + ").info('b')", shared);

    expect(await run()).toEqual(PASSED);
    expect(readFileSync(join(folder, 'mine.txt'), 'utf8')).toBe('mine');
  });

  test('is refused with an unknown version of thread-stream', async () => {
    const { run } = withLaterVersion('thread-stream', "new (require('thread-stream'))({});");

    expect(await run()).toEqual(ended(254, /thread-stream 99\.0\.0.*lockstep/));
  });
});

const sqlScript = (Database: string): string => `const db = new (${Database})(':memory:');
  const show = (sql) => { try { console.log(sql, JSON.stringify(db.prepare(sql).all())); } catch (error) { console.log(sql, error.message); } };
  for (const time of ['2030-06-01 03:00', '2030-03-10 02:30', '2030-11-03 01:30', '2030-11-03 05:30Z', '1950-07-01', '2100-07-01 10:00+02:00', 'never'])
    for (const modifiers of ["'localtime'", "'utc'", "'+1 day', 'LOCALTIME', 'start of day', 'utc'", "'localtime', 'localtime'"])
      show(\`select datetime('\${time}', \${modifiers})\`);
  show("select datetime(1900000000, 'unixepoch', 'localtime'), date(null), strftime('%H', 'now', 'localtime') != strftime('%H')");
  show("select substr(timediff('now', datetime('now', '-3 days')), 1, 14), timediff('2030-01-02', '2030-01-01')");

  db.exec("select ';'; attach /* ; */ database ':memory:' as one; attach '' as two; create table one.items (a)");
  db.prepare('attach ? as three').run(':memory:');
  show('select name from pragma_database_list');

  db.function('own', () => 1);
  db.exec('create table rows (at default current_timestamp); create view uses as select own()');
  for (const value of ['off', 'on']) {
    db.exec('PRAGMA trusted_schema = ' + value);
    for (const sql of ['pragma trusted_schema', 'insert into rows default values returning length(at)', 'select * from uses', 'select own()']) show(sql);
  }`;

describe('node:sqlite', () => {
  test('runs SQL as SQLite does', async () => {
    const script = sqlScript("require('node:sqlite').DatabaseSync");
    const { simulated, real } = await outputsOf(script, { TZ: 'America/New_York' });

    expect(simulated).toEqual(real);
  });

  test("leaves no temporary file of an invariant's database after a search", async () => {
    const top = "import { DatabaseSync } from 'node:sqlite'; const db = new DatabaseSync('audit.db');";
    const { faultline, folder, env } = systemWith(top, "db.exec('select 1')", '', { 'tmp/keep': '' });
    env['TMPDIR'] = join(folder, 'tmp');

    expect(
      await faultline(
        'explore',
        'plan.yaml',
        '--seed=1',
        '--seeds=40',
        '--jobs=2',
        '--set=explore.faults=[pause]',
      ),
    ).toEqual(PASSED);
    expect(readdirSync(env['TMPDIR']).filter((name) => name.includes('sqlite'))).toEqual([]);
  });

  test.each([`exec("attach 'other.db' as other")`, "createTagStore().run`attach ${'other.db'} as other`"])(
    'refuses %s in an invariant',
    async (call) => {
      const top = "import { DatabaseSync } from 'node:sqlite'; const db = new DatabaseSync(':memory:');";
      const { run, folder } = systemWith(top, `if (process.pid === 1) db.${call};`);

      expect(await run()).toEqual(ended(254, /ATTACH of node:sqlite/));
      expect(readdirSync(folder)).not.toContain('other.db');
    },
  );
});

// `.ci/run sqlite-adapter` installs the package and runs these tests.
describe.runIf(BETTER_SQLITE3)('better-sqlite3', () => {
  test("answers as in Node.js, on the node's files and clock", async () => {
    const { simulated, real, leftFiles } = await outputsOf(`const Database = require('better-sqlite3');
      const failure = (run) => { try { run(); } catch (error) { return [error instanceof Database.SqliteError, error.code, error.message]; } };
      console.log(failure(() => new Database('app.db', { fileMustExist: true })));
      const db = new Database('app.db');
      db.pragma('journal_mode = wal');
      db.exec('create table items (id integer primary key, at default current_timestamp)');
      const insert = db.prepare('insert into items (id) values (?)');
      console.log(insert.run(1), failure(db.transaction(() => [2, 1].map((id) => insert.run(id)))));
      console.log(db.name, [...db.prepare('select id from items').iterate()], require('node:fs').existsSync('app.db'));
      const { at, now, day } = db.prepare("select at, unixepoch() as now, date('2020-01-31', '+1 day') as day from items").get();
      console.log(day, [Date.parse(at + 'Z'), now * 1000].map((ms) => Math.abs(Date.now() - ms) < 60000));`);

    expect(simulated).toEqual(real);
    expect(leftFiles).toEqual([]);
  });

  test('keeps its rows beyond a crash, also with an open iterator', async () => {
    const { run } = project({
      'server.mjs': `import Database from 'better-sqlite3';
        import { serve } from './serve.cjs';
        const db = new Database('app.db', { timeout: 0 }).exec('create table if not exists items (key, value)').unsafeMode();
        db.prepare("select 1 from sqlite_schema union all select 2").iterate().next();
        serve({
          add: (...row) => void db.prepare('insert into items values (?, ?)').run(row),
          read: (key) => db.prepare('select value from items where key = ?').pluck().all(key),
        });`,
    });

    expect(await run('nemesis=[{ fault: crash, every: 400ms, for: 50ms }]')).toEqual(PASSED);
  });

  const INSERT = "db.exec('create table if not exists samples (at); insert into samples values (1)')";
  const WRAPPER = {
    'node_modules/wrapper/index.js': "module.exports = (path) => require('better-sqlite3')(path);",
  };
  test.each([
    ['an invariant', "import open from 'better-sqlite3';", ''],
    ['a shared package', "import open from 'better-sqlite3';", "shared: ['better-sqlite3'],"],
    ['a shared package that loads it late', "import open from 'wrapper';", "shared: ['wrapper'],"],
  ])('changes no real file from %s', async (_, top, shared) => {
    const work = `for (const db of [atTop, open('late.db'), open('file::memory:')]) ${INSERT};`;
    const { run, folder } = systemWith(`${top} const atTop = open('top.db');`, work, shared, WRAPPER);
    const before = readdirSync(folder);

    expect(await run()).toEqual(ended(0, /^(?![^]*(real files|threw))[^]*^VALID/m));
    expect(readdirSync(folder).filter((name) => name !== 'results')).toEqual(before);
  });

  test('runs SQL as SQLite does', async () => {
    const { simulated, real } = await outputsOf(sqlScript("require('better-sqlite3')"), {
      TZ: 'America/New_York',
    });

    expect(simulated).toEqual(real);
  });

  test.each([
    `prepare('attach ? as other').run('other.db')`,
    `exec("attach 'other.db' as other")`,
    "backup('copy.db')",
  ])('refuses %s', async (call) => {
    const top = `${REQUIRE} await new (require('better-sqlite3'))().${call};`;

    expect(await project({ 'server.mjs': storeWith(ATOMIC, top) }).run()).toEqual(
      ended(254, /of better-sqlite3/),
    );
  });
});
