/**
 * Runs the real packages in Node.js and on a simulated node, and compares what they do.
 *
 * @module-tag deep
 */
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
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

  test('is refused with an unknown version of thread-stream', async () => {
    const { run } = withLaterVersion('thread-stream', "new (require('thread-stream'))({});");

    expect(await run()).toEqual(ended(254, /thread-stream 99\.0\.0.*lockstep/));
  });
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

  test.each([`exec("attach 'other.db' as other")`, "backup('copy.db')"])('refuses %s', async (call) => {
    const top = `${REQUIRE} await new (require('better-sqlite3'))().${call};`;

    expect(await project({ 'server.mjs': storeWith(ATOMIC, top) }).run()).toEqual(
      ended(254, /of better-sqlite3/),
    );
  });
});
