/**
 * Judges the results of a key-value store's `delete`, if the history is valid without them. They may say whether the key existed, or be
 * its value. A meaning that predicts every result passes. Otherwise the verdict is invalid if only that meaning is plausible.
 */
import type { Model } from 'porcupine-ts';
import { isClientOp, type Json, type Op, type ProcessId } from '../../history/op.ts';
import { withCaveats } from '../caveats.ts';
import { settleDoubt, type Doubt } from '../readings.ts';
import type { Checker, CheckResult } from '../types.ts';
import { withDeleteResults, type DeleteMeaning } from './delete-model.ts';

export interface DeleteResultOptions {
  /** Set if the history may have such results. `existed` is the meaning that the user has declared. */
  readonly deleteResults?: 'existed' | 'unknown';
}

/** `isProvisional` is true if another reading may overturn a violation. */
type CreateChecker = (model: Model, isProvisional: boolean) => Checker;

const PREMISES = { existed: 'say whether the key existed', value: 'are the deleted values' } as const;

export function wrapWithDeleteResults(
  model: Model,
  { deleteResults }: DeleteResultOptions,
  create: CreateChecker,
): Checker {
  return deleteResults === undefined
    ? create(model, false)
    : new DeleteResultsChecker(model, deleteResults === 'existed', create);
}

class DeleteResultsChecker implements Checker {
  readonly #model: Model;
  readonly #isDeclared: boolean;
  readonly #create: CreateChecker;
  readonly #plain: Checker;
  readonly #ops: Op[] = [];

  constructor(model: Model, isDeclared: boolean, create: CreateChecker) {
    this.#model = model;
    this.#isDeclared = isDeclared;
    this.#create = create;
    this.#plain = create(model, false);
  }

  push(op: Op): void {
    this.#ops.push(op);
    // Whether false means that the key was absent or that the call failed, nothing has changed.
    this.#plain.push(
      op.value === false && op.f === 'delete' && op.type === 'ok' ? { ...op, type: 'fail' } : op,
    );
  }

  async finish(): Promise<CheckResult> {
    const plain = await this.#plain.finish();
    if (plain.verdict !== 'valid') return plain;

    const { meanings, isCertain, isAlwaysTrue } = this.#meanings();
    const results: CheckResult[] = [];
    for (const meaning of meanings) {
      const checker = this.#create(withDeleteResults(this.#model, meaning), true);
      for (const op of this.#ops) checker.push(op);
      const result = await checker.finish();
      if (result.verdict !== 'invalid') return result;
      results.push(result);
    }
    if (results[0] === undefined) return plain;
    if (isCertain) return results[0];

    const [meaning] = meanings;
    const doubt: Doubt<undefined> = {
      part: 'delete',
      subject: isAlwaysTrue ? 'delete never returns false' : 'delete has results',
      usualPremise: 'they say nothing about the key',
      others: [{ premise: `they ${PREMISES[meaning!]}`, relation: 'stricter', settings: undefined }],
      remedy: `${meaning === 'existed' ? 'pass --reports-change delete if they do, and ' : ''}record no result if they do not matter`,
    };
    const { caveats } = await settleDoubt(plain, doubt, () => Promise.resolve(results[0]));
    const others = plain.caveats?.filter(({ part }) => part !== 'delete') ?? [];
    // Many correct stores acknowledge each call with true.
    const own = isAlwaysTrue ? caveats.map((one) => ({ ...one, stance: 'scope' as const })) : caveats;
    return withCaveats({ ...plain, caveats: [] }, [...others, ...own]);
  }

  /** Returns none for a word of acknowledgement, or for something else than data, such as a revision. */
  #meanings(): {
    readonly meanings: readonly DeleteMeaning[];
    readonly isCertain: boolean;
    readonly isAlwaysTrue?: boolean;
  } {
    if (this.#isDeclared) return { meanings: ['existed'], isCertain: true };

    const invocations = new Map<ProcessId, Op>();
    const written = new Set<string>();
    const results: { readonly text: string; readonly value: Json }[] = [];
    for (const op of this.#ops.filter(isClientOp)) {
      const { process, type, f, value = null } = op;
      if (type === 'invoke') invocations.set(process, op);
      const { key, value: argument } = invocations.get(process) ?? op;
      const text = JSON.stringify([key, f === 'cas' && Array.isArray(value) ? value[1] : value]);
      if (type === 'invoke' && f !== 'delete') written.add(text);
      if (type === 'ok' && f === 'delete' && value !== null && value !== argument)
        results.push({ text, value });
    }

    const values = new Set(results.map(({ value }) => value));
    const writtenCount = results.filter(({ text }) => written.has(text)).length;
    const mayBeValues = 2 * writtenCount > results.length;
    const isWithin = (...flags: Json[]): boolean => values.size > 0 && values.isSubsetOf(new Set(flags));
    if (isWithin(0, 1) || isWithin(false, true))
      // False may also be a failure, and a constant may only mean "done".
      return {
        meanings: mayBeValues ? ['existed', 'value'] : ['existed'],
        isCertain: values.has(0) && values.has(1),
        isAlwaysTrue: isWithin(true),
      };
    return { meanings: mayBeValues ? ['value'] : [], isCertain: writtenCount === results.length };
  }
}
