/**
 * The transaction manager for two-phase commit. A prepared transaction keeps its locks after its client has gone, even
 * across a crash, so each new connection rolls back those that no client is still working on.
 */
import { filled, textOf, type Catalogue } from './catalogue.ts';
import type { Connection, Dialect } from './dialect.ts';

export class PreparedTransactions {
  /** The prefix of this run's prepared transaction names. All users of a server share one namespace for such names. */
  prefix = 'faultline_';
  readonly #dialect: Dialect;
  readonly #catalogue: () => Catalogue;
  readonly #active = new Set<string>();
  #count = 0;

  constructor(dialect: Dialect, catalogue: () => Catalogue) {
    this.#dialect = dialect;
    this.#catalogue = catalogue;
  }

  /** Returns a new value for `{txn}`. */
  begin(): string {
    const name = `${this.prefix}${++this.#count}`;
    this.#active.add(name);
    return name;
  }

  end(name: string): void {
    this.#active.delete(name);
  }

  /** The operations of abandoned transactions were recorded as `fail` or `info`, which both allow a rollback. */
  async rollBackAbandoned(connection: Connection): Promise<void> {
    const { forms } = this.#catalogue();
    if (!forms.commit.some(({ send }) => send.some((one) => textOf(one).includes('{txn}')))) return;
    await rollBackPrepared(
      this.#dialect,
      connection,
      (name) => name.startsWith(this.prefix) && !this.#active.has(name),
    );
  }
}

export async function rollBackPrepared(
  dialect: Dialect,
  connection: Connection,
  isAbandoned: (name: string) => boolean,
): Promise<void> {
  const { list, rollback } = dialect.catalogue.prepared;
  // Another connection may end the same transaction first, and some servers have no two-phase commit.
  const ignoreAnswer = (error: unknown): undefined => {
    if (dialect.codeOf(error) === undefined) throw error;
  };
  const { rows = [] } = (await connection.query(list).catch(ignoreAnswer)) ?? {};
  for (const txn of rows.map((row) => String(Object.values(row).at(-1))).filter(isAbandoned))
    await connection.query(filled(rollback, { txn })).catch(ignoreAnswer);
}
