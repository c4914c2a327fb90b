/** Runs a transaction with one statement for each step, as an application would. */
import type { Invocation, Json } from '../../contract.ts';
import type { Attempt } from '../kit/attempt.ts';
import { isReadStep, type Outcome } from '../kit/outcome.ts';
import type { Result } from './operations.ts';

/** `$1` is the key and `$2` the written value. */
export interface TransactionTexts {
  readonly append: string;
  readonly write: string;
  readonly readList: string;
  readonly readRegister: string;
}

/** Sends one statement without retries. */
export type Query = (text: string, values?: readonly Json[]) => Promise<Result>;

interface TransactionDialect {
  readonly transaction: TransactionTexts;
  decodeList(stored: unknown): Json;
}

type Step = readonly [f: string, key: Json, value: Json];

/** Nothing takes effect before `commit` is sent, so an earlier error or timeout is a `fail`. */
export async function transact(
  query: Query,
  { transaction: texts, decodeList }: TransactionDialect,
  { value, object }: Invocation,
  attempt: Attempt,
): Promise<Outcome> {
  const isOfLists = object === 'lists';
  const results: Json[] = [];
  await query('begin');
  for (const [f, key, written] of value as unknown as readonly Step[]) {
    if (isReadStep(f)) {
      const { rows } = await query(isOfLists ? texts.readList : texts.readRegister, [String(key)]);
      const stored = (rows[0]?.['v'] as Json | undefined) ?? null;
      results.push([f, key, isOfLists && stored !== null ? decodeList(stored) : stored]);
    } else if (f === 'append' || f === 'w' || f === 'write') {
      if (!Number.isInteger(written)) throw new Error('transactions can only write integers');
      await query(f === 'append' ? texts.append : texts.write, [String(key), written]);
      results.push([f, key, written]);
    } else throw new Error(`a transaction has no step ${f}`);
  }
  attempt.sending();
  await query('commit');
  return { kind: 'ok', value: results };
}
