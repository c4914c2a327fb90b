/** Follows each request between two nodes until its reply arrives, so that an explanation can name the ones that a fault interrupted. */
import { basename } from 'node:path';
import { crc32 } from 'node:zlib';
import { CLIENTS, type Link } from '../../../nemesis/host.ts';
import type { LoggedRequest, RequestLogContents } from '../../../nemesis/moments/requests.ts';
import { RequestNames, statementName } from '../../../nemesis/moments/request-names.ts';
import type { Origin } from '../../client/holds/hold.ts';
import type { Clock } from '../clock.ts';
import type { Descriptor } from '../descriptors.ts';
import { connectionKey } from './half-open.ts';
import type { ReportFate } from './outbox.ts';
import type { NetworkMoments } from './network-moments.ts';
import { socketTypeOf } from './sockets.ts';

const MAX_REQUESTS = 20_000;

interface Connection {
  readonly number: number;
  readonly names: RequestNames;
  readonly statements: RequestNames;
  /** The requests that have arrived since the last reply. */
  readonly unanswered: LoggedRequest[];
}

export class RequestLog {
  /** The origin of the write in progress. */
  origin: Origin | undefined;
  readonly #clock: Clock;
  readonly #moments: NetworkMoments;
  readonly #requests: LoggedRequest[] = [];
  /** Only the numbers leave the tracer, because a checksum could give a password away. */
  readonly #contents = new Map<string, number>();
  readonly #byKey = new Map<string, Connection>();
  readonly #bySocket = new WeakMap<Descriptor, Connection>();

  constructor(clock: Clock, moments: NetworkMoments) {
    this.#clock = clock;
    this.#moments = moments;
  }

  get contents(): RequestLogContents {
    return { requests: this.#requests };
  }

  onWrite(socket: Descriptor, { from, to }: Link, bytes: Buffer): ReportFate | undefined {
    if (from === CLIENTS || to === CLIENTS || !socketTypeOf(socket).isStream) return undefined;
    this.#moments.noteSend(from, socket, bytes);
    const { number, names, statements, unanswered } = this.#connectionOf(socket);
    if (!this.#moments.sends.hasConnected(socket))
      return this.#follow(unanswered.splice(0), 'answered', 'reply-lost');
    if (this.#requests.length === MAX_REQUESTS) return undefined;
    const name = names.next(bytes);
    const statement = statements.next(bytes);
    const checksum = `${name} ${bytes.length} ${crc32(bytes)}`;
    if (!this.#contents.has(checksum)) this.#contents.set(checksum, this.#contents.size);
    const { origin } = this;
    const request: LoggedRequest = {
      node: from,
      peer: to,
      connection: number,
      content: this.#contents.get(checksum)!,
      name,
      statement: statement === name ? undefined : statement,
      size: bytes.length,
      sent: this.#clock.now,
      at: this.#clock.now,
      outcome: 'lost',
      // An inherited origin may be the line that opened the connection.
      origin:
        origin === undefined || origin.isInherited ? undefined : `${basename(origin.file)}:${origin.line}`,
    };
    this.#requests.push(request);
    return (fate) => {
      this.#follow([request], 'arrived', 'lost')(fate);
      if (fate === 'ok') unanswered.push(request);
    };
  }

  #follow(
    requests: readonly LoggedRequest[],
    ifDelivered: LoggedRequest['outcome'],
    ifLost: LoggedRequest['outcome'],
  ): ReportFate {
    return (fate) => {
      for (const request of requests) {
        request.outcome = fate === 'ok' ? ifDelivered : ifLost;
        request.at = this.#clock.now;
      }
    };
  }

  #connectionOf(socket: Descriptor): Connection {
    if (!this.#bySocket.has(socket)) {
      const key = connectionKey(socket);
      if (!this.#byKey.has(key))
        this.#byKey.set(key, {
          number: this.#byKey.size,
          names: new RequestNames(),
          statements: new RequestNames(statementName),
          unanswered: [],
        });
      this.#bySocket.set(socket, this.#byKey.get(key)!);
    }
    return this.#bySocket.get(socket)!;
  }
}
