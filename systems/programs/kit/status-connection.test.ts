import { once } from 'node:events';
import { createServer, type AddressInfo, type Socket } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { sendOnce } from './http.ts';
import { StatusConnection } from './status-connection.ts';

const REQUEST = { method: 'GET', path: '/status' };
const TIMEOUT_MS = 5000;

/** The server keeps connections open. One that `isSerial` turns to the next only after the current one has ended. */
async function serve(isSerial: boolean) {
  const sockets: Socket[] = [];
  const state = { dropsNext: false, isSilent: false };
  let previous: Promise<unknown> = Promise.resolve();
  const server = createServer((socket) => {
    const turn = isSerial ? previous : Promise.resolve();
    previous = new Promise((resolve) => socket.once('close', resolve));
    sockets.push(socket.on('error', () => undefined));
    void turn.then(() =>
      socket.on('data', () => {
        if (state.dropsNext) socket.destroy();
        else if (!state.isSilent) socket.write('HTTP/1.1 200 OK\r\ncontent-length: 2\r\n\r\nup');
        state.dropsNext = false;
      }),
    );
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');

  const address = { host: '127.0.0.1', port: (server.address() as AddressInfo).port };
  const connection = new StatusConnection(isSerial ? 20 : TIMEOUT_MS);
  onTestFinished(() => {
    connection.close();
    server.close();
  });
  const ask = async (timeout = TIMEOUT_MS): Promise<string> =>
    (await connection.send(address, REQUEST, timeout)).body;
  return { address, sockets, state, ask };
}

test('after one trial, all requests use the first connection', async () => {
  const { sockets, ask } = await serve(false);
  expect([await ask(), await ask(), await ask()]).toEqual(['up', 'up', 'up']);
  expect(sockets).toHaveLength(2);
});

test('a server that serves one connection at a time stays free for others', async () => {
  const { address, ask } = await serve(true);
  for (let round = 0; round < 2; round++) {
    expect(await ask()).toBe('up');
    expect((await sendOnce(address, REQUEST, TIMEOUT_MS)).body).toBe('up');
  }
});

test('a request on a connection that the server has dropped is sent again', async () => {
  const { state, ask } = await serve(false);
  await ask();
  state.dropsNext = true;
  expect(await ask()).toBe('up');
});

test('a request that fails on a new connection is not sent again', async () => {
  const { state, ask } = await serve(false);
  state.dropsNext = true;
  await expect(ask()).rejects.toThrow('socket hang up');
});

test('a connection on which a request has timed out is replaced', async () => {
  const { sockets, state, ask } = await serve(false);
  await ask();
  state.isSilent = true;
  await expect(ask(10)).rejects.toThrow('no response within 10 ms');
  state.isSilent = false;
  expect(await ask()).toBe('up');
  expect(sockets).toHaveLength(3);
});
