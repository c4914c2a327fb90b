import { expect, onTestFinished, test } from 'vitest';
import { clientFor, envWithPorts, invokeAndWait, mockServer } from '../testing/mock.ts';
import { system } from './index.ts';

test('the Redis client decodes replies that arrive in pieces, and reuses one connection', async () => {
  const replies = [['*2\r\n$1\r\n7\r\n$4\r', '\n"13"\r\n'], ['*0\r\n']];
  const { port, connections } = await mockServer((_, socket, n) => {
    for (const piece of replies[n]!) socket.write(piece);
  });
  const client = clientFor(system, envWithPorts(port));
  const read = { f: 'read', key: 'k1', object: 'set' };
  expect(await invokeAndWait(client, read)).toEqual({ type: 'ok', node: 'n1', value: [7, '13'] });
  expect(await invokeAndWait(client, read)).toEqual({ type: 'ok', node: 'n1', value: [] });
  expect(connections()).toBe(1);
});

test.each([
  [{ f: 'add', value: 7, object: 'set' }, 'sadd k1 7'],
  [{ f: 'add', value: 7, object: 'counter' }, 'incrby k1 7'],
  [{ f: 'read', object: 'counter' }, 'get k1'],
  [{ f: 'read', object: 'kv' }, 'get k1'],
  [{ f: 'put', value: '7' }, 'set k1 7'],
  [{ f: 'put', value: 7 }, 'set k1 json:7'],
  [{ f: 'cas', value: [null, '1'] }, 'setnx k1 1'],
])('the Redis client sends the operation %j as %s', async (invocation, command) => {
  const { port, receivedChunks } = await mockServer((_, socket) => socket.write(':1\r\n'));
  await invokeAndWait(clientFor(system, envWithPorts(port)), { key: 'k1', ...invocation });
  expect(
    receivedChunks[0]!
      .split('\r\n')
      .filter((line) => /^[^*$]/.test(line))
      .join(' '),
  ).toBe(command);
});

test.each(['7', 7, 'json:7', { a: [1] }, false])(
  'the Redis client reads the value %j back with its type',
  async (value) => {
    let stored = '';
    const { port } = await mockServer((text, socket, n) => {
      if (n === 0) stored = text.split('\r\n').slice(-3).join('\r\n');
      socket.write(n === 0 ? '+OK\r\n' : stored);
    });
    const client = clientFor(system, envWithPorts(port));
    await invokeAndWait(client, { f: 'put', key: 'k1', value });
    expect((await invokeAndWait(client, { f: 'get', key: 'k1' })).value).toEqual(value);
  },
);

test.each([
  ['+OK\r\n+QUEUED\r\n*1\r\n+OK\r\n', 'ok'],
  ['+OK\r\n-READONLY You cannot write\r\n-EXECABORT Transaction discarded\r\n', 'fail'],
  ['+OK\r\n+QUEUED\r\n*1\r\n-OOM command not allowed\r\n', 'info'],
  // The server became available between the commands, so the write ran outside a transaction.
  ['-LOADING Redis is loading\r\n+OK\r\n-ERR EXEC without MULTI\r\n', 'info'],
])(
  'a Redis transaction with an error reply has the outcome fail only if it was discarded (replies %j: %s)',
  async (replies, type) => {
    const { port } = await mockServer((text, socket) => text.includes('exec') && socket.write(replies));
    const client = system.createClient(envWithPorts(port), {
      bugs: [],
      options: { commands: 'transaction' },
    });
    onTestFinished(() => client.close());
    expect((await invokeAndWait(client, { f: 'put', key: 'k1', value: 'a' })).type).toBe(type);
  },
);

