import { expect, onTestFinished, test } from 'vitest';
import type { Completion, Invocation } from '../../../../systems/contract.ts';
import { createAdapterClient } from '../../../../systems/programs/kit/client.ts';
import {
  envWithPorts,
  httpResponse,
  invokeAndWait,
  mockServer,
} from '../../../../systems/programs/testing/mock.ts';
import type { HttpStep } from '../fields/fields.ts';
import { HttpAdapter } from './http-client.ts';

async function invokeWithResponse(invocation: Invocation, operation: HttpStep, status: number, body = '') {
  const { port, receivedChunks } = await mockServer((_, socket) => socket.write(httpResponse(status, body)));
  const env = envWithPorts(port);
  const client = createAdapterClient(
    env,
    new HttpAdapter(env, { http: port, requests: { [invocation.f]: operation }, refused: [503] }),
  );
  onTestFinished(() => client.close());
  const { node: _, serverText, ...completion } = await invokeAndWait(client, invocation, 60_000);
  return { request: receivedChunks.join(''), completion, serverText };
}

test.each<[Invocation, Omit<HttpStep, 'ok'>, RegExp]>([
  [{ f: 'get', key: 'a/b' }, { do: 'GET /kv/{key}' }, /^GET \/kv\/a%2Fb /],
  [{ f: 'put', value: 12 }, { do: 'PUT /', body: '{value}' }, /\r\n12$/],
  [
    { f: 'cas', value: [3, '4'] },
    { do: 'POST /', json: { was: '{old}', text: 'to {new}' } },
    /\{"was":3,"text":"to 4"\}$/,
  ],
  [{ f: 'cas', value: [3, 4] }, { do: 'PUT /', headers: { 'if-match': '{old}' } }, /\r\nif-match: 3\r\n/],
  [
    { f: 'transfer', value: { from: 'a', to: 'b', amount: 2 } },
    { do: 'POST /{from}/{to}?n={amount}' },
    /^POST \/a\/b\?n=2 /,
  ],
  [
    { f: 'txn', value: [['r', 'k1', null]] },
    { do: 'POST /', json: { ops: '{value}' } },
    /\{"ops":\[\["r","k1",null\]\]\}$/,
  ],
])(
  'the fields of the invocation %j are substituted into the HTTP request %j',
  async (invocation, operation, expected) => {
    expect((await invokeWithResponse(invocation, { ...operation, ok: 204 }, 204)).request).toMatch(expected);
  },
);

const okCompletion = (value?: Completion['value']): Completion => ({
  type: 'ok',
  ...(value !== undefined && { value }),
});
const failCompletion = (error: string): Completion => ({ type: 'fail', error });
const infoCompletion = (error: string): Completion => ({ type: 'info', error });

test.each<[string, string | null, string, Completion]>([
  ['get', 'json.data.value', '{"data":{"value":"7"}}', okCompletion('7')],
  ['get', 'json.value', '{}', failCompletion('the response has no json.value')],
  ['get', null, 'ignored', okCompletion(null)],
  ['read set', 'text', '[1,2]', okCompletion([1, 2])],
  ['read set', null, '', okCompletion([])],
  ['read counter', 'text', '12\n', okCompletion(12)],
  ['cas', 'json.succeeded', '{"succeeded":true}', okCompletion()],
  ['cas', 'json.succeeded', '{"succeeded":false}', failCompletion('mismatch')],
  ['cas', 'json.succeeded', '{}', failCompletion('mismatch')],
  ['cas', 'json.rows', '{"rows":0}', failCompletion('mismatch')],
  ['cas', 'json.succeeded', 'oops', infoCompletion('the response is not JSON: oops')],
  ['cas', 'text', 'False\n', failCompletion('mismatch')],
  ['cas', 'text', 'OK', okCompletion()],
  ['cas', null, 'false', okCompletion()],
  ['put', 'json.ok', '{"ok":true}', okCompletion()],
  ['put', 'json.ok', '{"ok":false}', infoCompletion('json.ok is not true in the response: {"ok":false}')],
  ['put', 'text', '', okCompletion()],
  ['add counter', 'json.sum', '{"sum":0}', okCompletion()],
  ['acquire', 'json.token', '{"token":"12"}', okCompletion(12)],
  ['acquire', 'json.token', '{}', failCompletion('held')],
  ['release', 'json.released', '{"released":false}', failCompletion('not held')],
  ['dequeue', 'json.item', '{"item":3}', okCompletion(3)],
  ['dequeue', 'json.item', '{}', infoCompletion('the response has no json.item')],
  ['generate', 'text', 'id-1', okCompletion('id-1')],
  ['pop', 'json', '[5]', okCompletion([5])],
])(
  'the HTTP client derives the result of %s from the configured part of the response (`ok: { 200: %s }`, body %j)',
  async (name, part, body, expected) => {
    const [f = '', object] = name.split(' ');
    const invocation = { f, value: [1, 2], ...(object && { object }) };
    expect(
      (await invokeWithResponse(invocation, { do: 'POST /', ok: { 200: part } }, 200, body)).completion,
    ).toEqual({ ...expected, failure: expected.type === 'ok' ? undefined : expect.anything() });
  },
);

