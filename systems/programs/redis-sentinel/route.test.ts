import { expect, test } from 'vitest';
import { clientFor, envWithPorts, invokeAndWait, mockServer } from '../testing/mock.ts';
import { system } from './index.ts';

const respArray = (...items: unknown[]) =>
  `*${items.length}\r\n${items.map((item) => `$${String(item).length}\r\n${String(item)}\r\n`).join('')}`;

test('the Redis Sentinel client sends a final read to the master of the latest failover', async () => {
  // Each node answers as both a server and a Sentinel, and its Sentinel names the node itself as the master.
  const node = (epoch: number, elements: number[]) =>
    mockServer((text, socket) => {
      if (text.includes('get-master-addr')) socket.write(respArray('127.0.0.1', socket.localPort));
      else
        socket.write(text.includes('sentinel') ? respArray('config-epoch', epoch) : respArray(...elements));
    });
  const [replaced, current] = await Promise.all([node(0, [1]), node(1, [2])]);
  const client = clientFor(system, envWithPorts(replaced.port, current.port));
  const read = { f: 'read', key: 'k1', object: 'set' };

  expect(await invokeAndWait(client, read)).toEqual({ type: 'ok', node: 'n1', value: [1] });
  expect(await invokeAndWait(client, { ...read, final: true })).toEqual({
    type: 'ok',
    node: 'n2',
    value: [2],
  });
});
