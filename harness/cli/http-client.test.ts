/**
 * What the client of a list and the script of a race send to a real server, and what the results keep of it.
 *
 * @module-tag deep
 */
import { once } from 'node:events';
import { cpSync, readdirSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { gzipSync } from 'node:zlib';
import { execa } from 'execa';
import { expect, onTestFinished, test } from 'vitest';
import { temporaryFolder } from '../../testing/temporary-folder.ts';
import { canRun } from '../diagnose/debug/testing/project.ts';
import { faultlineIn } from './testing/in-process.ts';

/** Returns a folder with `plan.yaml`, in which `PORT` is that of the server. */
async function projectFor(
  plan: string,
  answer: (request: IncomingMessage, response: ServerResponse) => unknown,
): Promise<string> {
  const server = createServer((request, response) => void answer(request, response));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close().closeAllConnections());

  const folder = temporaryFolder('http-client');
  writeFileSync(
    join(folder, 'plan.yaml'),
    plan.replaceAll('PORT', String((server.address() as AddressInfo).port)),
  );
  return folder;
}

const SYSTEM = 'settle: 1s\nsystem:\n  at: { n1: 127.0.0.1 }\n  client: { http: PORT }\n';

test.runIf(canRun('jq'))(
  'the script of a race sends what the client sends, and has no credential',
  async () => {
    const plan = `${SYSTEM}workload:
  requests:
    - { do: POST /login, json: { pin: 47110, passcode: 73105594, id: 1234567890123456789 }, take: { jar: cookies } }
    - { do: GET /form, headers: &me { cookie: '{jar}' }, take: { jar: cookies, note: '/title="(.*?)"/' } }
    - { do: 'POST /städte/{fresh}/', headers: *me, take: { url: header.location } }
    - race:
        - &claim
          do: 'POST {url}'
          headers: { cookie: '{jar}', content-type: multipart/form-data }
          form: { note: '{note}', ids: [1234567890123456789, '@/no/file'] }
        - *claim
`;
    const seen = new Set<string>();
    const taken = new Set<string>();
    const folder = await projectFor(plan, async (request, response) => {
      const { url = '', headers } = request;
      const body = await text(request);
      const type = headers['content-type'] ?? '';
      const content = type.startsWith('multipart')
        ? [...(await new Response(body, { headers: { 'content-type': type } }).formData())].join(' ')
        : body;
      // The reads of the list are repeated after the race.
      if (url !== '/form' || headers.cookie!.includes('old'))
        seen.add([url.replace(/zq\w+/, 'NAME'), headers.cookie, content].join(' | '));

      if (url === '/login')
        return response
          .setHeader('set-cookie', ['sid=1', 'old=1', 'guest=1', 'tags=a,b=c'])
          .end('{"got":73105594}');
      if (url === '/form') {
        const cookies = [
          'sid=2; Expires=Fri, 01 Jan 2100 00:00:00 GMT',
          'old=; Max-Age=0',
          'guest=x; expires=Thu, 01-Jan-1970 00:00:01 GMT',
        ];
        return response
          .writeHead(200, { 'set-cookie': cookies, 'content-type': 'text/html' })
          .end('<a title="a&amp;b&#x2B;&#39;">');
      }
      if (url.endsWith('/')) return response.writeHead(201, { location: './claim' }).end();
      if (taken.has(url)) return response.writeHead(409).end();
      // The window of the race.
      await new Promise((resolve) => setTimeout(resolve, 30));
      taken.add(url);
      return response.writeHead(201).end();
    });
    const expected = [
      '/login |  | {"pin":47110,"passcode":73105594,"id":1234567890123456789}',
      '/form | sid=1; old=1; guest=1; tags=a,b=c | ',
      '/st%C3%A4dte/NAME/ | sid=2; tags=a,b=c | ',
      "/st%C3%A4dte/NAME/claim | sid=2; tags=a,b=c | note,a&b+' ids,1234567890123456789 ids,@/no/file",
    ];

    const run = await faultlineIn(folder, 'run', 'plan.yaml');
    expect(run.exitCode, run.stdout + run.stderr).toBe(1);
    expect([...seen]).toEqual(expected);

    seen.clear();
    const latest = join(folder, 'results/latest');
    await execa('sh', [join(latest, 'race-1.sh')], { env: { RACE_PIN: '47110', RACE_PASSCODE: '73105594' } });
    expect([...seen]).toEqual(expected);

    await faultlineIn(folder, 'report', 'results/latest');
    const files = readdirSync(latest, { withFileTypes: true }).filter((entry) => entry.isFile());
    const leaking = files.filter(({ name }) =>
      /pin\W+47110|\b73105594\b/.test(readFileSync(join(latest, name), 'utf8')),
    );
    expect(leaking.map(({ name }) => name)).toEqual(['plan.yaml']);
    expect(readFileSync(join(latest, 'plan.yaml'), 'utf8').match(/1234567890123456789/g)).toHaveLength(3);
  },
);