test.each<[string, number, string, Completion]>([
  ['cas', 409, '', failCompletion('mismatch')],
  ['acquire', 409, '', failCompletion('held')],
  ['put', 503, 'not the\nleader', failCompletion('status 503: not the leader')],
  ['put', 500, '<html>', infoCompletion('status 500')],
  ['get', 500, '', failCompletion('status 500')],
])(
  'an HTTP error has the outcome fail, unless it answers a write that may have taken effect (%s, status %i)',
  async (f, status, body, expected) => {
    expect(
      (await invokeWithResponse({ f }, { do: 'POST /', ok: 200, mismatch: 409 }, status, body)).completion,
    ).toEqual({ ...expected, failure: expected.type === 'ok' ? undefined : expect.anything() });
  },
);

test.each<[f: string, status: number, body: string, text: string | undefined]>([
  [
    'get',
    404,
    '<?xml version="1.0"?><Error><Code>NoSuchKey</Code><Key>k1</Key></Error>',
    'status 404: NoSuchKey k1',
  ],
  ['get', 404, '', 'status 404'],
  ['get', 200, '{"value":"7","from":"cache"}', 'status 200: {"value":"7","from":"cache"}'],
  ['get', 200, '{"value":"7","access_token":"c2VjcmV0LXRva2VuLTEyMzQ1Ng"}', undefined],
  ['get', 203, '7', undefined],
  ['get', 500, 'no quorum', undefined],
  ['cas', 409, 'revision 9 is newer', 'status 409: revision 9 is newer'],
])(
  "the server's own words are kept unless the outcome has them (%s, status %i, %j)",
  async (f, status, body, text) => {
    const step = { do: 'POST /', ok: { 200: 'json.value', 203: 'text', 404: null }, mismatch: 409 };
    expect((await invokeWithResponse({ f }, step, status, body)).serverText).toBe(text);
  },
);

test('a response of more than 16 MB is an error', async () => {
  const { completion } = await invokeWithResponse(
    { f: 'get' },
    { do: 'GET /', ok: 200 },
    200,
    'x'.repeat(16 * 2 ** 20 + 1),
  );
  expect(completion).toMatchObject(failCompletion('the response is longer than 16 MB'));
});

test('a placeholder for a part that the argument lacks is not sent as null', async () => {
  const put = { f: 'put', value: 3, requestId: 'r1' };
  expect(await invokeWithResponse(put, { do: 'PUT /{new}', ok: 200 }, 200)).toMatchObject({
    request: '',
    completion: { error: expect.stringContaining('uses {new}') },
  });
  const { request } = await invokeWithResponse(put, { do: 'PUT /{new|or:0}/{requestId}', ok: 200 }, 200);
  expect(request).toMatch(/^PUT \/0\/r1 /);
});

test('an operation with `to` reaches that kind, on its own port, and the history names the node', async () => {
  const { port } = await mockServer((_, socket) => socket.write(httpResponse(200, '[]')));
  const asked: string[] = [];
  const reach = (node: string, wanted: number) => (
    asked.push(`${node}:${wanted}`),
    { host: '127.0.0.1', port }
  );
  const env = { ...envWithPorts(port), kinds: { mail: ['mail1'] }, reach };
  const read = { do: 'GET :9000/sent', to: 'mail', ok: 200 };
  const client = createAdapterClient(
    env,
    new HttpAdapter(env, { http: 80, read, add: { do: 'POST /', ok: 200 } }),
  );
  onTestFinished(() => client.close());

  expect(await invokeAndWait(client, { f: 'read' })).toMatchObject({ type: 'ok', node: 'mail1' });
  await invokeAndWait(client, { f: 'add' });
  expect(asked).toEqual(['mail1:9000', 'n1:80']);
});

