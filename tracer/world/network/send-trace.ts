/** Names and counts what nodes write to each other on TCP connections. */
import { RequestNames } from '../../../nemesis/moments/request-names.ts';
import { ANY_REQUEST, type SendKind } from '../../../nemesis/moments/sends.ts';
import type { Descriptor } from '../descriptors.ts';
import { connectionKey } from './half-open.ts';

/** The first words of a request may be data. */
const MAX_KINDS = 500;

export class SendTrace {
  /** The inodes of the sockets that have connected, not accepted. */
  readonly #openers = new Set<string>();
  readonly #connections = new WeakMap<Descriptor, string>();
  readonly #names = new WeakMap<Descriptor, RequestNames>();
  readonly #lastRequests = new Map<string, string>();
  readonly #kinds = new Map<string, SendKind>();

  onConnect({ inode }: Descriptor): void {
    this.#openers.add(inode);
  }

  hasConnected({ inode }: Descriptor): boolean {
    return this.#openers.has(inode);
  }

  add(node: string, socket: Descriptor, bytes: Buffer): SendKind {
    const connection = this.#connections.getOrInsertComputed(socket, () => connectionKey(socket));
    const side = this.hasConnected(socket) ? 'request' : 'replyTo';
    if (side === 'request') {
      if (!this.#names.has(socket)) this.#names.set(socket, new RequestNames());
      this.#lastRequests.set(connection, this.#names.get(socket)!.next(bytes));
    }
    const name = this.#lastRequests.get(connection) ?? ANY_REQUEST;
    const key = `${node} ${side} ${name}`;
    const kind: SendKind = { node, side, name, count: (this.#kinds.get(key)?.count ?? 0) + 1 };
    if (kind.count > 1 || this.#kinds.size < MAX_KINDS) this.#kinds.set(key, kind);
    return kind;
  }

  get kinds(): readonly SendKind[] {
    return [...this.#kinds.values()];
  }
}