test.each([
  ['*2\r\n:1\r\n:0\r\n', 'ok'],
  ['*2\r\n:0\r\n:0\r\n', 'info'],
  ['-LOADING Redis is loading\r\n', 'info'],
])('a write whose WAITAOF is answered with %j has the outcome %s', async (reply, type) => {
  const { port } = await mockServer((text, socket) =>
    socket.write(text.includes('waitaof') ? reply : '+OK\r\n'),
  );
  const client = system.createClient(envWithPorts(port), { bugs: [], options: { waitaof: true } });
  onTestFinished(() => client.close());
  expect((await invokeAndWait(client, { f: 'put', key: 'k1', value: 'a' })).type).toBe(type);
});

test.each([
  ['7', '*1\r\n+OK\r\n', { type: 'ok' }],
  ['7', '*-1\r\n', { type: 'fail', error: 'conflict' }],
  ['6', '', { type: 'fail', error: 'mismatch' }],
])(
  'a compare-and-set with WATCH that reads %s and whose EXEC returns %j has the outcome %o',
  async (value, executed, outcome) => {
    const replies = {
      watch: '+OK',
      unwatch: '+OK',
      get: `$1\r\n${value}`,
      multi: '+OK',
      set: '+QUEUED',
      exec: executed.trim(),
    };
    const { port } = await mockServer((text, socket) => {
      for (const line of text.split('\r\n'))
        if (Object.hasOwn(replies, line)) socket.write(`${replies[line as keyof typeof replies]}\r\n`);
    });
    const client = clientFor(system, envWithPorts(port), { commands: 'watch' });
    expect(await invokeAndWait(client, { f: 'cas', key: 'k1', value: ['7', '8'] })).toMatchObject(outcome);
  },
);

test.each([
  ['+OK\r\n', 'ok'],
  ['-ERR Background save already in progress\r\n', 'info'],
])('a write whose SAVE is answered with %j has the outcome %s', async (reply, type) => {
  const { port } = await mockServer((text, socket) =>
    socket.write(text.includes('save') ? reply : '+OK\r\n'),
  );
  const client = clientFor(system, envWithPorts(port), { save: true });
  expect((await invokeAndWait(client, { f: 'put', key: 'k1', value: 'a' })).type).toBe(type);
});

test.each([
  ['+OK', ['set k1 8 ifeq 7'], 'ok'],
  ['$-1', ['set k1 8 ifeq 7'], 'fail'],
  ['-ERR syntax error', ['set k1 8 ifeq 7', 'eval'], 'ok'],
  ['-ERR out of luck', ['set k1 8 ifeq 7'], 'info'],
])(
  'if SET IFEQ is answered with %s, the client sends %j and reports the outcome %s',
  async (reply, sent, type) => {
    const { port, receivedChunks } = await mockServer((_, socket, n) =>
      socket.write(n === 0 ? `${reply}\r\n` : ':1\r\n'),
    );
    const client = clientFor(system, envWithPorts(port), { commands: 'synonyms' });
    expect((await invokeAndWait(client, { f: 'cas', key: 'k1', value: ['7', '8'] })).type).toBe(type);
    const words = receivedChunks.map((text) => text.split('\r\n').filter((line) => /^[^*$]/.test(line)));
    expect(words.map((one) => (one[0] === 'eval' ? 'eval' : one.join(' ')))).toEqual(sent);
  },
);

test("on an existing Redis server, the client's function library has the run's prefix and is deleted at the end", async () => {
  const { port, receivedChunks } = await mockServer((text, socket) =>
    socket.write('+OK\r\n'.repeat(text.match(/^\*/gm)!.length)),
  );
  const env = { ...envWithPorts(port), prefix: 'faultline_ab_' };
  const options = { commands: 'function' };
  await invokeAndWait(clientFor(system, env, options), { f: 'put', key: 'k1', value: '1' });
  expect(receivedChunks.join('')).toMatch(/name=faultline_ab_call\n.*register_function\('faultline_ab_call'/);
  expect(await system.attach!.hooks!.cleanUp!(env, options)).toEqual([]);
  expect(receivedChunks.at(-1)).toMatch(/delete\r\n\$\d+\r\nfaultline_ab_call\r\n/);
});
