/**
 * Lists of requests on simulated servers that read their clocks.
 *
 * @module-tag deep
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { stringify } from 'yaml';
import { temporaryFolder } from '../../testing/temporary-folder.ts';
import { faultlineIn } from './testing/in-process.ts';

/** `body` is that of an asynchronous function, which gets `isWrite` and the trial's `row`, and returns the reply. */
async function run(body: string, { write = {}, read = {} } = {}) {
  const server = `import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
const rows = {};
let tail, batch;
const queued = (work) => (tail = Promise.resolve(tail).then(work));
const batched = () => (batch ??= new Promise(setImmediate).then(() => void (batch = undefined)));
const handle = async (isWrite, row) => { ${body} };
createServer(async ({ method, url }, response) => {
  const reply = await handle(method === 'POST', (rows[url] ??= { count: 0, ids: {} }));
  response.writeHead(200, { 'content-type': 'application/json' }).end(JSON.stringify(reply));
}).listen(8080);`;
  const requests = [
    { do: 'POST /{fresh}', ...write },
    { do: 'GET /{fresh}', ...read },
  ];
  const system = { command: 'node server.mjs', client: { http: 8080 } };

  const folder = temporaryFolder('list-clocks');
  writeFileSync(join(folder, 'server.mjs'), server);
  writeFileSync(join(folder, 'plan.yaml'), stringify({ system, host: 'sim', workload: { requests } }));
  return { folder, ...(await faultlineIn(folder, 'run', 'plan.yaml', '--seed', '1')) };
}

const WAITS = ['', 'await new Promise(setImmediate);', 'await sleep(5);'];

test.each(
  ['process.hrtime.bigint()', 'performance.now()'].flatMap((clock) =>
    ['', 'await batched();'].map((wait) => [clock, wait]),
  ),
)('racers get different IDs from %s after %j', async (clock, wait) => {
  const { exitCode, stdout } = await run(`${wait} if (isWrite) row.ids[${clock}] = 1;
    return isWrite ? {} : Object.keys(row.ids).length;`);
  expect(exitCode, stdout).toBe(0);
});

test('IDs from Date.now() collide, as they do in Node.js', async () => {
  const { exitCode, stdout } = await run(`await sleep(2); if (isWrite) row.ids[Date.now()] = 1;
    return isWrite ? {} : Object.keys(row.ids).length;`);
  expect(exitCode, stdout).toBe(1);
});

test.each(WAITS)('a handler may return its duration after %j', async (wait) => {
  const { exitCode, stdout } = await run(`const start = performance.now(); ${wait}
    const ms = performance.now() - start;
    return { id: 1, ms, whole: Math.ceil(ms), text: ms.toFixed(3) + 'ms' };`);
  expect(exitCode, stdout).toBe(0);
});

const queuedReply = (clock: string, reply: string, work = 'await sleep(5)'): string =>
  `const start = ${clock};
  await queued(async () => { ${work} });
  const ms = ${clock} - start;
  return ${reply};`;

test.each([
  ['Date.now()', '{ note: `took ${ms}ms` }'],
  ['Date.now()', '{ note: `PT${ms / 1000}S` }'],
  ['performance.now()', '{ meta: { db: +ms.toFixed(3) } }'],
  ['performance.now()', '{ steps: [{ name: "db", cost: Math.round(ms) }] }'],
  [
    'Number(process.hrtime.bigint()) / 1e6',
    '{ note: ms < 8 ? `${Math.round(ms * 1000)}µs` : `${Math.round(ms)} ms` }',
  ],
])('racers that queue may report their wait from %s as %s', async (clock, reply) => {
  const { exitCode, stdout, folder } = await run(queuedReply(clock, reply));

  expect(exitCode, stdout).toBe(0);
  expect(stdout).toContain('follows the clock');
  expect((await faultlineIn(folder, 'check', 'results/latest')).exitCode).toBe(0);
  expect((await faultlineIn(folder, 'replay', 'results/latest')).stdout).toContain('identical');
});

test('racers that queue for seconds may report their wait', async () => {
  const body = queuedReply('Date.now()', '{ note: `took ${(ms / 1000).toFixed(1)} s` }', 'await sleep(400)');
  const { exitCode, stdout } = await run(body);
  expect(exitCode, stdout).toBe(0);
});

test('a service that reads its clock in a loop keeps its lease', async () => {
  const { exitCode, stdout } = await run(`const renew = () => (rows.renewed = Date.now());
    if (!rows.renewed) setInterval(renew, 500), renew();
    ${queuedReply(
      'Date.now()',
      '{ note: `took ${ms}ms` }',
      `for (let n = 0; n < 300; n++) if (Date.now() > rows.renewed + 2000) process.exit(1);
    await sleep(5);`,
    )}`);
  expect(exitCode, stdout).toBe(0);
});

test('a duration that `ok` selects is compared', async () => {
  const read = { ok: { 200: 'json.note' } };
  expect((await run(queuedReply('Date.now()', '{ note: `${ms}ms` }'), { read })).exitCode).toBe(1);
});

test.each([
  [
    'another number in the text of a duration',
    `const seat = row.count + 1;
    ${queuedReply('Date.now()', 'isWrite ? { note: `seat ${seat} in ${ms}ms` } : {}', 'await sleep(5); if (isWrite) row.count++')}`,
  ],
  [
    'state that looks like a duration',
    `if (!isWrite) return {};
    if (!row.count) { await sleep(5); row.count += 2.5; }
    return { penalty: row.count.toFixed(1) + 's' };`,
  ],
  [
    'a read of half a write that looks like a duration',
    `if (!isWrite) return { left: 100 - row.count + 'ms' };
    row.count += 10; await sleep(5); row.count -= 10;
    return {};`,
  ],
  [
    'a time that is left, which is rounded down',
    `if (!isWrite) return {};
    const days = row.count + 30;
    await sleep(5);
    row.count = days;
    const end = Date.now() + days * 864e5;
    return { note: Math.floor((end - Date.now()) / 864e5) + ' days left' };`,
  ],
])('a race that shows only in %s is found', async (_, body) => {
  const { exitCode, stdout } = await run(body);
  expect(exitCode, stdout).toBe(1);
});
