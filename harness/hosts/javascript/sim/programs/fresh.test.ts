/**
 * Each start of a node sees a fresh Node.js.
 *
 * @module-tag deep
 */
import { describe, expect, test } from 'vitest';
import { ATOMIC, ended, outputsOf, project, QUIET, storeWith } from '../testing/project.ts';

const IMPORTS = `import assert from 'node:assert';
import crypto from 'node:crypto';
import diagnostics from 'node:diagnostics_channel';
import http from 'node:http';
import { getEnvironmentData, setEnvironmentData } from 'node:worker_threads';
const settings = {}; settings.port = 8080;
const mark = (owner, key) => { const was = owner[key]; owner[key] = Object.assign(function (...args) { return was.apply(this, args); }, { pid: process.pid }); };`;

/** Two nodes, of which only the first serves, and which both crash. */
const TWO_NODES = [
  'system.nodes=2',
  'system.client.to=n1',
  'nemesis=[{ fault: crash, every: 400ms, for: 50ms }]',
];

/** `owner` is an expression for the process that the patch belongs to. The node checks it before and after it has patched. */
const checking = (patch: string, owner: string, delay?: number): string =>
  storeWith(
    ATOMIC,
    `${IMPORTS}
    let expected;
    const check = () => assert.equal(${owner}, expected);
    const patch = () => { check(); ${patch}; expected = process.pid; };
    ${delay === undefined ? 'patch()' : `setTimeout(patch, ${delay} + 50 * Math.random())`};
    setInterval(check, 5);`,
  );

describe('a patch ends with its process, and reaches no other node', () => {
  test.each([
    ['a module', "mark(crypto, 'randomBytes')", 'crypto.randomBytes.pid'],
    ["a module's class", "mark(http.Server.prototype, 'emit')", 'http.Server.prototype.emit.pid'],
    ['a global', "mark(Date, 'now'); mark(Array.prototype, 'at')", 'Date.now.pid ?? [].at.pid'],
    ['the output', "mark(process.stdout, 'write')", 'process.stdout.write.pid'],
    [
      'a setting',
      'http.Server.defaultMaxListeners = process.pid',
      'http.Server.defaultMaxListeners === 10 ? undefined : http.Server.defaultMaxListeners',
    ],
    ['a deletion', 'delete Math.hypot', "'hypot' in Math ? undefined : process.pid"],
  ])('%s, at the start', async (_, patch, owner) => {
    expect(await project({ 'server.mjs': checking(patch, owner) }).run(...TWO_NODES)).toEqual(QUIET);
  });

  test.each([
    ['an assignment', 'Math.owner = process.pid', 'Math.owner'],
    [
      'a fixed property',
      "Object.defineProperty(String.prototype, 'owner', { value: process.pid })",
      "''.owner",
    ],
    ['environment data', "setEnvironmentData('owner', process.pid)", "getEnvironmentData('owner')"],
    [
      'a subscription',
      "diagnostics.subscribe('ask', (answer) => (answer.pid = pid))",
      "((answer) => (diagnostics.channel('ask').publish(answer), answer.pid))({})",
    ],
  ])('%s, later', async (_, patch, owner) => {
    const server = `const { pid } = process; ${checking(patch, owner, 20)}`;

    expect(await project({ 'server.mjs': server }).run(...TWO_NODES)).toEqual(QUIET);
  });

  test('or the run says so', async () => {
    const server = storeWith(ATOMIC, `${IMPORTS} setTimeout(mark, 50, crypto, 'randomInt');`);
    const { run } = project({ 'server.mjs': server });

    expect(await run(...TWO_NODES)).toEqual(ended(0, /changed crypto\.randomInt in a way/));
    expect(await run(TWO_NODES[2]!)).toEqual(QUIET);
  });

  test('so the seeds of a search repeat', async () => {
    const top = `${IMPORTS} mark(crypto, 'randomBytes'); setInterval(() => crypto.randomBytes(8), 5);`;

    expect(await project({ 'server.mjs': storeWith(ATOMIC, top) }).explore('--seeds=2')).toEqual(QUIET);
  });
});

test('a named import keeps its function until the exports are synchronized', async () => {
  const top = `${IMPORTS} import { randomInt } from 'node:crypto'; import { syncBuiltinESMExports } from 'node:module';
    mark(crypto, 'randomInt');
    assert.equal(randomInt.pid, undefined);
    syncBuiltinESMExports();
    assert.equal(randomInt.pid, process.pid);`;

  expect(await project({ 'server.mjs': storeWith(ATOMIC, top) }).run(...TWO_NODES)).toEqual(QUIET);
});

test('arguments and folders follow the node', async () => {
  const script = `const os = require('node:os');
    const options = { port: { type: 'string' } };
    console.log(require('node:util').parseArgs({ options }).values.port, os.homedir(), os.tmpdir());
    process.env.TMPDIR = '/later/';
    console.log(os.tmpdir());`;
  const { simulated, real } = await outputsOf(script, { HOME: '/own/home', TMPDIR: '/own/tmp' }, [
    '--port',
    '81',
  ]);

  expect(simulated).toEqual(real);
});