test.each([
  ['cas', 'json.results.0.rows', '{"results":[],"error":"leadership lost"}', 'info'],
  ['cas', 'json.results.0.rows', '{"results":[]}', 'info'],
  ['cas', 'json.results.0.rows', '{"results":[{"error":"disk I/O error"}]}', 'info'],
  ['cas', 'json.results.0.rows', '{"results":[{}]}', 'fail'],
  ['cas', 'json.swapped', '{"swapped":false,"error":"compare failed"}', 'fail'],
  ['put', null, '{"errors":[{"message":"timeout"}]}', 'info'],
  ['put', null, '{"errors":[]}', 'ok'],
  ['put', null, '{"error":{"code":0,"message":"","requestId":"7f"}}', 'ok'],
  ['put', null, '{"error":{"code":0,"message":"deadlock"}}', 'info'],
  ['cas', 'json.swapped', '{"swapped":false,"error":"version conflict"}', 'fail'],
  ['cas', 'json.swapped', '{"swapped":true,"error":"replica is slow"}', 'ok'],
  ['get', 'json.value', '{"value":3,"error":{"code":7}}', 'ok'],
  ['get', 'json.value', '{"value":null,"error":{"code":0,"message":""}}', 'ok'],
  ['get', 'json.data.item', '{"data":{"item":null},"errors":[{"message":"timeout"}]}', 'fail'],
  ['get', 'json', '{"error":"a stored document"}', 'ok'],
])('a %s with `ok: { 200: %s }` that gets %s ends with %s', async (f, part, body, type) => {
  const step = { do: 'POST /', ok: { 200: part } };
  expect((await invokeWithResponse({ f, value: [1, 2] }, step, 200, body)).completion.type).toBe(type);
});

test.each([
  ['{"swapped":false,"problem":{"code":14}}', 'info'],
  ['{"swapped":true,"problem":{"code":14}}', 'info'],
  ['{"swapped":false,"problem":{"code":0}}', 'fail'],
  ['{"swapped":true,"error":"not the named field"}', 'ok'],
])('with a named error field, a cas that gets %s ends with %s', async (body, type) => {
  const { port } = await mockServer((_, socket) => socket.write(httpResponse(200, body)));
  const env = envWithPorts(port);
  const cas = { do: 'POST /', ok: { 200: 'json.swapped' } };
  const client = createAdapterClient(
    env,
    new HttpAdapter(env, { http: 80, error: 'json.problem.code', cas }),
  );
  onTestFinished(() => client.close());

  expect((await invokeAndWait(client, { f: 'cas', value: [1, 2] })).type).toBe(type);
});

test.each([
  ['/^Error: .*/', 'Error: database is locked', 'info'],
  ['/^Error: .*/', 'done', 'ok'],
  ['json.error', 'done', 'ok'],
])('with the error field %s, a put that gets the text %j ends with %s', async (error, body, type) => {
  const { port } = await mockServer((_, socket) => socket.write(httpResponse(200, body)));
  const env = envWithPorts(port);
  const put = { do: 'PUT /', ok: 200 };
  const client = createAdapterClient(env, new HttpAdapter(env, { http: 80, error, put }));
  onTestFinished(() => client.close());

  expect((await invokeAndWait(client, { f: 'put', key: 'k', value: '1' })).type).toBe(type);
});

test.each([
  [[404], 'ok'],
  [[200, 404], 'fail'],
])('a list whose pages have the statuses %j ends with %s', async (statuses, type) => {
  const { port } = await mockServer((_, socket) =>
    socket.write(httpResponse(statuses.shift()!, '{"items":[1],"next":"a"}')),
  );
  const env = envWithPorts(port);
  const read = { do: 'GET /?after={next}', ok: { 200: 'json.items', 404: null }, next: 'json.next' };
  const client = createAdapterClient(env, new HttpAdapter(env, { http: port, requests: { read } }));
  onTestFinished(() => client.close());
  expect((await invokeAndWait(client, { f: 'read', object: 'set' }, 60_000)).type).toBe(type);
});

test.each([
  [false, 'ok'],
  [true, 'fail'],
])(
  'if a response has no length and its node is stopped: %s, a read ends with %s',
  async (isStopped, type) => {
    const { port } = await mockServer((_, socket) => socket.end('HTTP/1.0 200 OK\r\n\r\n1'));
    const env = Object.assign(envWithPorts(port), { isStopped: () => isStopped });
    const get = { do: 'GET /', ok: 200 };
    const client = createAdapterClient(env, new HttpAdapter(env, { http: port, requests: { get } }));
    onTestFinished(() => client.close());
    expect((await invokeAndWait(client, { f: 'get' }, 60_000)).type).toBe(type);
  },
);
