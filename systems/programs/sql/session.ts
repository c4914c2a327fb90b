/** Performs one operation on a database connection: a single statement or a transaction. */
import type { Invocation, Json } from '../../contract.ts';
import type { Attempt } from '../kit/attempt.ts';
import { isRead, type Outcome } from '../kit/outcome.ts';
import { storeOperation } from '../kit/store.ts';
import { statementFor, type Texts } from './operations.ts';
import { transact, type Query, type TransactionTexts } from './transaction.ts';

export type NoEffect = Extract<Outcome, { readonly kind: 'declined' | 'refused' }>;

export interface Dialect {
  readonly texts: Texts;
  readonly transaction: TransactionTexts;
  /** Decodes the column that holds a list. */
  decodeList(stored: unknown): Json;
  /** The allow-list: returns an outcome only if the error guarantees that nothing was committed. */
  noEffect(error: unknown, wasCommitSent: boolean): NoEffect | undefined;
}

export interface Session {
  readonly query: Query;
  readonly dialect: Dialect;
  /** The client's name; see `newClientName`. */
  readonly client: string;
}

/** Rejects with any error that is not on the allow-list. The kit then closes the connection, which rolls back. */
export async function operate(session: Session, invocation: Invocation, attempt: Attempt): Promise<Outcome> {
  const { query, dialect, client } = session;
  try {
    if (invocation.f === 'txn') return await transact(query, dialect, invocation, attempt);
    const statement = statementFor(dialect.texts, storeOperation(invocation, client));
    attempt.sending();
    return statement.outcome(await query(statement.text, statement.values));
  } catch (error) {
    const outcome = dialect.noEffect(error, attempt.wasSent && !isRead(invocation));
    if (outcome === undefined) throw error;
    if (outcome.kind === 'refused' || invocation.f !== 'txn') return outcome;
    // If the rollback fails, the outcome `refused` makes the kit close the connection instead.
    return query('rollback').then(
      () => outcome,
      () => ({ kind: 'refused', error: outcome.error }),
    );
  }
}
