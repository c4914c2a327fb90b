import { expect, test } from 'vitest';
import { clientFor, envOf, httpResponse, invoked, mockServer } from '../testing/mock.ts';
import { system } from './index.ts';

const GET = { f: 'get', key: 'k1' };
const CAS = { f: 'cas', key: 'k1', value: ['6', '7'] };

const response = (body: object): string =>
  httpResponse(200, JSON.stringify({ header: { revision: '2' }, ...body }));

test('decodes responses, on one connection', async () => {
  // The gateway omits members that are false.
  const bodies = [{ kvs: [{ key: 'azE=', value: 'Nw==', mod_revision: '2' }] }, {}, { succeeded: true }, {}];
  const { port, connections } = await mockServer((_, socket, n) => socket.write(response(bodies[n]!)));
  const client = clientFor(system, envOf(port));
  expect(await invoked(client, GET)).toEqual({ type: 'ok', node: 'n1', value: '7' });
  expect(await invoked(client, GET)).toEqual({ type: 'ok', node: 'n1', value: null });
  expect(await invoked(client, CAS)).toEqual({ type: 'ok', node: 'n1' });
  expect(await invoked(client, CAS)).toEqual({ type: 'fail', node: 'n1', error: 'mismatch' });
  expect(connections()).toBe(1);
});

test.each([
  [0, 'fail'],
  [1, 'info'],
])('an increment that loses the response to request %i of its read and write is %s', async (lost, type) => {
  const { port } = await mockServer((_, socket, n) =>
    n === lost ? socket.destroy() : socket.write(response({})),
  );
  const add = { f: 'add', key: 'k1', value: 2, object: 'counter' };
  expect((await invoked(clientFor(system, envOf(port)), add)).type).toBe(type);
});

test('a client starts with its home node', async () => {
  const { port } = await mockServer((_, socket) => socket.write(response({})));
  const env = { ...envOf(port, port, port), home: 'n3' };
  expect((await invoked(clientFor(system, env), GET)).node).toBe('n3');
});

test('a follower names its leader, although every probe gets a new env', async () => {
  const member = (id: string) =>
    mockServer((_, socket) => socket.write(response({ header: { member_id: id }, leader: '11' })));
  const ports = [(await member('11')).port, (await member('22')).port];
  const status = (node: string) => system.program.status!(envOf(...ports), node, async () => '');
  expect(await status('n1')).toMatchObject({ role: 'leader', leader: 'n1' });
  expect(await status('n2')).toMatchObject({ role: 'follower', leader: 'n1' });
});
