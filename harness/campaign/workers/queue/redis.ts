/**
 * Connects to a Redis server and loads BullMQ. Both packages are optional peer dependencies, loaded only here.
 *
 * As BullMQ requires, commands wait for a lost connection to return (`maxRetriesPerRequest: null`). A heartbeat limits
 * that wait, whether the connection is closed or the server is silent.
 */
import type { Redis } from 'ioredis';
import { GRACE_MS, unlessAborted } from '../../../../platform/node/grace.ts';
import { Heartbeat } from './heartbeat.ts';

type BullMq = typeof import('bullmq');

/** The server or its data cannot be used. The message says what to do. */
export class QueueUnusable extends Error {
  override readonly name = 'QueueUnusable';
}

export interface Server {
  readonly bull: BullMq;
  readonly client: Redis;
  /** The address without a password. */
  readonly displayUrl: string;
  /** A warning about the server's settings. */
  readonly warning: string | undefined;
  /** Aborts with a `QueueUnusable` when the server has not responded for too long. All connections are then closed. */
  readonly lostSignal: AbortSignal;
  /** Returns how long the server has not responded, ms. */
  silenceMs(): number;
  close(): void;
}

export interface ServerOptions {
  /**
   * How long the server may be unreachable or silent, ms. Defaults to a minute, enough for a restart with a long log.
   */
  readonly timeout?: number;
  /** The user's request to stop. It shortens `timeout` to a grace period. */
  readonly signal?: AbortSignal;
}

/** Number of attempts for the first connection. Kept low, because the address may be mistyped. */
const CONNECT_ATTEMPTS = 3;
const CONNECT_TIMEOUT_MS = 5000;
const FIRST_RESPONSE_MS = 20_000;
const MAX_RETRY_DELAY_MS = 2000;

/** Connects to the Redis server at `url`. Rejects with `QueueUnusable` if the server cannot be used. */
export async function openServer(url: string, options: ServerOptions = {}): Promise<Server> {
  const { timeout = 60_000, signal = new AbortController().signal } = options;
  const displayUrl = shownUrl(url);
  const { bull, redis } = await importQueuePackages();
  let isOpen = false;
  let lastError: unknown;
  const client = new redis.Redis(url, {
    lazyConnect: true,
    connectTimeout: CONNECT_TIMEOUT_MS,
    // Keep this timeout short, because an unresponsive server never acknowledges a disconnect.
    disconnectTimeout: 200,
    maxRetriesPerRequest: null,
    retryStrategy: (times) => {
      if (isOpen) return Math.min(MAX_RETRY_DELAY_MS, 100 * 2 ** times);
      return times < CONNECT_ATTEMPTS ? 200 * times : null;
    },
  });
  client.on('error', (error) => (lastError = error));
  const connections = trackDuplicates(client);
  const limit = Math.min(timeout, FIRST_RESPONSE_MS);
  const timerController = new AbortController();
  const timer = setTimeout(() => timerController.abort(), limit);
  let info: string | undefined;
  try {
    info = await unlessAborted(connect(client), AbortSignal.any([signal, timerController.signal]));
  } catch (error) {
    // A server without TLS treats the handshake as the start of a command, and waits for the rest.
    if (client.options.tls && String(lastError).includes('ETIMEDOUT'))
      throw new QueueUnusable(
        `Redis at ${displayUrl}: no TLS handshake within ${CONNECT_TIMEOUT_MS / 1000} s; use redis:// instead of rediss:// if the server has no TLS, or check for a firewall`,
      );
    throw new QueueUnusable(describeConnectionError(lastError ?? error, displayUrl));
  } finally {
    clearTimeout(timer);
    if (info === undefined) client.disconnect();
  }
  if (info === undefined)
    throw new QueueUnusable(
      `Redis at ${displayUrl} did not respond within ${limit / 1000} s; it may be frozen or still loading`,
    );
  isOpen = true;
  const lost = new AbortController();
  const close = (): void => {
    isOpen = false;
    heartbeat.stop();
    for (const connection of connections) connection.disconnect();
  };
  const heartbeat = new Heartbeat(
    () => client.ping().then(() => (lastError = undefined)),
    () => (signal.aborted ? Math.min(timeout, GRACE_MS) : timeout),
    () => {
      const seconds = Math.round(heartbeat.silenceMs / 1000);
      const failureText =
        lastError === undefined
          ? `did not respond for ${seconds} s`
          : `was unreachable for ${seconds} s: ${describeConnectionError(lastError, displayUrl)}`;
      lost.abort(new QueueUnusable(`Redis at ${displayUrl} ${failureText}`));
      close();
    },
  );
  return {
    bull,
    client,
    displayUrl,
    warning: settingsWarning(info),
    lostSignal: lost.signal,
    silenceMs: () => heartbeat.silenceMs,
    close,
  };
}

