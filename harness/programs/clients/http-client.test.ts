import { expect, onTestFinished, test } from 'vitest';
import type { Completion, Invocation } from '../../../systems/contract.ts';
import { clientOf } from '../../../systems/programs/kit/client.ts';
import { envOf, httpResponse, invokeAndWait, mockServer } from '../../../systems/programs/testing/mock.ts';
import type { HttpOperation } from '../fields.ts';
import { HttpAdapter } from './http-client.ts';

async function exchange(invocation: Invocation, operation: HttpOperation, status: number, body = '') {
  const { port, received } = await mockServer((_, socket) => socket.write(httpResponse(status, body)));
  const env = envOf(port);
  const client = clientOf(
    env,
    new HttpAdapter(env, { http: port, requests: { [invocation.f]: operation }, refused: [503] }),
  );
  onTestFinished(() => client.close());
  const { node: _, ...completion } = await invokeAndWait(client, invocation, 60_000);
  return { request: received.join(''), completion };
}

test.each<[Invocation, Omit<HttpOperation, 'ok'>, RegExp]>([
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
    expect((await exchange(invocation, { ...operation, ok: 204 }, 204)).request).toMatch(expected);
  },
);

const ok = (value?: Completion['value']): Completion => ({
  type: 'ok',
  ...(value !== undefined && { value }),
});
const fail = (error: string): Completion => ({ type: 'fail', error });
const info = (error: string): Completion => ({ type: 'info', error });

test.each<[string, string | null, string, Completion]>([
  ['get', 'json.data.value', '{"data":{"value":"7"}}', ok('7')],
  ['get', 'json.value', '{}', fail('the response has no json.value')],
  ['get', null, 'ignored', ok(null)],
  ['read set', 'text', '[1,2]', ok([1, 2])],
  ['read set', null, '', ok([])],
  ['read counter', 'text', '12\n', ok(12)],
  ['cas', 'json.succeeded', '{"succeeded":true}', ok()],
  ['cas', 'json.succeeded', '{"succeeded":false}', fail('mismatch')],
  ['cas', 'json.succeeded', '{}', fail('mismatch')],
  ['cas', 'json.rows', '{"rows":0}', fail('mismatch')],
  ['cas', 'json.succeeded', 'oops', info('the response is not JSON: oops')],
  ['cas', 'text', 'False\n', fail('mismatch')],
  ['cas', 'text', 'OK', ok()],
  ['cas', null, 'false', ok()],
  ['put', 'json.ok', '{"ok":true}', ok()],
  ['put', 'json.ok', '{"ok":false}', info('json.ok is not true in the response: {"ok":false}')],
  ['put', 'text', '', ok()],
  ['add counter', 'json.sum', '{"sum":0}', ok()],
  ['acquire', 'json.token', '{"token":"12"}', ok(12)],
  ['acquire', 'json.token', '{}', fail('held')],
  ['release', 'json.released', '{"released":false}', fail('not held')],
  ['dequeue', 'json.item', '{"item":3}', ok(3)],
  ['dequeue', 'json.item', '{}', info('the response has no json.item')],
  ['generate', 'text', 'id-1', ok('id-1')],
  ['pop', 'json', '[5]', ok([5])],
])(
  'the response to %s with `ok: { 200: %s }` and the body %j is mapped to a completion',
  async (name, part, body, expected) => {
    const [f = '', object] = name.split(' ');
    const invocation = { f, value: [1, 2], ...(object && { object }) };
    expect((await exchange(invocation, { do: 'POST /', ok: { 200: part } }, 200, body)).completion).toEqual(
      expected,
    );
  },
);

test.each<[string, number, string, Completion]>([
  ['cas', 409, '', fail('mismatch')],
  ['acquire', 409, '', fail('held')],
  ['put', 503, 'not the\nleader', fail('status 503: not the leader')],
  ['put', 500, '<html>', info('status 500')],
  ['get', 500, '', fail('status 500')],
])('the response to %s with status %i is mapped to fail or info', async (f, status, body, expected) => {
  expect((await exchange({ f }, { do: 'POST /', ok: 200, mismatch: 409 }, status, body)).completion).toEqual(
    expected,
  );
});

test('a response of more than 16 MB is an error', async () => {
  const { completion } = await exchange(
    { f: 'get' },
    { do: 'GET /', ok: 200 },
    200,
    'x'.repeat(16 * 2 ** 20 + 1),
  );
  expect(completion).toEqual(fail('the response is longer than 16 MB'));
});
