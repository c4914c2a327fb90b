/**
 * The script of a race shows the difference of its table. A simulation finds the race, and the script then asks the same server.
 *
 * @module-tag deep
 */
import { once } from 'node:events';
import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, onTestFinished, test } from 'vitest';
import { temporaryFolder } from '../../../../testing/temporary-folder.ts';
import { faultlineIn } from '../../../cli/testing/in-process.ts';

/** `routes` is a function from the method, the fresh name and the cookie to a body. */
const serverOf = (routes: string): string => `import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
const counts = {};
const route = ${routes};
const server = createServer(async ({ method, url, headers }, response) =>
  response.end(await route(method, url.slice(1), headers.cookie)),
).listen(process.argv[2] ?? 8080, '127.0.0.1', () => console.log(server.address().port));`;

const losingUpdates = (body: string): string => `async (method, name) => {
  const count = counts[name] ?? 0;
  if (method === 'GET') return ${body};
  await sleep(50);
  counts[name] = count + 1;
}`;

async function outputOfScript(routes: string, requests: readonly object[]): Promise<readonly string[]> {
  const folder = temporaryFolder('curl-script');
  const system = { command: 'node server.mjs', client: { http: 8080 } };
  writeFileSync(join(folder, 'server.mjs'), serverOf(routes));
  writeFileSync(
    join(folder, 'plan.yaml'),
    JSON.stringify({ system, host: 'sim', settle: '1s', workload: { requests } }),
  );
  const run = await faultlineIn(folder, 'run', 'plan.yaml', '--seed', '1');
  expect(run.exitCode, run.stdout + run.stderr).toBe(1);

  const server = execa(process.execPath, ['server.mjs', '0'], { cwd: folder, reject: false });
  onTestFinished(() => void server.kill());
  const port = Number.parseInt(String(await once(server.stdout, 'data')).replaceAll(/\D\[\d+m/g, ''));
  const latest = join(folder, 'results/latest');
  const script = readdirSync(latest).find((name) => name.endsWith('.sh'))!;
  const { stdout, stderr } = await execa('sh', [join(latest, script), `http://127.0.0.1:${port}`]);
  expect(stderr).toBe('');
  return stdout.split('\n');
}

const write = { do: 'POST /{fresh}' };
const read = { do: 'GET /{fresh}' };

test.each([
  ['a short text', '`count ${count}`', '"count 2"', '"count 1"'],
  ['one word', "['none', 'once', 'twice'][count]", '"twice"', '"once"'],
  [
    'a page',
    '`<h1>Bill (${name})</h1><table>${\'<tr class="row"><td>paid [in full]</td></tr>\'.repeat(count)}</table>`',
    '2 × "paid [in full]"',
    '"paid [in full]"',
  ],
  [
    'an element of XML',
    '`<?xml version="1.0"?><bill><limit><paid>9</paid></limit><paid>${count}</paid></bill>`',
    'xml.bill.paid 2',
    'xml.bill.paid 1',
  ],
  [
    'an attribute of XML',
    '`<?xml version="1.0"?>\\n<bill unpaid="7" paid="${count}"/>`',
    'xml.bill.@paid 2',
    'xml.bill.@paid 1',
  ],
])('the script prints what differs in %s', async (_, body, inTurn, together) => {
  const [first, ...others] = await outputOfScript(losingUpdates(body), [{ race: [write, write] }, read]);
  expect(first).toBe(`in turn   A 200 B 200 GET 200 ${inTurn}`);
  expect(others).toContain(`together  A 200 B 200 GET 200 ${together}`);
});

test('the script of a leak keeps two users apart, and says whose data each has got', async () => {
  const routes = `async (method, name, cookie) => {
    if (method === 'POST') return JSON.stringify({ id: 'user=' + name });
    counts.user = cookie.slice(5);
    await sleep(50);
    return '<p>Signed in as ' + counts.user + '</p>';
  }`;
  const [first, ...others] = await outputOfScript(routes, [
    { ...write, take: { id: 'json.id' } },
    { do: 'GET /me', headers: { cookie: '{id}' } },
  ]);
  expect(first).toBe("in turn   A 200 text has 1 × A's name B 200 text has 1 × B's name");
  expect(others.join('\n')).toMatch(
    /^together +A 200 text has 1 × (.)'s name B 200 text has 1 × \1's name$/m,
  );
});

test('the script of a race with two outcomes prints the paths of both', async () => {
  const routes = `async (method, name) => {
    const early = counts[name] ?? { PUT: 0, POST: 0 };
    if (method === 'GET') return JSON.stringify(early);
    await sleep(50);
    counts[name] = { ...early, [method]: 1 };
  }`;
  const [first] = await outputOfScript(routes, [{ race: [write, { do: 'PUT /{fresh}' }] }, read]);
  expect(first).toContain('json.POST 1');
  expect(first).toContain('json.PUT 1');
});
