import { once } from 'node:events';
import { createServer, type AddressInfo, type Socket } from 'node:net';
import { expect, onTestFinished, test, vi } from 'vitest';
import { ResponseReader } from './http-response.ts';
import { sendOnce } from './http.ts';
import { PlainHttpSender } from './plain-http.ts';

const OK_STATUS_LINE = 'HTTP/1.1 200 OK\r\n';
const REQUEST = { method: 'POST', path: '/put', body: 'é' };

test.for([
  ['a length', `${OK_STATUS_LINE}Content-Length: 3\r\n\r\naé`, 200, 'aé', true],
  [
    'chunks and a trailer',
    `${OK_STATUS_LINE}Transfer-Encoding: chunked\r\n\r\n1;x\r\na\r\nA\r\n0123\r\n6789\r\n0\r\nA: b\r\n\r\n`,
    200,
    'a0123\r\n6789',
    true,
  ],
  ['an interim response', 'HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 204 No Content\r\n\r\n', 204, '', true],
  ['bare line feeds', 'HTTP/1.0 200 OK\nConnection: Keep-Alive\ncontent-length: 1\n\na', 200, 'a', true],
  ['a closing header', 'HTTP/1.1 503\r\nConnection: close\r\ncontent-length: 0\r\n\r\n', 503, '', false],
] as const)(
  'an HTTP response with %s is complete at its last byte, wherever it is split',
  ([, text, status, body, isPersistent]) => {
    const bytes = Buffer.from(text);
    for (let at = 0; at < bytes.length; at++) {
      const reader = new ResponseReader();
      expect([reader.add(bytes.subarray(0, at)), reader.add(bytes.subarray(at))]).toEqual([false, true]);
      expect([reader.status, reader.body, reader.isPersistent]).toEqual([status, body, isPersistent]);
    }
  },
);

test.for([
  ['status line', 'SSH-2.0\r\n\r\n'],
  ['content length', `${OK_STATUS_LINE}Content-Length: -1\r\n\r\n`],
  ['chunk size', `${OK_STATUS_LINE}Transfer-Encoding: chunked\r\n\r\nx\r\n`],
  ['end of a chunk', `${OK_STATUS_LINE}Transfer-Encoding: chunked\r\n\r\n1\r\nab\r\n`],
])('an HTTP response with an invalid %s is rejected', ([part, text]) => {
  expect(() => new ResponseReader().add(Buffer.from(text!))).toThrow(`invalid ${part}`);
});

async function serve(answer: (socket: Socket) => void) {
  const requests: string[][] = [];
  const server = createServer((socket) => {
    const connectionRequests = requests[requests.push([]) - 1]!;
    socket
      .on('data', (bytes) => connectionRequests.push(bytes.toString()) && answer(socket))
      .on('error', () => undefined);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const sender = new PlainHttpSender();
  onTestFinished(() => (sender.close(), void server.close()));
  const address = { host: '127.0.0.1', port: (server.address() as AddressInfo).port };
  const attempt = { onAbort: vi.fn(), markConnected: vi.fn(), markSending: vi.fn() };
  return { requests, attempt, address, send: () => sender.send(address, REQUEST, attempt) };
}

test('consecutive HTTP requests share one connection', async () => {
  const { requests, send } = await serve((socket) =>
    socket.write(`${OK_STATUS_LINE}content-length: 1\r\n\r\nx`),
  );
  expect([await send(), await send()]).toMatchObject(Array(2).fill({ status: 200, body: 'x' }));
  expect(requests.map(({ length }) => length)).toEqual([2]);
});

test('requests and responses are the same as with node:http', async () => {
  const response = `${OK_STATUS_LINE}ETag: "a: b"\r\nX-Two: 1\r\nx-two:2 \r\ncontent-length: 0\r\n\r\n`;
  const { requests, address } = await serve((socket) => socket.write(response));
  const headerSets = [
    {},
    { 'If-Match': '"1"' },
    { host: 'a' },
    { A: '1', a: '2' },
    { a: 'é' },
    { a: '1\r\nb: 2' },
  ];
  for (const method of ['GET', 'PUT', 'DELETE', 'HEAD'])
    for (const body of [undefined, 'é'])
      for (const headers of headerSets) {
        const exchange = async (sender?: PlainHttpSender) => [
          await sendOnce(address, { method, path: '/a?b', body, headers }, 60_000, sender).catch(String),
          requests.splice(0).flat().join(''),
        ];
        expect(await exchange(new PlainHttpSender())).toEqual(await exchange());
      }
});

test('an HTTP response without a length ends with its connection', async () => {
  const { requests, send } = await serve((socket) => socket.end(`${OK_STATUS_LINE}\r\nall`));
  expect([await send(), await send()]).toMatchObject(Array(2).fill({ status: 200, body: 'all' }));
  expect(requests).toHaveLength(2);
});

test.for([
  ['', 'socket hang up'],
  [`${OK_STATUS_LINE}content-length: 9\r\n\r\npart`, 'aborted'],
])('a request whose connection closes after %j fails, and is not sent again', async ([text, message]) => {
  const { requests, attempt, send } = await serve((socket) => socket.end(text!));
  await expect(send()).rejects.toMatchObject({ message, code: 'ECONNRESET' });
  expect(requests.flat()).toHaveLength(1);
  expect(attempt.markSending).toHaveBeenCalledOnce();
});

test('an HTTP request is not written if its deadline has passed while it connected', async () => {
  const { requests, attempt, send } = await serve((socket) => socket.end(`${OK_STATUS_LINE}\r\n`));
  attempt.markSending.mockImplementationOnce(() => {
    throw new Error('timeout');
  });
  await expect(send()).rejects.toThrow('timeout');
  await send();
  expect(requests.flat()).toHaveLength(1);
});
