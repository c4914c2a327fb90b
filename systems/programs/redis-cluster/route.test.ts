/** Clients of a cluster, whose servers say who has a key. */
import { expect, test } from 'vitest';
import type { Client } from '../../contract.ts';
import type { ProgramEnv } from '../../program.ts';
import { clientFor, envWithPorts, invokeAndWait, mockServer } from '../testing/mock.ts';
import { system } from './index.ts';
import { closedPort } from '../../../testing/ports.ts';

const PUT = { f: 'put', key: 'k1', value: '7' };

/** Two names of one machine, so that nodes are told apart as in a run: by where they are. */
const HOSTS = ['127.0.0.1', 'localhost'];

function clientOf(ports: readonly number[], options = {}): Client {
  const baseEnv = envWithPorts(...ports);
  const env: ProgramEnv = {
    ...baseEnv,
    reach: (node, port) => ({ ...baseEnv.reach(node, port), host: HOSTS[baseEnv.nodes.indexOf(node)]! }),
  };
  return clientFor(system, env, options);
}

test('the client follows a MOVED redirect at once, and uses that node first afterwards', async () => {
  const other = await mockServer((_, socket) => socket.write('-MOVED 12706 localhost:6379\r\n'));
  const master = await mockServer((_, socket) => socket.write('+OK\r\n'));
  const client = clientOf([other.port, master.port]);
  expect(await invokeAndWait(client, PUT)).toEqual({ type: 'ok', node: 'n2' });
  expect(await invokeAndWait(client, PUT)).toEqual({ type: 'ok', node: 'n2' });
  expect([other.receivedChunks.length, master.receivedChunks.length]).toEqual([1, 2]);
});

test.each([
  ['plain', 'asking set'],
  ['pipeline', 'asking ping asking set asking ping'],
  ['transaction', 'asking multi set exec'],
])(
  'the Redis Cluster client follows an ASK redirect for the current operation only (command form %s: it sends `%s`)',
  async (commands, expected) => {
    const namesIn = (text: string) => [...text.matchAll(/\*\d+\r\n\$\d+\r\n(\w+)/g)].map(([, name]) => name);
    const answering = (replies: Record<string, string>) =>
      mockServer((text, socket) =>
        socket.write(
          namesIn(text)
            .map((name) => `${replies[name!] ?? '+OK'}\r\n`)
            .join(''),
        ),
      );
    const source = await answering({ set: '-ASK 12706 localhost:6379', exec: '-EXECABORT discarded' });
    const importer = await answering({ exec: '*1\r\n+OK' });
    const client = clientOf([source.port, importer.port], { commands });
    expect(await invokeAndWait(client, PUT)).toEqual({ type: 'ok', node: 'n2' });
    expect(namesIn(importer.receivedChunks.join('')).join(' ')).toBe(expected);
    await invokeAndWait(client, PUT);
    expect(namesIn(source.receivedChunks.join('')).filter((name) => name === 'set')).toHaveLength(2);
  },
);

test('the Redis Cluster client gives up on a redirect loop', async () => {
  const first = await mockServer((_, socket) => socket.write('-MOVED 12706 localhost:6379\r\n'));
  const second = await mockServer((_, socket) => socket.write('-MOVED 12706 127.0.0.1:6379\r\n'));
  const client = clientOf([first.port, second.port]);
  expect(await invokeAndWait(client, PUT)).toMatchObject({ type: 'fail', error: 'MOVED' });
  expect(first.receivedChunks.length + second.receivedChunks.length).toBeLessThan(10);
});

test('the Redis Cluster client forgets a master that is unreachable or has no majority', async () => {
  const first = await mockServer((_, socket, n) =>
    socket.write(n === 0 ? '-MOVED 12706 localhost:6379\r\n' : '+OK\r\n'),
  );
  const client = clientOf([first.port, await closedPort()]);
  expect(await invokeAndWait(client, PUT)).toMatchObject({ type: 'fail', error: 'ECONNREFUSED', node: 'n2' });
  expect(await invokeAndWait(client, PUT)).toEqual({ type: 'ok', node: 'n1' });
});