test.for([
  ['a plain request', '{}'],
  ['a request with unusual headers', '{ connection: keep-alive }'],
])('a reply that stays open is named, for %s', async ([, headers]) => {
  const plan = `${SYSTEM}time: 3s\nworkload: { opTimeout: 1s, requests: [{ do: POST /events, headers: ${headers} }] }`;
  const folder = await projectFor(plan, (_, response) =>
    response.writeHead(200, { 'content-type': 'text/event-stream' }).flushHeaders(),
  );
  await faultlineIn(folder, 'run', 'plan.yaml');
  expect(readFileSync(join(folder, 'results/latest/history.jsonl'), 'utf8')).toContain(
    'the reply stayed open (status 200, text/event-stream)',
  );
});

test('a login in `prepare` that redirects is sent once and names `ok`, but another redirect is waited out', async () => {
  const plan = `${SYSTEM}  prepare:
    - { http: 'GET :PORT/', take: { id: json.id } }
    - { http: 'POST :PORT/login/{id}', take: { session: cookies } }
workload: { requests: [{ do: POST /notes }] }`;
  const urls: string[] = [];
  const folder = await projectFor(plan, ({ url = '' }, response) =>
    urls.push(url) === 2
      ? response.writeHead(200, { 'content-encoding': 'gzip' }).end(gzipSync('{"id":7}'))
      : response.writeHead(302, { location: '/next', 'set-cookie': 'sid=1' }).end(),
  );
  const { stdout, stderr } = await faultlineIn(folder, 'run', 'plan.yaml');
  expect(stdout + stderr).toMatch(/step 2 of `prepare` did not succeed.*`ok: 302`/);
  expect(urls).toEqual(['/', '/', '/login/7']);
});

test('a run of `npm start` is judged without its project, and a damaged plan is named in one line', async () => {
  const folder = temporaryFolder('http-client');
  const files = {
    'package.json': '{ "scripts": { "start": "node server.cjs" } }',
    'server.cjs': `const names = new Set();
require('node:http').createServer(({ url }, response) => {
  if (names.has(url)) return response.writeHead(409).end();
  setTimeout(() => response.end(void names.add(url)), 5);
}).listen(8080);`,
    'plan.yaml': `system: { cwd: ., command: npm start, client: { http: 8080 } }
host: sim
workload: { requests: [{ do: 'POST /{fresh}' }] }`,
  };
  for (const [name, content] of Object.entries(files)) writeFileSync(join(folder, name), content);
  expect(await faultlineIn(folder, 'run', 'plan.yaml')).toMatchObject({ exitCode: 1 });

  const elsewhere = temporaryFolder('http-client');
  cpSync(realpathSync(join(folder, 'results/latest')), join(elsewhere, 'run'), { recursive: true });
  rmSync(folder, { recursive: true });
  expect(await faultlineIn(elsewhere, 'check', 'run')).toMatchObject({ exitCode: 1, stderr: '' });

  writeFileSync(join(elsewhere, 'run/plan.yaml'), 'system: [');
  expect((await faultlineIn(elsewhere, 'check', 'run')).stderr).toMatch(/^[^\\\n]*\(line 1: [^\\\n]*$/);
});
