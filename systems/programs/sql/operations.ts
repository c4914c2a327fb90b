/** Each store operation as one SQL statement, which the server executes atomically. Each dialect has its own statements. */
import type { Json } from '../../contract.ts';
import { DECLINED_ERRORS, type Outcome } from '../kit/outcome.ts';
import { decodeElement, decodeNumber, decodeValue, type StoreOperation } from '../kit/store.ts';
import type { Result } from './result.ts';

/** Each comment lists the parameters `$1`, `$2`, … of the statement. Results are in the column `v`. */
export interface StoreStatements {
  /** key */
  readonly get: string;
  /** key, value */
  readonly put: string;
  /** key, expected, next */
  readonly cas: string;
  /** key, value; changes no row if the key exists */
  readonly create: string;
  /** key, suffix */
  readonly append: string;
  /** key */
  readonly delete: string;
  /** set, element */
  readonly add: string;
  /** set; returns one row per element */
  readonly read: string;
  /** queue, element */
  readonly enqueue: string;
  /** queue; returns the removed element */
  readonly dequeue: string;
  /** lock, holder; may return a fencing token */
  readonly acquire: string;
  /** lock, holder */
  readonly release: string;
  /** no parameters; returns the ID */
  readonly generate: string;
  /** key, number */
  readonly count: string;
  /** key */
  readonly sum: string;
  /** account, number, account, number */
  readonly transfer: string;
  /** no parameters; returns the account in column `k` */
  readonly accounts: string;
}

export const OPERATIONS =
  'get put cas append delete add read enqueue dequeue acquire release generate transfer txn select'.split(
    ' ',
  );

interface StoreStatement {
  readonly text: string;
  readonly values: readonly Json[];
  outcome(result: Result): Outcome;
}

type DecodeResult = StoreStatement['outcome'];
const okOutcome = (value: Json): Outcome => ({ kind: 'ok', value });
const decodeAsOk: DecodeResult = () => ({ kind: 'ok' });
const decodeFirstRow =
  (decode: (text: string) => Json, absent: Json = null): DecodeResult =>
  ({ rows: [row] = [] }) =>
    okOutcome(row === undefined ? absent : decode(String(row['v'])));
const declinedIfUnchanged =
  (error: string, decode: DecodeResult): DecodeResult =>
  (result) =>
    result.count === 0 ? { kind: 'declined', error } : decode(result);

export function statementFor(texts: StoreStatements, operation: StoreOperation): StoreStatement {
  const { key } = operation;
  const statement = (text: string, values: readonly Json[], outcome: DecodeResult): StoreStatement => ({
    text,
    values,
    outcome,
  });
  switch (operation.name) {
    case 'get':
      return statement(texts.get, [key], decodeFirstRow(decodeValue, operation.absent));
    case 'put':
    case 'append':
    case 'enqueue':
      return statement(texts[operation.name], [key, operation.text], decodeAsOk);
    case 'cas': {
      const { expected, text } = operation;
      const outcome = declinedIfUnchanged(DECLINED_ERRORS.cas, decodeAsOk);
      return expected === undefined
        ? statement(texts.create, [key, text], outcome)
        : statement(texts.cas, [key, expected, text], outcome);
    }
    case 'delete':
      return statement(texts.delete, [key], decodeAsOk);
    case 'set-add':
      return statement(texts.add, [key, operation.text], decodeAsOk);
    case 'set-read':
      return statement(texts.read, [key], ({ rows = [] }) =>
        okOutcome(rows.map(({ v }) => decodeElement(String(v)))),
      );
    case 'dequeue':
      return statement(texts.dequeue, [key], decodeFirstRow(decodeElement));
    case 'acquire':
      return statement(
        texts.acquire,
        [key, operation.text],
        declinedIfUnchanged(DECLINED_ERRORS.acquire, decodeFirstRow(decodeNumber)),
      );
    case 'release':
      return statement(
        texts.release,
        [key, operation.text],
        declinedIfUnchanged(DECLINED_ERRORS.release, decodeAsOk),
      );
    case 'generate':
      return statement(texts.generate, [], decodeFirstRow(decodeNumber));
    case 'counter-add':
      return statement(texts.count, [key, operation.amount], decodeAsOk);
    case 'counter-read':
      return statement(texts.sum, [key], decodeFirstRow(decodeNumber, 0));
    case 'transfer': {
      const { from, to, amount } = operation;
      // A fixed order of rows keeps opposite transfers from deadlocking.
      const rows = [
        [from, -amount],
        [to, amount],
      ].sort();
      return statement(texts.transfer, rows.flat(), decodeAsOk);
    }
    case 'bank-read':
      return statement(texts.accounts, [], ({ rows = [] }) =>
        okOutcome(Object.fromEntries(rows.map(({ k, v }) => [k, decodeNumber(v)]))),
      );
  }
}
