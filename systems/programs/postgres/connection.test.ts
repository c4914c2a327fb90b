import { expect, test } from 'vitest';
import { envOf, mockServer } from '../testing/mock.ts';
import { connected } from './connection.ts';

test('a connection comes from the address that it is told', async () => {
  let from: string | undefined;
  const { port } = await mockServer((_, socket) => {
    from = socket.remoteAddress;
    socket.destroy();
  });
  const env = { ...envOf(port), reach: () => ({ host: '127.0.0.1', port, localAddress: '127.0.0.2' }) };
  await expect(connected(env, 'n1', 5000)).rejects.toThrow();
  expect(from).toBe('127.0.0.2');
});
