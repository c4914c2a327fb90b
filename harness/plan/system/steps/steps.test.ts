import { createServer, type IncomingHttpHeaders } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { runCommand } from '../../../../platform/sandbox/run-command.ts';
import type { Completion, Invocation } from '../../../../systems/contract.ts';
import type { ProgramEnv, RunOn } from '../../../../systems/program.ts';
import { createAdapterClient } from '../../../../systems/programs/kit/client.ts';
import { envWithPorts, invokeAndWait } from '../../../../systems/programs/testing/mock.ts';
import { checkClient } from '../../validate/client.ts';
import { checkNodeSteps } from '../../validate/probes.ts';
import { HttpAdapter } from '../clients/http-client.ts';
import type { HttpStep } from '../fields/fields.ts';
import { NodeSteps } from './node-steps.ts';
import { buildRequest } from './request.ts';

type Reply = readonly [status: number, body?: string] | 'hang up';

/** Starts a server that gives the replies in order, and then repeats the last. */
async function scriptedServer(...replies: readonly Reply[]) {
  const requests: string[] = [];
  const headers: IncomingHttpHeaders[] = [];
  const server = createServer((request, response) => {
    let body = '';
    request.on('data', (chunk: Buffer) => (body += chunk.toString()));
    request.on('end', () => {
      const reply = replies[requests.length] ?? replies.at(-1)!;
      requests.push(`${request.method} ${request.url} ${body}`.trim());
      headers.push(request.headers);
      if (reply === 'hang up') request.socket.destroy();
      else response.writeHead(reply[0]).end(reply[1]);
    });
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void server.close().closeAllConnections());
  return { port: (server.address() as AddressInfo).port, requests, headers };
}

async function invoke(invocation: Invocation, steps: HttpStep[], ...replies: readonly Reply[]) {
  const { port, requests } = await scriptedServer(...replies);
  const env = envWithPorts(port);
  const fields = { http: port, requests: { [invocation.f]: steps }, refused: [503] };
  const client = createAdapterClient(env, new HttpAdapter(env, fields, { token: 't' }));
  onTestFinished(() => client.close());
  const { node: _, ...completion } = await invokeAndWait(client, invocation);
  return { completion, requests };
}

const CAS: Invocation = { f: 'cas', key: 'k', value: ['1', '2'] };
const CAS_BY_REVISION: HttpStep[] = [
  { do: 'GET /{key}', ok: 200, mismatch: 404, compare: 'json.value', take: { revision: 'json.revision' } },
  { do: 'PUT /{key}?if={revision}&token={token}', body: '{new}', ok: 200, mismatch: 412 },
];
const CURRENT: Reply = [200, '{"value":1,"revision":7}'];

test('a later step of an operation uses what an earlier step and `prepare` took', async () => {
  expect(await invoke(CAS, CAS_BY_REVISION, CURRENT, [200])).toEqual({
    completion: { type: 'ok' },
    requests: ['GET /k', 'PUT /k?if=7&token=t 2'],
  });
});

test.each<[string, readonly Reply[], Completion, number]>([
  ['another value', [[200, '{"value":3,"revision":7}']], { type: 'fail', error: 'mismatch' }, 1],
  ['no key', [[404]], { type: 'fail', error: 'mismatch' }, 1],
  ['no value', [[200, '{}']], { type: 'fail', error: 'the response has no json.value: {}' }, 1],
  ['a broken read', ['hang up'], { type: 'fail', error: 'ECONNRESET' }, 1],
  ['another revision', [CURRENT, [412]], { type: 'fail', error: 'conflict' }, 2],
  ['a refused write', [CURRENT, [503]], { type: 'fail', error: 'status 503' }, 2],
  ['a broken write', [CURRENT, 'hang up'], { type: 'info', error: 'ECONNRESET' }, 2],
])(
  'a cas by revision is `info` only if its write may have happened (%s)',
  async (_, replies, expected, sent) => {
    const { completion, requests } = await invoke(CAS, CAS_BY_REVISION, ...replies);
    expect([completion, requests.length]).toMatchObject([expected, sent]);
  },
);

test.each<[boolean, number, Completion['type']]>([
  [false, 503, 'info'],
  [false, 409, 'info'],
  [true, 503, 'fail'],
  [true, 409, 'fail'],
  [true, 500, 'info'],
])('after a step with `readOnly: %s`, status %i makes an operation `%s`', async (readOnly, status, type) => {
  const steps = [
    { do: 'GET /first', ok: 200, readOnly },
    { do: 'POST /second', ok: 200, mismatch: 409 },
  ];
  expect((await invoke(CAS, steps, [200], [status])).completion.type).toBe(type);
});

test('the step that maps its statuses gives the result, and ends the operation if there is none', async () => {
  const steps: HttpStep[] = [
    { do: 'POST /receive', ok: { 200: 'json.body', 204: null }, take: { receipt: 'json.receipt' } },
    { do: 'DELETE /{receipt}', ok: 200 },
  ];
  expect(await invoke({ f: 'dequeue' }, steps, [200, '{"body":4,"receipt":"a/b"}'], [200, 'done'])).toEqual({
    completion: { type: 'ok', value: 4, serverText: 'status 200: {"body":4,"receipt":"a/b"}' },
    requests: ['POST /receive', 'DELETE /a%2Fb'],
  });
  expect(await invoke({ f: 'dequeue' }, steps, [204])).toEqual({
    completion: { type: 'ok', value: null },
    requests: ['POST /receive'],
  });
});

test('what `receive` takes is its receipt, which `ack` uses as placeholders', async () => {
  const receive = [{ do: 'POST /{key}', ok: { 200: 'json.body' }, take: { handle: 'json.handle' } }];
  const { completion } = await invoke({ f: 'receive' }, receive, [200, '{"body":4,"handle":"h"}']);
  const ack = [{ do: 'DELETE /{handle}/{value}', ok: 200 }];
  expect((await invoke({ f: 'ack', value: completion.value! }, ack, [200])).requests).toEqual([
    'DELETE /h/4',
  ]);
});

test('a read with `next` returns all pages, or fails', async () => {
  const steps = [{ do: 'GET /?after={next}', ok: { 200: 'json.items' }, next: 'json.cursor' }];
  const first: Reply = [200, '{"items":[1],"cursor":"c"}'];
  expect(await invoke({ f: 'read' }, steps, first, [200, '{"items":[2]}'])).toEqual({
    completion: { type: 'ok', value: [1, 2], serverText: 'status 200: {"items":[2]}' },
    requests: ['GET /?after=', 'GET /?after=c'],
  });
  expect((await invoke({ f: 'read' }, steps, first, [500])).completion.type).toBe('fail');
});

test('a signed request has the signature that botocore computes, with the keys of the login', () => {
  const { headers } = buildRequest(
    { host: '127.0.0.1', port: 3900, login: { user: 'access', password: 'secret' } },
    { method: 'PUT', path: '/bucket/k1?a=b%2F' },
    { body: '{value}', headers: { 'X-Amz-Date': '20240101T000000Z' }, aws: { service: 's3' } },
    { value: 7 },
  );
  expect(headers?.['Authorization']).toMatch(
    /Credential=access\/20240101\/us-east-1\/s3\/.*Signature=141c7583996e740f11e2ff4ca6de217f9249a8ba0cf7bee91b26c02b074f8325$/,
  );
});

test.each([
  ['/b/a+b?a=2&a=1', '/b/a%2Bb?a=2&a=1', '2adc3949a69d54b68377602f6ada3f0b1466bd1990c07ae931415073af578773'],
  ['/b/(a)', '/b/%28a%29', 'a4ae669bad83af2179c9056329bdc5abb9eff20373e337de6cb18af1a10f952d'],
  [
    '/b/a%2Fb?a-b=1&a=2',
    '/b/a/b?a-b=1&a=2',
    '4d6efa064c1b46ed0c578c1e8072033b3fa4ba355395e1874c55dfc69a5a3a54',
  ],
])(
  'a request for %s is sent to S3 as it is signed, with the signature of botocore',
  (given, sent, signature) => {
    const { path, headers } = buildRequest(
      { host: '127.0.0.1', port: 3900, login: { user: 'access', password: 'secret' } },
      { method: 'PUT', path: given },
      { body: '7', headers: { 'X-Amz-Date': '20240101T000000Z' }, aws: { service: 's3' } },
      {},
    );
    expect([path, String(headers?.['Authorization']).slice(-64)]).toEqual([sent, signature]);
  },
);

const runLocally: RunOn = (_, { argv }) => runCommand(argv);

function describedEnv(notices: string[], ...ports: readonly number[]): ProgramEnv {
  const env = envWithPorts(...ports);
  const node = { nodes: env.nodes, address: '', data: '', options: {}, restarted: false };
  return {
    ...env,
    notify: (text) => void notices.push(text),
    describe: (id) => ({ ...node, id, at: (other) => other, addressOf: () => '', pathOf: (name) => name }),
  };
}

test('steps with `each` keep a value for each node, which later steps and actions send to another node', async () => {
  const first = await scriptedServer(
    [200, '{"id":"a"}'],
    [200],
    [200],
    [200, '{"version":3}'],
    [200, 'applied'],
  );
  const second = await scriptedServer([200, '{"id":"b"}']);
  const env = describedEnv([], first.port, second.port);
  const steps = new NodeSteps({
    folder: '/',
    prepare: [
      { each: 'all', http: 'GET :1/id', take: { id: 'json.id' } },
      { each: 'all', on: 'n1', http: 'POST :1/{node}', json: ['{id}'], headers: { authorization: 'key' } },
    ],
  });
  await steps.prepare(env, runLocally);
  const action = [
    { on: 'n1', http: 'DELETE :1/{id}', take: { version: 'json.version' } },
    { on: 'n1', http: 'POST :1/apply', body: '{version|plus:1}' },
  ];
  expect(await steps.act(action, env, 'n2', runLocally)).toBe('applied');
  expect(first.requests).toEqual([
    'GET /id',
    'POST /n1 ["a"]',
    'POST /n2 ["b"]',
    'DELETE /b',
    'POST /apply 4',
  ]);
  expect(first.headers[1]).toMatchObject({ authorization: 'key', 'content-type': 'application/json' });
});

test('a step of `prepare` that fails is shown before it is retried, with the whole response', async () => {
  const page = `<Error>${'x'.repeat(900)} the name is too short</Error>`;
  const { port } = await scriptedServer([400, page], [200]);
  const notices: string[] = [];
  const steps = new NodeSteps({ folder: '/', prepare: { http: 'PUT :1/b' } });
  await steps.prepare(describedEnv(notices, port), runLocally);
  expect(notices).toEqual([
    `\`prepare\` failed on n1, and is retried for up to 30 s: PUT :1/b on n1: status 400: ${page}`,
    '`prepare` has now succeeded on n1',
  ]);
});

test('the error of a command in `prepare` has all of its output, without color codes', async () => {
  const command = ['sh', '-c', String.raw`printf '\033[31mtoo\033[0m short\n'; echo error 22 >&2; exit 22`];
  const steps = new NodeSteps({ folder: '/', prepare: { command, within: 1 } });
  await expect(steps.prepare(describedEnv([], 1), runLocally)).rejects.toThrow(
    /exited with code 22: too short error 22$/,
  );
});

const WRITE = { do: 'PUT /{key}', ok: 200 };

test.each<[object, string]>([
  [{ put: [{ ...WRITE, body: '{id}', take: { id: 'text' } }, WRITE] }, 'unknown placeholder `{id}`'],
  [{ put: { ...WRITE, body: '{value|base65}' } }, 'invalid filter `base65`'],
  [{ put: [{ ...WRITE, take: { key: 'text' } }, WRITE] }, '`{key}` is already a placeholder'],
  [{ put: { ...WRITE, readOnly: true } }, 'no step of this operation writes'],
  [{ cas: { ...WRITE, compare: 'text' } }, '`compare` belongs in a step of `cas` before'],
  [{ get: { ...WRITE, ok: { 200: '/(/' } } }, 'invalid regular expression'],
])('the client %j is rejected with "%s"', (client, message) => {
  expect(checkClient({ http: 80, ...client })).toMatchObject([
    { message: expect.stringContaining(message) as string },
  ]);
});

test.each<[object, string]>([
  [
    { prepare: [{ each: 'all', command: 'id', take: { id: 'text' } }, { command: 'add {id}' }] },
    'unknown placeholder `{id}`',
  ],
  [{ prepare: { http: 'PUT :1/', aws: { service: 's3', accessKey: 'a' } } }, 'missing field `secretKey`'],
  [
    { at: {}, prepare: { http: 'PUT :1/', aws: { secretKey: 's' } } },
    'this key would be saved with each run',
  ],
])('the steps of %j are rejected with "%s"', (system, message) => {
  expect(checkNodeSteps(system, [], false)).toMatchObject([{ message }]);
});
