/**
 * Decomposes a string into a base and the appends that produced it.
 *
 * A string may be ambiguous: `ab` may be `a` with `b` appended, or `ab` appended to the empty string. So all
 * decompositions are searched, and the operations that produced the string are returned only if there is exactly one.
 */
import type { Budget } from '../budget.ts';
import { NONE } from '../structures/kinds.ts';

/** No operation can produce the state. */
export const NO_PRODUCER = -2;
/** The state can be produced in more than one way. */
export const SEVERAL_PRODUCERS = -3;

/** How a state was produced: a version number (`versions.ts`), `NO_PRODUCER` if impossible, or `SEVERAL_PRODUCERS` if ambiguous. */
export type Producer = number;

/** A candidate decomposition: the last append, and the string before that append. */
interface AppendSplit {
  readonly append: number;
  readonly prefix: string;
}

export class StringProducerIndex {
  /** Maps each initial or written string to its version, or to `SEVERAL_PRODUCERS` if the string has several producers. */
  readonly #producerByBaseString: ReadonlyMap<string, Producer>;
  readonly #baseLengths: ReadonlySet<number>;
  /** Maps each appended string to its operation, or to `SEVERAL_PRODUCERS` if several operations append that string. */
  readonly #appends = new Map<string, number>();
  readonly #lengths: readonly number[];
  /** The last characters of the appended strings. A text that ends in another character is rejected without a lookup. */
  readonly #endings: ReadonlySet<string | undefined>;
  readonly #producers = new Map<string, Producer>();
  readonly #newVersion: (append: number, parent: number) => number;
  readonly #budget: Budget;

  constructor(
    bases: ReadonlyMap<string, Producer>,
    appends: ReadonlyMap<number, string>,
    newVersion: (append: number, parent: number) => number,
    budget: Budget,
  ) {
    this.#producerByBaseString = bases;
    this.#baseLengths = new Set([...bases.keys()].map(({ length }) => length));
    for (const [operation, text] of appends)
      this.#appends.set(text, this.#appends.has(text) ? SEVERAL_PRODUCERS : operation);
    this.#lengths = [...new Set([...appends.values()].map(({ length }) => length))];
    this.#endings = new Set(appends.values().map((text) => text.at(-1)));
    this.#newVersion = newVersion;
    this.#budget = budget;
  }

  /** Returns the version that produces `text`. Iterative, because chains of appends can be long. */
  producerOf(text: string): Producer {
    const waiting: { readonly text: string; splits?: readonly AppendSplit[] }[] = [{ text }];
    for (let top; (top = waiting.at(-1));) {
      this.#budget.tick();
      if (top.splits !== undefined) {
        this.#producers.set(top.text, this.#combineProducers(top.text, top.splits));
        waiting.pop();
      } else if (this.#producers.has(top.text)) waiting.pop();
      else {
        top.splits = this.#possibleSplits(top.text);
        for (const { prefix } of top.splits) waiting.push({ text: prefix });
      }
    }
    return this.#producers.get(text)!;
  }

  #possibleSplits(text: string): AppendSplit[] {
    const splits: AppendSplit[] = [];
    for (const length of this.#lengths) {
      if (length > text.length) continue;
      const append = this.#appends.get(text.slice(text.length - length));
      if (append === undefined) continue;
      const before = text.slice(0, text.length - length);
      if (this.#mayBeProduced(before)) splits.push({ append, prefix: before });
    }
    return splits;
  }

  /** A cheap filter that rejects most strings that cannot be produced. */
  #mayBeProduced(text: string): boolean {
    if (this.#isBase(text)) return true;
    if (!this.#endings.has(text.at(-1))) return false;
    return this.#lengths.some(
      (length) => length <= text.length && this.#appends.has(text.slice(text.length - length)),
    );
  }

  #isBase(text: string): boolean {
    return this.#baseLengths.has(text.length) && this.#producerByBaseString.has(text);
  }

  #combineProducers(text: string, splits: readonly AppendSplit[]): Producer {
    let producer: Producer =
      (this.#isBase(text) ? this.#producerByBaseString.get(text) : undefined) ?? NO_PRODUCER;
    let only: AppendSplit | undefined;
    for (const split of splits) {
      const before = this.#producers.get(split.prefix)!;
      if (before === NO_PRODUCER) continue;
      if (
        producer !== NO_PRODUCER ||
        only ||
        before === SEVERAL_PRODUCERS ||
        split.append === SEVERAL_PRODUCERS
      )
        producer = SEVERAL_PRODUCERS;
      else only = split;
    }
    if (producer !== NO_PRODUCER || !only) return producer;
    return this.#newVersion(only.append, this.#producers.get(only.prefix) ?? NONE);
  }
}
