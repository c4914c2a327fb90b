/** The operations of the workload `watch`. A position is a revision. */
import { request, type ClientRequest, type IncomingMessage } from 'node:http';
import type { Invocation, Json, NodeId } from '../../contract.ts';
import type { ProgramEnv } from '../../program.ts';
import type { Attempt } from '../kit/attempt.ts';
import type { Outcome } from '../kit/outcome.ts';
import { decodeElement } from '../kit/store.ts';
import { isAtLeast } from '../kit/version.ts';
import { definePerRunState } from '../kit/run-state.ts';
import { PROGRESS_REQUEST } from './forms.ts';
import { CLIENT_PORT, httpRequest, tokenByMember, type Gateway } from './gateway.ts';
import {
  compactionRequest,
  fromBase64,
  toBase64,
  fieldOf,
  putRequest,
  putStep,
  deleteRequest,
  revisionOf,
  transactionRequest,
} from './requests.ts';

const KEY_PREFIX = 'watch/';
/** The end of the watched key range: the first key that sorts after all keys with the watch prefix. */
const PREFIX_END = 'watch0';

/** The open streams by name. They belong to no client, because a client is replaced after a timeout. */
const streams = definePerRunState(() => new Map<string, WatchStream>());

export async function performOnStream(
  { f, key = '', value = null }: Invocation,
  env: ProgramEnv,
  gateway: Gateway,
  attempt: Attempt,
): Promise<Outcome> {
  const ok = (result: Json): Outcome => ({ kind: 'ok', value: result });
  const position = (response: Json): Outcome => ok(Number(revisionOf(response)));
  const stream = streams().get(key);
  switch (f) {
    case 'put':
      return position(await gateway.post(putRequest(KEY_PREFIX + key, String(value)), attempt, true));
    case 'batch': {
      const puts = (value as readonly (readonly string[])[]).map(([name, text]) =>
        putStep(KEY_PREFIX + name, text!),
      );
      return position(await gateway.post(transactionRequest([], puts), attempt, true));
    }
    case 'delete': {
      const response = await gateway.post(deleteRequest(KEY_PREFIX + key), attempt, true);
      return fieldOf(response, 'deleted') === null ? ok(null) : position(response);
    }
    case 'trim':
      await gateway.postAsRoot(compactionRequest(Number(value)), attempt);
      return { kind: 'ok' };
    case 'open': {
      const token = await gateway.token(attempt);
      attempt.onAbort(() => undefined); // throws after the deadline
      const node = attempt.node!;
      const asksForProgress =
        gateway.drawForm() === PROGRESS_REQUEST && isAtLeast(env.versionOf?.(node), '3.4');
      const openedStream = new WatchStream(env, node, {
        from: Number(fieldOf(value, 'from')),
        token,
        asksForProgress,
      });
      attempt.onAbort(() => openedStream.close());
      await openedStream.whenCreated;
      attempt.markConnected();
      streams().set(key, openedStream);
      return { kind: 'ok' };
    }
    case 'close':
      stream?.close();
      streams().delete(key);
      return { kind: 'ok' };
    default:
      if (stream === undefined) return { kind: 'declined', error: 'the stream is not open' };
      attempt.node = stream.node;
      return ok(stream.takeItems());
  }
}

interface WatchOptions {
  readonly from: number;
  readonly token: string | undefined;
  /** If true, a progress request follows the request that creates the watch. */
  readonly asksForProgress: boolean;
}

/** One watch. Its socket is read only in `takeItems`, so a watcher that does not poll exerts backpressure on the member. */
class WatchStream {
  readonly node: NodeId;
  /** Resolves when the member has created the watch. */
  readonly whenCreated: Promise<void>;
  readonly #request: ClientRequest;
  #response: IncomingMessage | undefined;
  #items: Json[] = [];
  #partialLine = '';
  #hasEnded = false;

  constructor(env: ProgramEnv, node: NodeId, { from, token, asksForProgress }: WatchOptions) {
    this.node = node;
    // Revision 0 would mean the current revision.
    const range = {
      key: toBase64(KEY_PREFIX),
      range_end: toBase64(PREFIX_END),
      start_revision: Math.max(1, from),
    };
    const body = { create_request: { ...range, progress_notify: true } };
    const { body: text, ...message } = httpRequest(env, node, { path: '/v3/watch', body }, token);
    this.#request = request({ ...env.reach(node, CLIENT_PORT), ...message, agent: false });
    this.whenCreated = new Promise((resolve, reject) => {
      const ended = (error: Error): void => {
        this.#read();
        this.#endStream({ ended: true });
        reject(error);
      };
      this.#request.on('socket', (socket) => socket.unref());
      this.#request.on('error', ended).on('close', () => ended(new Error('the watch was closed')));
      this.#request.on('response', (response) => {
        this.#response = response.setEncoding('utf8').on('error', ended);
        const confirm = (): void => {
          const first = this.#read()[0];
          if (first === undefined) return;
          response.off('readable', confirm);
          const result = fieldOf(first, 'result');
          if (fieldOf(result, 'created') === true && fieldOf(result, 'canceled') !== true) return resolve();
          tokenByMember().delete(node);
          reject(new Error(String(fieldOf(result, 'cancel_reason') ?? JSON.stringify(first))));
        };
        response.on('readable', confirm);
      });
    });
    this.#request.end(asksForProgress ? `${text}\n${JSON.stringify({ progress_request: {} })}` : text);
  }

  /** Returns what has arrived since the last call. */
  takeItems(): readonly Json[] {
    this.#read();
    return this.#items.splice(0);
  }

  close(): void {
    this.#request.destroy();
  }

  /** Converts the buffered messages to items, and returns the messages. */
  #read(): readonly Json[] {
    const lines = (this.#partialLine + ((this.#response?.read() as string | null) ?? '')).split('\n');
    this.#partialLine = lines.pop()!;
    const messages = lines.map(decodeElement);
    for (const message of messages) this.#convertResponse(fieldOf(message, 'result'));
    return messages;
  }

  #convertResponse(result: Json): void {
    const events = fieldOf(result, 'events');
    const oldest = Number(fieldOf(result, 'compact_revision'));
    if (this.#hasEnded) return;
    if (oldest > 0) this.#endStream({ ended: true, oldest });
    else if (result === null || fieldOf(result, 'canceled') === true) this.#endStream({ ended: true });
    else if (Array.isArray(events)) this.#items.push(events.map(parseWatchEvent));
    else if (fieldOf(result, 'created') !== true) this.#items.push({ progress: Number(revisionOf(result)) });
  }

  #endStream(item: Json): void {
    if (!this.#hasEnded) this.#items.push(item);
    this.#hasEnded = true;
  }
}

function parseWatchEvent(event: Json) {
  const kv = fieldOf(event, 'kv');
  return {
    position: Number(fieldOf(kv, 'mod_revision')),
    key: fromBase64(fieldOf(kv, 'key')).slice(KEY_PREFIX.length),
    value: fieldOf(event, 'type') === 'DELETE' ? null : fromBase64(fieldOf(kv, 'value')),
  };
}
