/**
 * The statements of an SQL client, as data. Statements may contain the placeholders `{table}` (the number of the key's
 * table), `{key}` (a number), `{value}`, `{low}` and `{high}` (a range), `{isolation}` and `{txn}` (a unique name).
 */
import type { StoreStatements } from './operations.ts';

export const ISOLATION_LEVELS = ['read uncommitted', 'read committed', 'repeatable read', 'serializable'];

/**
 * One SQL statement of a form. The statements of a write are sent in order until a plain or `savepoint` statement
 * changes a row.
 */
export type Statement =
  | string
  /** Runs in a savepoint. After a duplicate key, the client rolls back to the savepoint and continues. */
  | { readonly savepoint: string }
  /** A statement after which the write always continues, even if the statement returns or changes a row. */
  | { readonly always: string };

/** A form: one of several equivalent ways to perform a transaction step in SQL. */
export interface Form {
  readonly name: string;
  readonly send: readonly Statement[];
  /** Creates the indexes or functions that the form uses. Sent once for each table. */
  readonly schema?: readonly string[];
  /** Sent on each new connection, once for each table. */
  readonly session?: readonly string[];
  /** The weakest isolation level at which the form is correct, according to the vendor's documentation. */
  readonly from?: string;
  /** A read that a standby rejects, such as one that locks rows. */
  readonly needsPrimary?: boolean;
  /** Restricts a `begin` or `commit` form to transactions that only read, or to those with a single step. */
  readonly only?: 'reads' | 'single';
  /**
   * For a `commit` form: the statements that replace the `begin` form. If `begin` and `send` are both empty, the
   * transaction's single statement runs in autocommit mode.
   */
  readonly begin?: readonly string[];
  /** For `commit`: the form ends the transaction without committing. */
  readonly aborts?: boolean;
  /** Relative frequency. Defaults to 1. */
  readonly weight?: number;
}

/** The steps of transactions: lists (`r`, `append`), registers (`r`, `w`) and predicates. */
export const STEP_NAMES = ['r', 'append', 'w', 'insert', 'select', 'range'] as const;
export type StepName = (typeof STEP_NAMES)[number];

export const FORM_GROUPS = ['table', 'setting', 'begin', 'commit', 'maintenance', ...STEP_NAMES] as const;
export type FormGroup = (typeof FORM_GROUPS)[number];

/** The first form of each group is the basic one. */
export type Forms = { readonly [group in FormGroup]: readonly Form[] };

export interface Catalogue {
  /** Creates the tables of `store`. */
  readonly schema: readonly string[];
  readonly session: readonly string[];
  /** Session settings that are sent before maintenance, so that maintenance does not wait for locks indefinitely. */
  readonly maintenanceSession: readonly string[];
  readonly forms: Forms;
  /** Operations outside transactions. */
  readonly store: StoreStatements;
  /** `list` returns the names of prepared transactions in its last column, and `rollback` ends `{txn}`. */
  readonly prepared: { readonly list: string; readonly rollback: string };
  readonly scripts: {
    /** Creates an empty schema for a script, and makes a session use it. */
    readonly reset: readonly string[];
    readonly enter: string;
    /** The minimum interval between two `Connection.isWaiting` queries, in ms. */
    readonly pollInterval: number;
  };
}

export function defineForm(
  name: string,
  send: Statement | readonly Statement[],
  traits: Omit<Form, 'name' | 'send'> = {},
): Form {
  return { name, send: [send].flat(), ...traits };
}

export function statementSql(statement: Statement): string {
  if (typeof statement === 'string') return statement;
  return 'savepoint' in statement ? statement.savepoint : statement.always;
}

export type PlaceholderValues = { readonly [placeholder: string]: string | number };

/** Leaves other braces alone, because SQL uses them for arrays and JSON. */
export function fillPlaceholders(text: string, values: PlaceholderValues): string {
  return text.replaceAll(/\{(\w+)\}/g, (match, name: string) =>
    Object.hasOwn(values, name) ? String(values[name]) : match,
  );
}

/** Returns each statement once for each table, or once if the statement names no table. */
export function forEachTable(
  texts: readonly string[],
  tables: number,
  values: PlaceholderValues = {},
): string[] {
  return texts.flatMap((text) =>
    Array.from({ length: text.includes('{table}') ? tables : 1 }, (_, table) =>
      fillPlaceholders(text, { ...values, table }),
    ),
  );
}