test.each(['America/New_York', 'Australia/Lord_Howe'])('local times follow TZ=%s', async (TZ) => {
  const script = `
    const show = (date) => console.log(+date, String(date), date.getDay(), date.getHours(), date.getTimezoneOffset(), date.toLocaleString('en-US'));
    for (const [month, day] of [[0, 1], [2, 10], [3, 7], [9, 6], [10, 3]])
      for (const hour of [1, 2, 3]) show(new Date(2030, month, day, hour, 45));
    for (const text of ['2030-05-06', '2030-05-06T07:08', '2030-05-06 07:08+02:00', 'May 6, 2030', '6 May 2030 1:00 PM EST', 'never'])
      show(new Date(text)), console.log(Date.parse(text));
    const date = new Date(1e12);
    show((date.setHours(0, 0), date.setMonth(date.getMonth() + 5), date));
    console.log(Intl.DateTimeFormat().resolvedOptions().timeZone, require('node:vm').runInNewContext('new Date(0).getHours()'));
    process.env.TZ = 'Asia/Kolkata';
    show(date);`;
  const { simulated, real } = await outputsOf(script, { TZ });

  expect(simulated).toEqual(real);
});

test.runIf('Temporal' in globalThis)(
  "`Temporal.Now` has the node's clock and zone, also in a context",
  async () => {
    const script = `const { Now } = Temporal;
    const inContext = require('node:vm').runInNewContext('Temporal.Now.instant().epochMilliseconds');
    console.log([Now.instant().epochMilliseconds, inContext].every((ms) => ms === Date.now()), Now.timeZoneId());
    console.log([Now.zonedDateTimeISO(), Now.plainDateTimeISO('UTC'), Now.plainDateISO(), Now.plainTimeISO()].join(' '));
    console.log(Now.instant().toLocaleString('sv'));`;
    const { simulated } = await outputsOf(script, { TZ: 'America/New_York' });

    expect(simulated).toEqual([
      'true America/New_York',
      '2029-12-31T19:00:00-05:00[America/New_York] 2030-01-01T00:00:00 2029-12-31 19:00:00',
      '2029-12-31 19:00:00',
    ]);
  },
);

test("a context has the node's clock and random numbers, and its object stays as it was", async () => {
  const script = `const vm = require('node:vm');
    const object = { Math };
    vm.createContext(object);
    for (const now of [vm.runInContext('Date.now()', object), new vm.Script('+new Date()').runInNewContext()])
      console.log(Math.abs(Date.now() - now) < 60000);
    console.log(Object.getOwnPropertyNames(object), object.Math === Math, vm.runInContext('new Date() instanceof Date', object));
    console.log(vm.runInNewContext('Math.random()'));`;
  const one = await outputsOf(script);
  const other = await outputsOf(script);

  expect(one.simulated.slice(0, -1)).toEqual(one.real.slice(0, -1));
  expect(one.simulated).toEqual(other.simulated);
});

test.each([
  ["process.env.TZ = 'no zone'; new Date().getHours();", ended(254, /TZ=no zone/)],
  ["(await import('node:domain')).create();", ended(254, /create\(\) of node:domain/)],
  ["process.binding('constants');", QUIET],
  ["process.binding('fs');", ended(254, /process.binding\('fs'\)/)],
  ["(await import('node:v8')).getHeapSnapshot().resume();", ended(254, /getHeapSnapshot\(\) of node:v8/)],
  ["const v8 = await import('node:v8'); v8.setHeapSnapshotNearHeapLimit(1); v8.takeCoverage();", QUIET],
  ["(await import('node:v8')).setFlagsFromString('--prof');", ended(254, /the V8 flag --prof/)],
  [
    "new (await import('node:inspector/promises')).Session().connect();",
    ended(254, /a Session of node:inspector/),
  ],
  [
    "(await import('node:vm')).runInNewContext('Date.now()', new Proxy({}, {}));",
    ended(254, /a Proxy as a context/),
  ],
  ["(await import('node:module')).register('ts-node/esm', import.meta.url);", QUIET],
  [
    "(await import('node:perf_hooks')).createSlidingWindowHistogram({ chunks: 2, recordsPerChunk: 9 });",
    QUIET,
  ],
  [
    "(await import('node:perf_hooks')).createSlidingWindowHistogram({ chunks: 2, chunkDuration: 9 });",
    ended(254, /chunkDuration/),
  ],
  [
    "(await import('node:module')).register('./hooks.mjs');",
    ended(254, /register\(\) of node:module.*use registerHooks/),
  ],
  ["(await import('node:repl')).start();", ended(254, /start\(\) of node:repl/)],
  ['process._debugEnd();', ended(254, /of node:process/)],
  ["new (await import('node:tls')).TLSSocket(new (await import('node:stream')).PassThrough());", QUIET],
  ["new (await import('node:tls')).TLSSocket((await import('node:net')).connect(8080));", ended(254, /TLS/)],
])('what the run says after `%s`', async (top, expected) => {
  expect(await project({ 'server.mjs': storeWith(ATOMIC, top) }).run()).toEqual(expected);
});
