/**
 * Coverage of an exploration: which marks (named states that nodes report) were reached, how often, and in how many
 * seeds.
 */

export interface MarkCoverage {
  readonly mark: string;
  /** Description of the mark. Undefined if the system does not declare the mark. */
  readonly about?: string | undefined;
  readonly hits: number;
  readonly seeds: number;
}

export function rarestFirst(a: MarkCoverage, b: MarkCoverage): number {
  return a.seeds - b.seeds || a.hits - b.hits || (a.mark < b.mark ? -1 : 1);
}

/** The maximum number of distinct marks. A system that reports more is probably putting data into the names. */
const MAX_MARKS = 1000;

export class Coverage {
  readonly #declaredMarks: { readonly [mark: string]: string };
  readonly #marks = new Map<string, { hits: number; seeds: number }>();

  /** `declaredMarks` maps the marks that the system declares to their descriptions. */
  constructor(declaredMarks: { readonly [mark: string]: string }) {
    this.#declaredMarks = declaredMarks;
    for (const mark of Object.keys(declaredMarks)) this.#marks.set(mark, { hits: 0, seeds: 0 });
  }

  /** A mark with no hits is only declared. */
  add(marks: { readonly [mark: string]: number }): void {
    for (const [mark, hits] of Object.entries(marks)) {
      let counted = this.#marks.get(mark);
      if (counted === undefined) {
        if (this.#marks.size >= MAX_MARKS) continue;
        this.#marks.set(mark, (counted = { hits: 0, seeds: 0 }));
      }
      counted.hits += hits;
      if (hits > 0) counted.seeds++;
    }
  }

  /** Returns the number of seeds that reached a mark. */
  seeds(mark: string): number {
    return this.#marks.get(mark)?.seeds ?? 0;
  }

  /** All declared or reached marks, rarest first. */
  get marks(): readonly MarkCoverage[] {
    return [...this.#marks]
      .map(([mark, { hits, seeds }]) => ({ mark, about: this.#declaredMarks[mark], hits, seeds }))
      .sort(rarestFirst);
  }

  get reachedCount(): number {
    return [...this.#marks.values()].filter(({ seeds }) => seeds > 0).length;
  }

  get size(): number {
    return this.#marks.size;
  }
}
