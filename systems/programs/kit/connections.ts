/**
 * A client's connections, at most one for each key (usually a node). Connecting continues after an operation times
 * out, and the next operation gets the result: a busy server can take longer to greet a client than an operation has.
 */
import type { Attempt } from './attempt.ts';

export interface Connector<Key, Connection> {
  /** Must settle within a bounded time. Call `onClose` when the server closes the connection. */
  open(key: Key, onClose: () => void): Promise<Connection>;
  close(connection: Connection): void;
}

export class Connections<Key, Connection> {
  readonly #connector: Connector<Key, Connection>;
  readonly #entries = new Map<Key, ConnectionEntry<Connection>>();

  constructor(connector: Connector<Key, Connection>) {
    this.#connector = connector;
  }

  /** The connection is closed if the attempt is aborted, so a late reply is never taken for the next one. */
  async acquire(key: Key, attempt: Attempt): Promise<Connection> {
    const entry = this.#entries.get(key) ?? this.#openConnection(key);
    const connection = await entry.openPromise;
    attempt.onAbort(() => this.#discard(key, entry));
    attempt.markConnected();
    return connection;
  }

  has(key: Key): boolean {
    return this.#entries.has(key);
  }

  drop(key: Key): void {
    const entry = this.#entries.get(key);
    if (entry !== undefined) this.#discard(key, entry);
  }

  close(): void {
    for (const [key, entry] of this.#entries) this.#discard(key, entry);
  }

  #openConnection(key: Key): ConnectionEntry<Connection> {
    const discard = (): void => this.#discard(key, entry);
    const entry: ConnectionEntry<Connection> = { openPromise: this.#connector.open(key, discard) };
    this.#entries.set(key, entry);
    entry.openPromise.then((connection) => (entry.open = { connection }), discard);
    return entry;
  }

  #discard(key: Key, entry: ConnectionEntry<Connection>): void {
    if (this.#entries.get(key) !== entry) return;
    this.#entries.delete(key);
    if (entry.open !== undefined) return this.#connector.close(entry.open.connection);
    entry.openPromise.then(
      (connection) => this.#connector.close(connection),
      () => undefined,
    );
  }
}

interface ConnectionEntry<Connection> {
  readonly openPromise: Promise<Connection>;
  open?: { readonly connection: Connection };
}
