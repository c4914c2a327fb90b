/** Formats SQL statements and their results. */
import type { SentStatement } from '../../systems/contract.ts';

type StatementResult = Pick<SentStatement, 'text' | 'rows' | 'count' | 'error'>;

/**
 * Formats a statement's result: `(1,2)`, `no rows`, `1 row`, `error 40001: …`, or '' for a statement such as `begin`.
 */
export function formatStatementResult({ text, rows, count, error }: StatementResult): string {
  if (error !== undefined) return `error ${error}`;
  if (rows !== undefined)
    return rows.length === 0 ? 'no rows' : rows.map((row) => `(${row.map(String).join(' | ')})`).join(' ');
  if (count === undefined) return 'no answer';
  const changesRows = /^\s*(insert|update|delete|merge|replace|with)\b/i.test(text);
  return changesRows ? `${count} ${count === 1 ? 'row' : 'rows'}` : '';
}

/** Formats a statement with its session and result, as in `select …; -- T1 → (1,2)`. */
export function statementLine(text: string, session: string, answer: string): string {
  const comment = [session, answer === '' ? '' : `→ ${answer}`].filter((part) => part !== '').join(' ');
  return `${text.replaceAll(/\s*\n\s*/g, ' ')};${comment === '' ? '' : ` -- ${comment}`}`;
}
