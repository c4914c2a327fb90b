/**
 * Finds the functions that have no result. In Jepsen's convention, the completion of a write repeats its argument, and a
 * model written for such histories may reject any result of a write. But a result can also equal the argument by
 * chance, as in `lookup(1) → 1`. So a function counts as having no result only if all of its successes repeat their
 * argument, and the model treats it as a write: it rejects the result, and changes its state without one.
 */
import { isDeepStrictEqual } from 'node:util';
import { ILLEGAL, sameContent } from 'porcupine-ts';
import type { Op } from '../../history/op.ts';
import type { Input, Output } from '../linearizable/recorded-operations.ts';
import type { UserModel } from './user-model.ts';

const SAMPLES_PER_FUNCTION = 20;
/** The number of recorded values that are tried as results. */
const MAX_VALUES = 12;
/** If the model accepts a result in some states, fewer repetitions than these may be real results. */
const MIN_REPETITIONS = 8;

interface Evidence {
  /** Whether the model accepts any result of the function in some state. */
  isAccepted: boolean;
  /** Whether it rejects a repeated argument where it accepts no result. */
  isRejected: boolean;
  changesState: boolean;
}

export class Echoes {
  readonly #model: UserModel;
  readonly #successes = new Map<string, number>();
  /** The number of successes that repeat an argument other than null, or -1 after one that has another result. */
  readonly #repetitions = new Map<string, number>();
  readonly #samples: { readonly input: Input; readonly output: Output }[] = [];

  constructor(model: UserModel) {
    this.#model = model;
  }

  /** Takes each operation that ended in `ok`. */
  add(input: Input, output: Output): void {
    const { f, value } = input;
    const count = this.#successes.get(f) ?? 0;
    this.#successes.set(f, count + 1);
    if (count < SAMPLES_PER_FUNCTION) this.#samples.push({ input, output });

    const repetitions = this.#repetitions.get(f) ?? 0;
    if (repetitions < 0) return;
    if (!isDeepStrictEqual(value, output.value)) this.#repetitions.set(f, -1);
    else this.#repetitions.set(f, repetitions + Number(value !== undefined && value !== null));
  }

  get functionsWithoutResult(): readonly string[] {
    return [...this.#probe()]
      .filter(([, { isRejected, changesState }]) => isRejected && changesState)
      .filter(([f, { isAccepted }]) => !isAccepted || this.#repetitions.get(f)! >= MIN_REPETITIONS)
      .map(([f]) => f);
  }

  /** Whether a longer history could show that some function has no result. */
  get isInDoubt(): boolean {
    return [...this.#probe().values()].some(({ isRejected }) => isRejected);
  }

  #probe(): ReadonlyMap<string, Evidence> {
    const model = this.#model;
    const isSame = model.equal ?? sameContent;
    const step = (state: unknown, input: Input, output: Output | undefined): unknown => {
      try {
        return state === ILLEGAL ? ILLEGAL : model.step(state, input, output);
      } catch {
        return ILLEGAL;
      }
    };

    const recorded = this.#samples.flatMap(({ input, output }) => [input.value, output.value]);
    const values = [...new Set([true, false, ...recorded.filter((value) => value !== undefined)])].slice(
      0,
      MAX_VALUES,
    );
    const found = new Map<string, Evidence>();
    const states = new Map<string, unknown>();
    for (const { input, output } of this.#samples) {
      const key = model.keyOf!(input);
      const state = states.has(key) ? states.get(key) : model.init();
      let next = step(state, input, output);
      if (this.#repetitions.get(input.f)! >= 0 && output.value !== undefined) {
        const { value: _, ...noResult } = output;
        const written = step(state, input, noResult);
        const evidence = found.getOrInsertComputed(input.f, () => ({
          isAccepted: false,
          isRejected: false,
          changesState: false,
        }));
        evidence.isAccepted ||= [state, written, model.init()].some((one) =>
          [output.value, ...values].some(
            (value) => step(one, input, { ...output, value: value! }) !== ILLEGAL,
          ),
        );
        evidence.isRejected ||= next === ILLEGAL && written !== ILLEGAL;
        // A write of the current value changes nothing, so another number is tried too.
        const other =
          typeof input.value === 'number'
            ? step(state, { ...input, value: input.value + 1 }, noResult)
            : ILLEGAL;
        evidence.changesState ||= [written, other].some(
          (result) => result !== ILLEGAL && !isSame(result, state),
        );
        if (next === ILLEGAL) next = written;
      }
      if (next === ILLEGAL) next = step(state, input, undefined);
      states.set(key, next === ILLEGAL ? state : next);
    }
    model.takeError();
    return found;
  }
}

/** Removes the results of the functions from a history. */
export function withoutResults(ops: readonly Op[], functions: readonly string[]): readonly Op[] {
  return ops.map((op) => {
    if (op.type !== 'ok' || !functions.includes(op.f)) return op;
    const { value: _, ...rest } = op;
    return rest;
  });
}