/** Resolves with the server's `INFO`. */
async function connect(client: Redis): Promise<string> {
  await client.connect();
  // If the server refused the database, the client would silently continue in database 0.
  if (client.options.db) await client.select(client.options.db);
  return client.info();
}

/** Returns the open connections: `client`, and the copies that BullMQ makes for its blocking commands. */
function trackDuplicates(client: Redis): ReadonlySet<Redis> {
  const connections = new Set([client]);
  const duplicate = client.duplicate.bind(client);
  client.duplicate = ((...args: Parameters<Redis['duplicate']>) => {
    const copy = duplicate(...args) as Redis;
    connections.add(copy);
    copy.on('end', () => connections.delete(copy)).on('connecting', () => connections.add(copy));
    return copy;
  }) as Redis['duplicate'];
  return connections;
}

async function importQueuePackages(): Promise<{
  bull: BullMq;
  redis: Pick<typeof import('ioredis'), 'Redis'>;
}> {
  try {
    const [bull, redis] = await Promise.all([import('bullmq'), import('ioredis')]);
    return { bull, redis };
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ERR_MODULE_NOT_FOUND') throw error;
    throw new QueueUnusable(
      '--queue needs BullMQ, which is not installed with Faultline: npm install bullmq ioredis',
    );
  }
}

/** Formats the server's address for messages, without the password. */
function shownUrl(url: string): string {
  const { hostname, port } = new URL(url);
  return `${hostname}:${port || 6379}`;
}

const ERROR_ADVICE: readonly (readonly [pattern: RegExp, said: string])[] = [
  [/ECONNREFUSED/, 'connection refused; check that the server is running and the port is correct'],
  [/ENOTFOUND|EAI_AGAIN/, 'unknown host name'],
  [/ETIMEDOUT|EHOSTUNREACH|ENETUNREACH/, 'unreachable; a firewall may be blocking the connection'],
  [
    /NOAUTH/,
    'a password is required: set FAULTLINE_QUEUE to redis://:PASSWORD@HOST:PORT, which keeps it out of the process list',
  ],
  [/WRONGPASS|invalid password|without any password/i, 'wrong user name or password'],
  [/DB index/, 'no database with that number'],
  [
    /NOPERM/,
    'this user lacks the permissions that BullMQ needs: all commands on the keys bull:* and faultline:*',
  ],
  [
    /wrong version number|EPROTO|packet length/i,
    'the server does not use TLS; use redis:// instead of rediss://',
  ],
  [
    /self.signed|unable to (get|verify)|altname/i,
    'the certificate is not trusted; set NODE_EXTRA_CA_CERTS to the CA file',
  ],
  [/ECONNRESET|Connection is closed/, 'the server closed the connection; if it uses TLS, use rediss://'],
  [/OOM/, 'the server is out of memory; raise maxmemory or delete unused keys'],
  [/MISCONF/, 'the server cannot write to its disk and rejects writes'],
  [/READONLY/, 'the server is a read-only replica; connect to the primary'],
];

/** Returns one line that says why the server cannot be used and what to do. */
export function describeConnectionError(error: unknown, displayUrl: string): string {
  const { message = String(error), code = '' } = error as { message?: string; code?: string };
  const text = `${code} ${message}`;
  const advice = ERROR_ADVICE.find(([pattern]) => pattern.test(text))?.[1];
  return `Redis at ${displayUrl}: ${advice === undefined ? message : `${advice} (${message})`}`;
}

/** Returns a warning if the server's settings differ from those that BullMQ requires. */
function settingsWarning(info: string): string | undefined {
  const field = (name: string): string | undefined => new RegExp(`^${name}:(.*?)\\r?$`, 'm').exec(info)?.[1];
  const policy = field('maxmemory_policy') ?? 'noeviction';
  if (Number(field('maxmemory') ?? 0) > 0 && policy !== 'noeviction')
    return `Redis evicts keys when it is full (maxmemory-policy ${policy}), so parts of this campaign may run twice; use noeviction`;
  return undefined;
}
