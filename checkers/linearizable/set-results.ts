/**
 * Decides what the results of a set's `add` and `remove` mean. A function that ever returns false says whether it changed
 * the set. One that only returns true, or returns 1 and 0, may say that or may report success. If the history is valid
 * only in the second sense, the verdict has a caveat.
 */
import { set, type Model, type ModelOptions } from 'porcupine-ts';
import { isClientOp, type Json, type Op, type ProcessId } from '../../history/op.ts';
import { withCaveats, type OwnCaveat } from '../caveats.ts';
import type { Checker, CheckResult } from '../types.ts';
import { isUserModel } from '../user-model/user-model.ts';

type Update = NonNullable<ModelOptions['reportsChange']>[number];

/** `isTrial` is true if only the verdict is needed. */
type CreateChecker = (model: Model, options: ModelOptions, isTrial: boolean) => Checker;

const UPDATES: readonly Update[] = ['add', 'remove'];

/** Returns a plain checker for any model but the built-in set. */
export function wrapWithSetResults(model: Model, createChecker: CreateChecker): Checker {
  const isSet = model.name === 'set' && !isUserModel(model);
  return isSet ? new SetResultsChecker(model, createChecker) : createChecker(model, {}, false);
}

class SetResultsChecker implements Checker {
  readonly #model: Model;
  readonly #createChecker: CreateChecker;
  readonly #ops: Op[] = [];
  readonly #arguments = new Map<ProcessId, Json | undefined>();
  /** The results that do not repeat the argument. Any but true, false, 1 and 0 is recorded as null. */
  readonly #results = { add: new Set<Json>(), remove: new Set<Json>() };

  constructor(model: Model, createChecker: CreateChecker) {
    this.#model = model;
    this.#createChecker = createChecker;
  }

  push(op: Op): void {
    if (!isClientOp(op)) return;
    this.#ops.push(op);

    const { type, f, process, value = null } = op;
    if (f !== 'add' && f !== 'remove') return;
    if (type === 'invoke') this.#arguments.set(process, value);
    else if (type === 'ok' && value !== null && value !== this.#arguments.get(process))
      this.#results[f].add(typeof value === 'boolean' || value === 0 || value === 1 ? value : null);
  }

  async finish(): Promise<CheckResult> {
    const certain = UPDATES.filter((f) => this.#results[f].has(false));
    const result = await this.#check(this.#ops, certain, false);
    if (result.verdict !== 'valid') return result;

    const caveats: OwnCaveat[] = [];
    for (const f of UPDATES) {
      const results = this.#results[f];
      const isNumeric = !results.has(null) && (results.has(0) || results.has(1));
      if (certain.includes(f) || !(isNumeric || results.has(true))) continue;

      const ops = isNumeric ? this.#ops.map((op) => withBooleanResult(op, f)) : this.#ops;
      if (!isNumeric && f === 'add' && addsDistinctElements(ops)) continue;
      const { verdict } = await this.#check(ops, [...certain, f], true);
      if (verdict === 'valid') continue;

      const evidence = isNumeric ? 'returns numbers, which were' : 'never returns false, so true was';
      caveats.push({
        cause: 'not-judged',
        part: f,
        reason: `${f} ${evidence} read as "done"; if its result says whether the set changed, the history ${verdict === 'invalid' ? 'is' : 'may be'} invalid`,
        remedy: `record true and false if it does, and no result if it does not`,
      });
    }
    return withCaveats(result, caveats);
  }

  async #check(ops: readonly Op[], reportsChange: readonly Update[], isTrial: boolean): Promise<CheckResult> {
    const model = reportsChange.length === 0 ? this.#model : (set({ reportsChange }) as Model);
    const checker = this.#createChecker(model, { reportsChange }, isTrial);
    for (const op of ops) checker.push(op);
    return checker.finish();
  }
}

function withBooleanResult(op: Op, f: Update): Op {
  return op.type === 'ok' && op.f === f && typeof op.value === 'number'
    ? { ...op, value: op.value !== 0 }
    : op;
}

/** Every such addition changes the set, so both meanings of true agree. */
function addsDistinctElements(ops: readonly Op[]): boolean {
  const additions = ops.filter(({ type, f }) => type === 'invoke' && f === 'add');
  const hasObjects = additions.some(({ value }) => typeof value === 'object');
  return (
    !hasObjects &&
    new Set(additions.map(({ key, value }) => JSON.stringify([key, value]))).size === additions.length
  );
}
