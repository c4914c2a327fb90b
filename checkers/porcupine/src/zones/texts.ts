/**
 * Decomposes a string into a base and the appends that produced it.
 *
 * A string may be ambiguous: `ab` may be `a` with `b` appended, or `ab` appended to the empty string. So all
 * decompositions are searched, and the operations that produced the string are returned only if there is exactly one.
 */
import type { Budget } from '../budget.ts';
import { NONE } from '../kinds.ts';

/** No operation can produce the state. */
export const UNMADE = -2;
/** The state can be produced in more than one way. */
export const SEVERAL = -3;

/** How a state was produced: a version number (`versions.ts`), `UNMADE` if impossible, or `SEVERAL` if ambiguous. */
export type Made = number;

/** A candidate decomposition: the last append, and the string before that append. */
interface Split {
  readonly append: number;
  readonly before: string;
}

export class Texts {
  /** Maps each initial or written string to its version, or to `SEVERAL` if the string has several producers. */
  readonly #bases: ReadonlyMap<string, Made>;
  readonly #baseLengths: ReadonlySet<number>;
  /** Maps each appended string to its operation, or to `SEVERAL` if several operations append that string. */
  readonly #appends = new Map<string, number>();
  readonly #lengths: readonly number[];
  readonly #made = new Map<string, Made>();
  readonly #newVersion: (append: number, parent: number) => number;
  readonly #budget: Budget;

  constructor(
    bases: ReadonlyMap<string, Made>,
    appends: ReadonlyMap<number, string>,
    newVersion: (append: number, parent: number) => number,
    budget: Budget,
  ) {
    this.#bases = bases;
    this.#baseLengths = new Set([...bases.keys()].map(({ length }) => length));
    for (const [operation, text] of appends)
      this.#appends.set(text, this.#appends.has(text) ? SEVERAL : operation);
    this.#lengths = [...new Set([...appends.values()].map(({ length }) => length))];
    this.#newVersion = newVersion;
    this.#budget = budget;
  }

  /** Returns the version that produces `text`. Iterative, because chains of appends can be long. */
  made(text: string): Made {
    const waiting = [text];
    for (;;) {
      this.#budget.tick();
      const top = waiting.at(-1)!;
      const splits = this.#splits(top);
      const open = splits.filter(({ before }) => !this.#made.has(before));
      if (open.length > 0) waiting.push(...open.map(({ before }) => before));
      else {
        if (!this.#made.has(top)) this.#made.set(top, this.#combine(top, splits));
        waiting.pop();
        if (waiting.length === 0) return this.#made.get(top)!;
      }
    }
  }

  #splits(text: string): Split[] {
    if (this.#made.has(text)) return [];
    const splits: Split[] = [];
    for (const length of this.#lengths) {
      if (length > text.length) continue;
      const append = this.#appends.get(text.slice(text.length - length));
      if (append === undefined) continue;
      const before = text.slice(0, text.length - length);
      if (this.#mayBeMade(before)) splits.push({ append, before });
    }
    return splits;
  }

  /** A cheap filter that rejects most strings that cannot be produced. */
  #mayBeMade(text: string): boolean {
    if (this.#isBase(text)) return true;
    return this.#lengths.some(
      (length) => length <= text.length && this.#appends.has(text.slice(text.length - length)),
    );
  }

  #isBase(text: string): boolean {
    return this.#baseLengths.has(text.length) && this.#bases.has(text);
  }

  #combine(text: string, splits: readonly Split[]): Made {
    let made: Made = (this.#isBase(text) ? this.#bases.get(text) : undefined) ?? UNMADE;
    let only: Split | undefined;
    for (const split of splits) {
      const before = this.#made.get(split.before)!;
      if (before === UNMADE) continue;
      if (made !== UNMADE || only || before === SEVERAL || split.append === SEVERAL) made = SEVERAL;
      else only = split;
    }
    if (made !== UNMADE || !only) return made;
    return this.#newVersion(only.append, this.#made.get(only.before) ?? NONE);
  }
}
