/** Tests what real loopback cannot show: faults, names, virtual time, and what a run records. */
import { once } from 'node:events';
import http from 'node:http';
import net from 'node:net';
import { describe, expect, test } from 'vitest';
import { WebSocket, WebSocketServer } from 'ws';
import { simulate, type Simulation } from '../testing/simulate.ts';
import { isKnownStreamBinding, streams } from './layout.ts';

const LINKS = [
  { from: 'n1', to: 'n2' },
  { from: 'n2', to: 'n1' },
];
type Script = (simulation: Simulation) => Promise<unknown>;

/** n1 runs `server` and n2 runs `client`, for 200 s. */
function pair(
  server: () => unknown,
  client: () => unknown,
  script?: Script,
  settings = {},
): Promise<Simulation> {
  const whole: Script = async (simulation) => (await script?.(simulation), simulation.until(200_000));
  return simulate(({ id }) => (id === 'n1' ? server() : client()), whole, { nodes: 2, settings });
}

/** n2 connects at 1 s and writes at 3 s. Returns what each side saw, and in which second. */
async function eventsWith(script: Script, options = {}): Promise<string> {
  const seen: Record<string, string[]> = { n1: [], n2: [] };
  const watch = (id: string, socket: net.Socket): void => {
    for (const event of ['connect', 'data', 'end', 'error'])
      socket.on(event, (error) =>
        seen[id]!.push(`${error?.code ?? event}@${Math.floor(performance.now() / 1000)}`),
      );
  };
  const connect = (): void => {
    const socket = net.connect({ host: 'n1', port: 80, ...options });
    watch('n2', socket);
    setTimeout(() => socket.writable && socket.write('SET lock'), 2000);
  };

  await pair(
    () => net.createServer((socket) => watch('n1', socket)).listen(80),
    () => setTimeout(connect, 1000),
    script,
  );
  return `${seen['n1']!.join(' ')} | ${seen['n2']!.join(' ')}`;
}

describe('faults', () => {
  test.each([
    ['stall', 2000, 9000, 'data@9 | connect@1'],
    ['discard', 2000, 9000, 'data@9 | connect@1'],
    ['reset', 2000, 9000, 'ECONNRESET@2 | connect@1 ECONNRESET@2'],
    ['reset', 500, 9000, ' | ECONNREFUSED@1'],
    ['stall', 500, 9000, 'data@9 | connect@9'],
    ['stall', 500, 150_000, ' | ETIMEDOUT@128'],
  ] as const)('a partition of mode %s from %i to %i ms', async (mode, from, to, expected) => {
    const events = await eventsWith(async ({ host, until }) => {
      await until(from).then(() => host.cut(LINKS, mode));
      await until(to).then(() => host.heal(LINKS));
    });
    expect(events).toBe(expected);
  });

  test('keep-alive probes notice a silent partition', async () => {
    const cut: Script = ({ host, until }) => until(4000).then(() => host.cut(LINKS, 'stall'));
    expect(await eventsWith(cut)).toBe('data@3 | connect@1');
    expect(await eventsWith(cut, { keepAlive: true, keepAliveInitialDelay: 5000 })).toBe(
      'data@3 | connect@1 ETIMEDOUT@19',
    );
  });

  test('a crash closes connections, resets those with unread data, and refuses new ones', async () => {
    const crashAt =
      (ms: number): Script =>
      ({ host, until }) =>
        until(ms).then(() => host.crash('n1'));
    const pauseFirst: Script = async (simulation) => {
      await simulation.until(500).then(() => simulation.host.pause('n1'));
      await crashAt(5000)(simulation);
    };
    expect(await eventsWith(crashAt(2000))).toBe(' | connect@1 end@2');
    expect(await eventsWith(pauseFirst)).toBe(' | connect@1 ECONNRESET@5');
    expect(await eventsWith(crashAt(500))).toBe(' | ECONNREFUSED@1');
  });

  test.each<[string, Script, string]>([
    ['no fault', async () => {}, 'data@3 | connect@1'],
    ['a crash', ({ host }) => host.crash('n2'), 'end@3 | connect@1'],
    ['a pause', ({ host }) => host.pause('n2'), ' | connect@1'],
    ['a reset', ({ host }) => host.cut(LINKS, 'reset'), 'ECONNRESET@3 | connect@1 ECONNRESET@3'],
  ])('%s just before a request', async (_, strike, expected) => {
    const events = await eventsWith(async (simulation) => {
      const moment = { when: 'before', operation: 'send', request: 'set*' } as const;
      const held = await simulation.host.holdAt(moment, new AbortController().signal);
      await strike(simulation);
      await held!.release();
    });
    expect(events).toBe(expected);
  });

  test('loss, duplication and reordering only delay the bytes', async () => {
    const lines = Array.from({ length: 200 }, (_, index) => `${index},`.repeat(index * 5));
    let received = '';
    let time = 0;
    const take = (bytes: Buffer): void => void ((received += String(bytes)), (time = performance.now()));
    const send = (socket = net.connect(80, 'n1')): void =>
      lines.forEach((line, at) => setTimeout(() => socket.write(line), at));

    await pair(() => net.createServer((socket) => socket.on('data', take)).listen(80), send, undefined, {
      loss: 0.3,
      duplicate: 0.3,
      reorder: 0.3,
    });
    expect(received === lines.join('')).toBe(true);
    expect(time).toBeGreaterThan(400);
  });
});

