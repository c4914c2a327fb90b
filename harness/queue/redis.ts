/**
 * A Redis server, by its URL, and BullMQ on it. Both packages are the user's to install, and are loaded here only.
 *
 * As BullMQ's documentation has it, a lost connection is made anew and commands wait for it (`maxRetriesPerRequest`
 * null); ours stops trying after a while, so that no campaign waits for ever.
 */
import type { Redis } from 'ioredis';

type Bull = typeof import('bullmq');

/** The server, or what is on it, can't be used; the message says what to do. */
export class QueueUnusable extends Error {
  override readonly name = 'QueueUnusable';
}

export interface Server {
  readonly bull: Bull;
  readonly client: Redis;
  /** Its address, without a password. */
  readonly shown: string;
  /** What the user should know of its settings. */
  readonly remark: string | undefined;
  /** Aborts with a `QueueUnusable` once the server was away for too long. */
  readonly lost: AbortSignal;
  close(): void;
}

/** How often and for how long the first connection is tried: who mistyped an address should not wait. */
const FIRST_TRIES = 3;
const CONNECT_MS = 5000;
/** A server that is restarted with a long log needs a while to be back, ms. */
const PATIENCE_MS = 60_000;
const LONGEST_PAUSE_MS = 2000;

/** Rejects with `QueueUnusable`. */
export async function openServer(url: string, patience = PATIENCE_MS): Promise<Server> {
  const shown = shownUrl(url);
  const { bull, redis } = await packages();
  const lost = new AbortController();
  let since: number | undefined;
  let isOpen = false;
  let last: unknown;
  const client = new redis.Redis(url, {
    lazyConnect: true,
    connectTimeout: CONNECT_MS,
    maxRetriesPerRequest: null,
    retryStrategy: (times) => {
      if (!isOpen) return times < FIRST_TRIES ? 200 * times : null;
      return performance.now() - (since ??= performance.now()) < patience
        ? Math.min(LONGEST_PAUSE_MS, 100 * 2 ** times)
        : null;
    },
  });
  client.on('error', (error) => (last = error));
  client.on('ready', () => (since = undefined));
  client.on('end', () => {
    if (!isOpen) return;
    const away = `Redis at ${shown} was away for ${Math.round(patience / 1000)} s: ${reasonOf(last, shown)}`;
    lost.abort(new QueueUnusable(away));
  });
  try {
    await client.connect();
    // Where the server refuses the database, the client would go on in database 0.
    if (client.options.db) await client.select(client.options.db);
    const info = await client.info();
    isOpen = true;
    return {
      bull,
      client,
      shown,
      remark: remarkOn(info),
      lost: lost.signal,
      close: () => {
        isOpen = false;
        client.disconnect();
      },
    };
  } catch (error) {
    client.disconnect();
    // A server without TLS takes a handshake for the start of a command, and waits for the rest.
    if (client.options.tls && String(last).includes('ETIMEDOUT'))
      throw new QueueUnusable(
        `Redis at ${shown}: no TLS handshake in ${CONNECT_MS / 1000} s; if it speaks no TLS there, say redis:// instead of rediss://; else a firewall may be between`,
      );
    throw new QueueUnusable(reasonOf(last ?? error, shown));
  }
}

async function packages(): Promise<{ bull: Bull; redis: Pick<typeof import('ioredis'), 'Redis'> }> {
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

/** Without a password. */
function shownUrl(url: string): string {
  const { hostname, port } = new URL(url);
  return `${hostname}:${port || 6379}`;
}

const REASONS: readonly (readonly [pattern: RegExp, said: string])[] = [
  [/ECONNREFUSED/, 'nothing answers there; is the server started, and the port right?'],
  [/ENOTFOUND|EAI_AGAIN/, 'there is no host of that name'],
  [/ETIMEDOUT|EHOSTUNREACH|ENETUNREACH/, 'it can’t be reached; a firewall may be between'],
  [
    /NOAUTH/,
    'it wants a password: redis://:PASSWORD@HOST:PORT, in FAULTLINE_QUEUE so that no list of processes shows it',
  ],
  [/WRONGPASS|invalid password|without any password/i, 'it refuses this user or password'],
  [/DB index/, 'it has no database of that number'],
  [/NOPERM/, 'this user may not do what BullMQ needs: all commands on keys bull:* and faultline:*'],
  [/wrong version number|EPROTO|packet length/i, 'it speaks no TLS there; say redis:// instead of rediss://'],
  [
    /self.signed|unable to (get|verify)|altname/i,
    'its certificate is not trusted; name the authority’s file in NODE_EXTRA_CA_CERTS',
  ],
  [/ECONNRESET|Connection is closed/, 'it closes the connection; if it speaks TLS, say rediss://'],
  [/OOM/, 'it is full: give it more memory (maxmemory), or take away what others left there'],
  [/MISCONF/, 'it can’t write to its disk, and takes nothing more until it can'],
  [/READONLY/, 'it is a replica, which takes no writes; name the primary'],
];

/** Why the server can't be used and what to do, in one line. */
export function reasonOf(error: unknown, shown: string): string {
  const { message = String(error), code = '' } = error as { message?: string; code?: string };
  const text = `${code} ${message}`;
  const said = REASONS.find(([pattern]) => pattern.test(text))?.[1];
  return `Redis at ${shown}: ${said === undefined ? message : `${said} (${message})`}`;
}

/** What BullMQ's documentation asks of a server's settings. */
function remarkOn(info: string): string | undefined {
  const field = (name: string): string | undefined => new RegExp(`^${name}:(.*?)\\r?$`, 'm').exec(info)?.[1];
  const policy = field('maxmemory_policy') ?? 'noeviction';
  if (Number(field('maxmemory') ?? 0) > 0 && policy !== 'noeviction')
    return `Redis drops keys when it is full (maxmemory-policy ${policy}); what it drops of this campaign is run again. Better: noeviction`;
  return undefined;
}
