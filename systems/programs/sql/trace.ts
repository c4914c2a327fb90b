/** Records the statements of an operation with their times and results. */
import type { ClientEnv, Json, SentStatement, Trace } from '../../contract.ts';
import { errorText } from '../kit/outcome.ts';
import type { Connection, Dialect, Result } from './dialect.ts';

/** The part that a statement plays in its transaction. */
export type StatementPurpose = Pick<SentStatement, 'step' | 'changes' | 'commits'> & {
  readonly mayBeDuplicate?: boolean;
};

export type RunQuery = (
  text: string,
  purpose?: StatementPurpose,
  values?: readonly unknown[],
) => Promise<Result>;

/** Returns a `query` function that appends to `trace`. */
export function tracingQuery(
  clock: Pick<ClientEnv, 'now'>,
  dialect: Dialect,
  connection: Connection,
  trace: Trace,
): RunQuery {
  return async (text, { mayBeDuplicate, ...purpose } = {}, values) => {
    const statement: SentStatement = { text: inlineParameters(text, values), sent: clock.now(), ...purpose };
    trace.statements.push(statement);
    try {
      const result = await connection.query(text, values);
      Object.assign(statement, { answered: clock.now() }, resultToTraceFields(result));
      return result;
    } catch (error) {
      if (dialect.codeOf(error) !== undefined)
        Object.assign(statement, { answered: clock.now(), error: errorText(error) });
      if (mayBeDuplicate === true && dialect.isDuplicate(error)) Object.assign(statement, { recovers: true });
      throw error;
    }
  };
}

export function resultToTraceFields({ rows, count }: Result): Pick<SentStatement, 'rows' | 'count'> {
  return rows === undefined ? { count } : { rows: rows.map((row) => Object.values(row).map(cellToJson)) };
}

function cellToJson(value: unknown): Json {
  return value === null || typeof value === 'number' || typeof value === 'boolean' ? value : String(value);
}

function inlineParameters(text: string, values: readonly unknown[] | undefined): string {
  if (values === undefined) return text;
  return text.replaceAll(/\$(\d)/g, (_, number: string) => {
    const value = values[Number(number) - 1];
    return typeof value === 'number' ? String(value) : `'${String(value).replaceAll("'", "''")}'`;
  });
}
