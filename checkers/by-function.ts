/**
 * A map keyed by function name, looked up for every op. A history has few functions, so a list is faster than a Map.
 */
const MAX_LIST_LENGTH = 8;

export class FunctionNameMap<T> {
  /** All entries, in insertion order. */
  readonly entries = new Map<string, T>();
  readonly #names: string[] = [];
  readonly #values: T[] = [];
  readonly #create: (f: string) => T;

  constructor(create: (f: string) => T) {
    this.#create = create;
  }

  /** Returns the value for the function name `f`, creating the value on first use. */
  getOrCreate(f: string): T {
    const names = this.#names;
    for (let at = 0; at < names.length; at++) if (names[at] === f) return this.#values[at]!;
    return this.entries.get(f) ?? this.#add(f);
  }

  #add(f: string): T {
    const value = this.#create(f);
    this.entries.set(f, value);
    if (this.#names.length < MAX_LIST_LENGTH) {
      this.#names.push(f);
      this.#values.push(value);
    }
    return value;
  }
}