test('nothing reaches a real listener, and an outside host is named as such', async () => {
  const arrivals: unknown[] = [];
  const real = net.createServer((socket) => (arrivals.push(socket.remotePort), socket.destroy()));
  await once(real.listen(0, '127.0.0.1'), 'listening');
  const { port } = real.address() as net.AddressInfo;

  const errors: string[] = [];
  const note = (error: Error): number => errors.push(((error.cause as Error | undefined) ?? error).message);
  await simulate(() => {
    for (const host of ['127.0.0.1', 'localhost', 'n1']) {
      net.connect({ host, port, autoSelectFamily: true }).on('error', note);
      http.get({ host, port }).on('error', note);
      fetch(`http://${host}:${port}`).catch(note);
    }
    net.connect(port, 'n2.localhost').on('error', note);
  });
  // Connections are accepted in order, so any from the simulation would come before this one.
  await once(net.connect(port, '127.0.0.1').resume(), 'close');
  real.close();

  expect(arrivals).toHaveLength(1);
  expect(errors.filter((text) => text.includes('ECONNREFUSED'))).toHaveLength(9);
  expect(errors).toContain(
    'getaddrinfo ENOTFOUND n2.localhost: this host is outside the simulation, whose hosts are n1, localhost',
  );
});

test('each node has its own ports and default agent, and localhost is private', async () => {
  const seen: string[] = [];
  await simulate(
    ({ id, peers }) => {
      const note = ({ code }: NodeJS.ErrnoException): number => seen.push(`${id} ${code}`);
      http
        .createServer((_, response) => response.end(id))
        .listen(80, 'localhost', () => net.createServer().listen(80).on('error', note));
      const get = (host: string): unknown =>
        http
          .get({ host }, (response) => response.on('data', (text) => seen.push(`${id} got ${text}`)))
          .on('error', note);
      setTimeout(() => ['localhost', ...peers].forEach(get), id === 'n1' ? 100 : 200);
    },
    undefined,
    { nodes: 2 },
  );
  expect(seen.sort().join()).toBe(
    'n1 EADDRINUSE,n1 ECONNREFUSED,n1 got n1,n2 EADDRINUSE,n2 ECONNREFUSED,n2 got n2',
  );
});

test.each([
  ['GET / HTTP/1.1\r\nHost: n1\r\n\r\n', /200 OK\r\nDate: Tue, 01 Jan 2030 00:00:00 GMT.* closed at [56]$/s],
  ['GET / HTTP/1.1\r\n', /408 Request Timeout.* closed at 90$/s],
])('an HTTP server keeps virtual time after %j', async (request, expected) => {
  let seen = '';
  await pair(
    () => http.createServer({ keepAliveTimeout: 5000 }, (_, response) => response.end()).listen(80),
    () =>
      net
        .connect(80, 'n1')
        .on('data', (bytes) => (seen += String(bytes)))
        .on('close', () => (seen += ` closed at ${Math.floor(performance.now() / 1000)}`))
        .write(request),
  );
  expect(seen).toMatch(expected);
});

test.each<[string, http.RequestListener]>([
  ['a handler', () => expect.unreachable()],
  ['a listener for the body', (request) => request.on('data', () => expect.unreachable())],
])('an exception in %s ends only the server', async (_, handler) => {
  const post = (): void => {
    const request = http.request('http://n1', { method: 'POST' }).on('error', () => {});
    request.flushHeaders();
    setTimeout(() => request.end('body'), 50);
  };
  const { ends } = await pair(() => http.createServer(handler).listen(80), post);
  expect(ends).toEqual([expect.stringMatching(/^n1 exited: AssertionError/)]);
});

test('a run records connections, requests and frames, but no query', async () => {
  const { messages } = await pair(
    () => new WebSocketServer({ port: 80 }),
    async () => {
      const socket = new WebSocket('ws://n1/room?token=hidden');
      await once(socket, 'open');
      for (const data of ['hello', '{"add":1}', Buffer.alloc(300)]) socket.send(data);
    },
    ({ host, until }) => until(100).then(() => host.cut(LINKS, 'reset')),
  );
  expect(messages).toMatchInlineSnapshot(`
    [
      "n2→n1 ok {"type":"tcp connect","ports":"32768→80"}",
      "n1→n2 ok {"type":"tcp accept","ports":"32768→80"}",
      "n2→n1 ok {"type":"GET /room"}",
      "n1→n2 ok {"type":"HTTP 101"}",
      "n2→n1 ok {"type":"ws message","text":"hello"}",
      "n2→n1 ok {"type":"ws message","json":{"add":1}}",
      "n2→n1 ok {"type":"ws binary","size":300}",
      "n2→n1 cut {"type":"tcp broken","ports":"32768→80","error":"ECONNRESET"}",
    ]
  `);
});

test('an unknown layout of Node.js is not accepted', () => {
  const { kBytesWritten: _, ...renamed } = streams;
  const layouts = [streams, undefined, renamed, { ...streams, streamBaseState: new Int32Array(9) }];
  expect(layouts.map(isKnownStreamBinding)).toEqual([true, false, false, false]);
});
