/** Runs a transaction step by step, as an application would, with a form drawn for each step. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Invocation, Json } from '../../contract.ts';
import { isRead, isReadStep, type Outcome } from '../kit/outcome.ts';
import { decodeElement } from '../kit/store.ts';
import {
  fillPlaceholders,
  statementSql,
  type Form,
  type Forms,
  type FormGroup,
  type PlaceholderValues,
} from './catalogue.ts';
import type { Dialect, Result } from './dialect.ts';
import type { StatementPurpose, RunQuery } from './trace.ts';

export interface TransactionContext {
  readonly dialect: Dialect;
  readonly forms: Forms;
  /** The catalogue's basic forms, for a transaction that none of `forms` fits. */
  readonly fallback: Forms;
  /** Values of the placeholders `{isolation}` and `{txn}`. */
  readonly values: PlaceholderValues;
  readonly pause: number;
  readonly isOnStandby: boolean;
  /** Returns the values of the placeholders `{key}` and `{table}`. */
  locate(key: Json): PlaceholderValues;
  random(): number;
  readonly query: RunQuery;
  /** Called before the first statement that can commit. Throws if the operation has timed out. */
  beforeCommit(): void;
}

type MicroOp = readonly [f: string, key: Json, value: Json];

/** The transaction was not committed, and must be rolled back. */
export class TransactionAbandonedError extends Error {}

export class Transaction {
  /**
   * True once a commit that takes several statements has begun. After that, an error leaves the outcome unknown, and
   * `rollback` may not end the transaction.
   */
  isPastPrepare = false;
  /** False if the transaction has its own `begin`, as XA transactions do, so that `rollback` does not end it. */
  canRollBack = true;
  readonly #context: TransactionContext;
  readonly #invocation: Invocation;
  readonly #steps: readonly MicroOp[];

  constructor(context: TransactionContext, invocation: Invocation) {
    this.#context = context;
    this.#invocation = invocation;
    this.#steps = invocation.value as unknown as readonly MicroOp[];
  }

  async run(): Promise<Outcome> {
    const { query, values, beforeCommit } = this.#context;
    const forms = this.#steps.map((step) => this.#drawForm(formGroupForStep(step)));
    const isSingle =
      forms.length === 1 && forms[0]!.send.length === 1 && typeof forms[0]!.send[0] === 'string';
    const isReadOnly = isRead(this.#invocation) && !forms.some(({ needsPrimary }) => needsPrimary);
    const traits = { single: isSingle, reads: isReadOnly };
    const commit = this.#drawForm('commit', traits);
    const begin = commit.begin ?? this.#drawForm('begin', traits).send.map(statementSql);
    this.canRollBack = commit.begin === undefined || commit.begin.length === 0;
    for (const text of begin) await query(fillPlaceholders(text, values));
    if (commit.send.length === 0) beforeCommit();
    const results: Json[] = [];
    for (const [at, step] of this.#steps.entries()) {
      await this.#pauseRandomly();
      results.push(
        await this.#performStep(step, forms[at]!, {
          step: at,
          ...(commit.send.length === 0 && { commits: true }),
        }),
      );
    }
    if (commit.aborts !== true) beforeCommit();
    for (const [at, statement] of commit.send.entries()) {
      // Pause between PREPARE and COMMIT, so that other sessions and faults can overlap a prepared transaction.
      if (at > 0) await this.#pauseRandomly();
      const commits = at === commit.send.length - 1 && commit.aborts !== true;
      await query(fillPlaceholders(statementSql(statement), values), commits ? { commits } : {});
      this.isPastPrepare = true;
    }
    return commit.aborts === true
      ? { kind: 'declined', error: 'rolled back' }
      : { kind: 'ok', value: results };
  }

  #drawForm(group: FormGroup, traits = { single: false, reads: false }): Form {
    const { forms, fallback, isOnStandby, random } = this.#context;
    const fitting = forms[group].filter(
      ({ only, needsPrimary, aborts }) =>
        (only === undefined || traits[only]) &&
        !(needsPrimary === true && isOnStandby) &&
        !(aborts === true && this.#invocation.final === true),
    );
    let left = random() * fitting.reduce((sum, { weight = 1 }) => sum + weight, 0);
    return fitting.find(({ weight = 1 }) => (left -= weight) < 0) ?? fallback[group][0]!;
  }

  /** Most pauses are short, and a few are long enough for other transactions to begin and commit. */
  async #pauseRandomly(): Promise<void> {
    const { pause, random } = this.#context;
    const time = pause * random() ** 3;
    if (time >= 1 && this.#invocation.final !== true) await sleep(time);
  }

  async #performStep(step: MicroOp, form: Form, purpose: StatementPurpose): Promise<Json> {
    const [f, target, value] = step;
    const { locate, values, query } = this.#context;
    if (!isReadStep(f)) {
      if (!Number.isInteger(value))
        throw new TransactionAbandonedError('transactions can only write integers');
      await this.#write(form, purpose, { ...values, ...locate(target), value: value as number });
      return step;
    }
    const [key, low, high] =
      formGroupForStep(step) === 'range' ? (target as [Json, number, number]) : [target, 0, 0];
    const placeholders = { ...values, ...locate(key), low, high };
    let rows: Result['rows'];
    for (const statement of form.send)
      rows = (await query(fillPlaceholders(statementSql(statement), placeholders), purpose)).rows ?? rows;
    if (rows === undefined)
      throw new TransactionAbandonedError('the statements of a read returned no result set');
    const cells = rows.map((row) => Object.values(row)[0]);
    return [f, target, resultOfRead(f, cells, this.#invocation.object === 'lists')];
  }

  async #write({ send }: Form, purpose: StatementPurpose, values: PlaceholderValues): Promise<void> {
    const { query, dialect } = this.#context;
    for (const statement of send) {
      const text = fillPlaceholders(statementSql(statement), values);
      if (typeof statement === 'string') {
        if ((await query(text, { ...purpose, changes: true })).count > 0) return;
      } else if ('always' in statement) await query(text, purpose);
      else {
        await query('savepoint s', purpose);
        try {
          if ((await query(text, { ...purpose, changes: true, mayBeDuplicate: true })).count > 0) return;
        } catch (error) {
          if (!dialect.isDuplicate(error)) throw error;
          await query('rollback to savepoint s', purpose);
        }
      }
    }
    throw new TransactionAbandonedError('no row changed');
  }
}

/** Decodes the first column of a read's result set. */
export function resultOfRead(f: string, column: readonly unknown[], isOfLists: boolean): Json {
  const cells = column.map((cell) => String(cell ?? '')).filter((cell) => cell !== '');
  const elements = cells.flatMap((cell) => cell.split(',')).map(decodeElement);
  if (f === 'select') return elements.toSorted((a, b) => Number(a) - Number(b));
  if (elements.length === 0) return null;
  // If a register has two rows, return a value that no client wrote, so that the checker reports it.
  return isOfLists ? elements : elements.length === 1 ? elements[0]! : cells.join(',');
}

function formGroupForStep([f, target]: MicroOp): FormGroup {
  if (f === 'select') return Array.isArray(target) ? 'range' : 'select';
  if (isReadStep(f)) return 'r';
  if (f === 'append' || f === 'insert') return f;
  if (f === 'w' || f === 'write') return 'w';
  throw new TransactionAbandonedError(`a transaction has no step ${f}`);
}
