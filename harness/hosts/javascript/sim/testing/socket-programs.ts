/**
 * Generates programs in which a client and a server use sockets. A program is a list of steps, each of which one side takes when
 * the previous step has had all its effects. Both sides log every event, so that two runs can be compared.
 */
import { createHash } from 'node:crypto';
import type { EventEmitter } from 'node:events';
import http from 'node:http';
import net from 'node:net';
import { WebSocket as LibrarySocket, WebSocketServer } from 'ws';
import { randomStream } from '../../../../../nemesis/random.ts';

export type Side = 'client' | 'server';
export type Step = readonly [side: Side, action: string, size: number];

/** Larger than the buffers of any kernel. */
const FLOOD_BYTES = 24 * 1024 * 1024;
const SIZES = [1, 30, 3000, 70_000, 600_000];
const PATTERN = Buffer.from(Array.from({ length: 251 }, (_, index) => index));
const bytesOf = (size: number): Buffer => Buffer.alloc(size, PATTERN);

export class Log {
  readonly #lines: string[] = [];
  #data: { readonly hash: ReturnType<typeof createHash>; size: number } | undefined;

  get lines(): readonly string[] {
    return [...this.#lines];
  }

  add(...words: unknown[]): void {
    this.#data = undefined;
    this.#lines.push(words.map(textOf).join(' '));
  }

  /** TCP keeps no boundaries, so consecutive chunks make one line. */
  addData(bytes: Uint8Array): void {
    if (this.#data !== undefined) this.#lines.pop();
    const data = (this.#data ??= { hash: createHash('md5'), size: 0 });
    data.size += bytes.length;
    this.#lines.push(`data ${data.size} ${data.hash.update(bytes).copy().digest('hex')}`);
  }

  watch<T extends EventEmitter>(name: string, emitter: T, events: string): T {
    for (const event of events.split(' '))
      emitter.on(event, (first: Buffer) =>
        event === 'data' ? this.addData(first) : this.add(name, event, first),
      );
    return emitter;
  }
}

function textOf(value: unknown): string {
  if (!(value instanceof Error)) return typeof value === 'object' ? '' : String(value ?? '');
  const { name, code, syscall, message, cause } = value as NodeJS.ErrnoException;
  return [name, code, syscall, message.replace(/ [\d.]+:\d+$/, ''), textOf(cause)].join('/');
}

export interface Actor {
  /** An action does nothing if it does not fit the state of its side. */
  readonly actions: { readonly [name: string]: (size: number) => unknown };
  readonly server?: net.Server;
}

interface Setting {
  readonly log: Log;
  /** Selects one of two configurations. */
  readonly variant: boolean;
  readonly address: () => { readonly host: string; readonly port: number };
}

const urlOf = (scheme: string, { address }: Setting): string =>
  `${scheme}://${address().host}:${address().port}/path?query`;

function tcpActions(log: Log, current: () => net.Socket | undefined): Actor['actions'] {
  // How much of a large write gets out before the reset comes back depends on the kernel's buffers.
  const write = (size: number): unknown =>
    current()?.write(bytesOf(current()!.readableEnded ? 1 : size), (error) => log.add('written', error));
  return {
    write,
    flood: () => log.add('has room', write(FLOOD_BYTES)),
    text: () => current()?.write('größe', 'latin1'),
    end: () => current()?.end(),
    destroy: () => current()?.destroy(),
    reset: () => current()?.resetAndDestroy(),
    pause: () => current()?.pause(),
    resume: () => current()?.resume(),
    timeout: () => current()?.setTimeout(2, () => current()!.setTimeout(0)),
    state: () => log.add(current()?.readyState, current()?.bytesRead, current()?.bytesWritten),
  };
}

const TCP_EVENTS = 'connect ready data end finish timeout error close';

function tcpServer({ log, variant }: Setting): Actor {
  let socket: net.Socket | undefined;
  const server = net.createServer({ allowHalfOpen: variant, noDelay: true }, (accepted) => {
    log.add('accepted');
    socket = log.watch('socket', accepted, TCP_EVENTS);
  });
  return { server, actions: tcpActions(log, () => socket) };
}

function tcpClient({ log, variant, address }: Setting): Actor {
  let socket: net.Socket | undefined;
  const open = (): void => {
    if (socket?.destroyed !== false)
      socket = log.watch(
        'socket',
        net.connect({ ...address(), allowHalfOpen: variant, noDelay: true }),
        TCP_EVENTS,
      );
  };
  return { actions: { open, ...tcpActions(log, () => socket) } };
}

function httpServer({ log, variant }: Setting): Actor {
  let latest: http.ServerResponse | undefined;
  const used: net.Socket[] = [];
  const server = http.createServer({ keepAliveTimeout: 600_000 }, (request, response) => {
    if (!used.includes(request.socket)) used.push(log.watch('socket', request.socket, 'close'));
    // `fetch` sends this header only to hosts that it trusts, such as loopback.
    const headers = Object.keys(request.headers).filter((name) => name !== 'sec-fetch-mode');
    log.add(request.method, request.url, headers.join(), 'on connection', used.indexOf(request.socket));
    log.watch('request', request, 'data end error');
    latest = log.watch('response', response, 'finish close error');
    if (variant) response.setHeader('Date', 'today');
  });

  const pending = (): http.ServerResponse | undefined =>
    latest?.writableEnded || latest?.destroyed ? undefined : latest;
  const actions: Actor['actions'] = {
    write: (size) => pending()?.write(bytesOf(size)),
    end: (size) => pending()?.req.complete && pending()!.end(bytesOf(size)),
    destroy: () => used.at(-1)?.destroy(),
    reset: () => used.at(-1)?.resetAndDestroy(),
    timeout: () => pending()?.setTimeout(2),
  };
  return { server, actions };
}

function httpClient(setting: Setting): Actor {
  const { log, variant } = setting;
  const agent = new http.Agent({ keepAlive: variant });
  let request: http.ClientRequest | undefined;
  const pending = (): http.ClientRequest | undefined => (request?.destroyed ? undefined : request);
  const unfinished = (): http.ClientRequest | undefined => (request?.writableEnded ? undefined : pending());

  const open = (size: number): void => {
    if (pending()) return;
    request = http.request(urlOf('http', setting), { agent, method: 'POST' }, (response) => {
      log.add(response.statusCode, Object.keys(response.headers).join(), request!.reusedSocket);
      log.watch('response', response, 'data end error close');
    });
    log.watch('request', request, 'finish timeout error close');
    if (size === 1) request.flushHeaders();
    else request.end(bytesOf(size));
  };
  const actions: Actor['actions'] = {
    open,
    write: (size) => unfinished()?.write(bytesOf(size)),
    end: () => unfinished()?.end(),
    destroy: () => pending()?.destroy(),
    timeout: () => pending()?.setTimeout(2, () => request!.destroy(new Error('too slow'))),
  };
  return { actions };
}

function fetchClient(setting: Setting): Actor {
  const { log, variant } = setting;
  let pending: AbortController | undefined;

  async function open(size: number): Promise<void> {
    if (pending) return;
    const { signal } = (pending = new AbortController());
    try {
      const response = await fetch(urlOf('http', setting), {
        signal,
        ...(variant && { method: 'PUT', body: bytesOf(size) }),
      });
      log.add(response.status, [...response.headers.keys()].join(), response instanceof Response);
      for await (const chunk of response.body!) log.addData(chunk as Uint8Array);
      log.add('complete');
    } catch (error) {
      log.add(error);
    }
    pending = undefined;
  }
  const timeout = (): void => {
    const controller = pending;
    const signal = AbortSignal.timeout(2);
    signal.addEventListener('abort', () => controller?.abort(signal.reason));
  };
  return { actions: { open, timeout, destroy: () => pending?.abort() } };
}

function watchWebSocket(log: Log, socket: LibrarySocket): LibrarySocket {
  socket.binaryType = 'arraybuffer';
  socket.onopen = () => log.add('open');
  socket.onerror = ({ error }) => log.add('error', error);
  socket.onclose = ({ code, reason, wasClean }) => log.add('close', code, reason, wasClean);
  socket.onmessage = ({ data }) => (
    log.add('message', typeof data),
    log.addData(Buffer.from(data as string))
  );
  return socket;
}

function webSocketActions(current: () => LibrarySocket | undefined): Actor['actions'] {
  const open = (): LibrarySocket | undefined =>
    current()?.readyState === LibrarySocket.OPEN ? current() : undefined;
  return {
    write: (size) => open()?.send(bytesOf(size)),
    text: (size) => open()?.send('ß'.repeat(size)),
    end: () => open()?.close(4000, 'done'),
    destroy: () => open()?.terminate?.(),
  };
}

function webSocketServer({ log, variant }: Setting): Actor {
  let latest: { readonly socket: LibrarySocket; readonly tcp: net.Socket } | undefined;
  const server = http.createServer();
  new WebSocketServer({ server, perMessageDeflate: variant }).on('connection', (socket, request) => {
    log.add('accepted', request.url);
    latest = { socket: watchWebSocket(log, socket), tcp: request.socket };
  });
  return {
    server,
    actions: { ...webSocketActions(() => latest?.socket), reset: () => latest?.tcp.resetAndDestroy() },
  };
}

const webSocketClient =
  (classOf: () => typeof LibrarySocket) =>
  (setting: Setting): Actor => {
    let socket: LibrarySocket | undefined;
    const open = (): void => {
      if (socket?.readyState !== LibrarySocket.OPEN)
        socket = watchWebSocket(setting.log, new (classOf())(urlOf('ws', setting)));
    };
    return { actions: { open, ...webSocketActions(() => socket) } };
  };

export const PROTOCOLS = {
  net: { server: tcpServer, client: tcpClient },
  http: { server: httpServer, client: httpClient },
  fetch: { server: httpServer, client: fetchClient },
  ws: { server: webSocketServer, client: webSocketClient(() => LibrarySocket) },
  WebSocket: {
    server: webSocketServer,
    client: webSocketClient(() => Reflect.get(globalThis, 'WebSocket') as unknown as typeof LibrarySocket),
  },
} as const;

export interface Program {
  readonly protocol: keyof typeof PROTOCOLS;
  readonly variants: Readonly<Record<Side, boolean>>;
  readonly steps: readonly Step[];
}

const ACTIONS = 'open open open write write write text end end end destroy reset timeout state'.split(' ');

export function drawProgram(protocol: Program['protocol'], seed: number): Program {
  const random = randomStream(seed, protocol);
  const pick = <T>(choices: readonly T[]): T => choices[random.int(choices.length)]!;

  const steps: Step[] = [['client', 'open', pick(SIZES)]];
  if (random.int(8) === 0)
    steps.push(['server', 'pause', 0], ['client', 'flood', 0], ['server', 'resume', 0]);
  while (steps.length < 24) {
    const action = pick(ACTIONS);
    steps.push([action === 'open' ? 'client' : pick(['client', 'server']), action, pick(SIZES)]);
  }
  return { protocol, variants: { client: pick([false, true]), server: pick([false, true]) }, steps };
}
