/**
 * Do some operations of a history contradict each other, whichever of the others took effect?
 *
 * Each of the others takes effect between its call and its return, with the answer that it gave, or never
 * did. So what is found invalid is a violation that nothing that was left out could have mended; and where
 * it is not, the fewest others that make it one that is explained are known.
 *
 * All configurations are followed side by side, from return to return: what an object may be by then, with
 * the operations that took effect and have not returned. One that is to return takes effect by then.
 */
import type { Budget } from './budget.ts';
import { ILLEGAL, type Model, type Operation } from './model.ts';
import { StateTable } from './states.ts';

/** The others that took effect, the last one first. */
interface Used<I, O> {
  readonly operation: Operation<I, O>;
  readonly before: Used<I, O> | undefined;
}

interface Configuration<I, O> {
  readonly state: number;
  /** Those that took effect and have not returned, by position, in ascending order. */
  readonly ahead: readonly number[];
  readonly others: number;
  readonly used: Used<I, O> | undefined;
}

/**
 * Undefined if they contradict each other; else the fewest others that are needed to explain them. Throws
 * `OutOfBudget`.
 */
export function explainedWith<S, I, O>(
  model: Model<S, I, O>,
  operations: readonly Operation<I, O>[],
  kept: ReadonlySet<number>,
  budget: Budget,
  given: ReadonlySet<number> = new Set(),
): readonly Operation<I, O>[] | undefined {
  const some = operations.filter(({ id, input, output }) => kept.has(id) || !isPure(model, input, output));
  const search = new Search(model, some, kept, given, budget);
  for (const { position, isReturn } of eventsOf(some)) {
    if (isReturn) search.return(position);
    else search.call(position);
    if (search.isStuck) return undefined;
  }
  return search.fewest();
}

/** What only looks explains nothing. */
function isPure<S, I, O>(model: Model<S, I, O>, input: I, output: O | undefined): boolean {
  const kind = model.effect?.(input, output)?.kind;
  return kind === 'noop' || kind === 'read' || kind === 'reject' || model.pure?.(input, output) === true;
}

interface Event {
  readonly time: number;
  readonly isReturn: boolean;
  readonly position: number;
}

/** Intervals are closed: at the same time calls come first. */
function eventsOf(operations: readonly Operation[]): readonly Event[] {
  const events = operations.flatMap(({ call, return: end }, position): Event[] => [
    { time: call, isReturn: false, position },
    ...(end === Infinity ? [] : [{ time: end, isReturn: true, position }]),
  ]);
  return events.sort((a, b) => a.time - b.time || Number(a.isReturn) - Number(b.isReturn));
}

class Search<S, I, O> {
  readonly #model: Model<S, I, O>;
  readonly #operations: readonly Operation<I, O>[];
  readonly #kept: ReadonlySet<number>;
  readonly #given: ReadonlySet<number>;
  readonly #budget: Budget;
  readonly #states: StateTable<S>;
  /** Called and not returned, by position. */
  readonly #open = new Set<number>();
  #configurations: ReadonlyMap<string, Configuration<I, O>>;

  constructor(
    model: Model<S, I, O>,
    operations: readonly Operation<I, O>[],
    kept: ReadonlySet<number>,
    given: ReadonlySet<number>,
    budget: Budget,
  ) {
    this.#model = model;
    this.#operations = operations;
    this.#kept = kept;
    this.#given = given;
    this.#budget = budget;
    this.#states = new StateTable(model);
    const state = this.#states.intern(model.init());
    this.#configurations = new Map([['', { state, ahead: [], others: 0, used: undefined }]]);
  }

  get isStuck(): boolean {
    return this.#configurations.size === 0;
  }

  call(position: number): void {
    this.#open.add(position);
  }

  return(position: number): void {
    const next = new Map<string, Configuration<I, O>>();
    const { id } = this.#operations[position]!;
    const isNeeded = this.#kept.has(id) || this.#given.has(id);
    for (const configuration of this.#configurations.values()) {
      this.#budget.tick();
      if (configuration.ahead.includes(position)) add(next, without(configuration, position));
      else {
        if (!isNeeded) add(next, configuration);
        this.#take(configuration, position, next);
      }
    }
    this.#open.delete(position);
    this.#dropSubsumed(next);
    this.#configurations = next;
  }

  /** Drops each configuration for which another one allows the same future and needs no more other operations. */
  #dropSubsumed(configurations: Map<string, Configuration<I, O>>): void {
    if (this.#model.subsumes === undefined) return;
    const groups = new Map<string, Configuration<I, O>[]>();
    for (const one of configurations.values()) {
      const ahead = one.ahead.join();
      if (!groups.get(ahead)?.push(one)) groups.set(ahead, [one]);
    }
    for (const group of groups.values()) {
      for (const one of group) {
        this.#budget.tick();
        const isSubsumed = group.some(
          (other) =>
            other !== one &&
            other.others <= one.others &&
            this.#model.subsumes!(this.#states.get(other.state), this.#states.get(one.state)) &&
            configurations.has(keyOf(other)),
        );
        if (isSubsumed) configurations.delete(keyOf(one));
      }
    }
  }

  fewest(): readonly Operation<I, O>[] {
    let best: Configuration<I, O> | undefined;
    for (const one of this.#configurations.values())
      if (best === undefined || one.others < best.others) best = one;
    const all: Operation<I, O>[] = [];
    for (let at = best?.used; at !== undefined; at = at.before) all.push(at.operation);
    return all;
  }

  /** Lets this one take effect, after any of those that are open. */
  #take(from: Configuration<I, O>, last: number, next: Map<string, Configuration<I, O>>): void {
    const seen = new Map<string, Configuration<I, O>>([[keyOf(from), from]]);
    // What is added while it is gone through comes later.
    for (const configuration of seen.values()) {
      for (const position of this.#open) {
        if (configuration.ahead.includes(position)) continue;
        this.#budget.tick();
        const after = this.#after(configuration, position);
        if (after === undefined) continue;
        if (position === last) add(next, without(after, last));
        else if (!seen.has(keyOf(after))) seen.set(keyOf(after), after);
      }
    }
  }

  #after(configuration: Configuration<I, O>, position: number): Configuration<I, O> | undefined {
    const operation = this.#operations[position]!;
    const state = this.#states.get(configuration.state);
    const result = this.#model.step(state, operation.input, operation.output);
    if (result === ILLEGAL) return undefined;
    const isOther = !this.#kept.has(operation.id);
    const { ahead, others, used } = configuration;
    return {
      state: this.#states.intern(result),
      ahead: [...ahead, position].sort((a, b) => a - b),
      others: others + Number(isOther),
      used: isOther ? { operation, before: used } : used,
    };
  }
}

function keyOf({ state, ahead }: Configuration<unknown, unknown>): string {
  return `${state} ${ahead.join()}`;
}

function without<I, O>(configuration: Configuration<I, O>, position: number): Configuration<I, O> {
  return { ...configuration, ahead: configuration.ahead.filter((other) => other !== position) };
}

/** Of two that are the same the one that needed fewer others. */
function add<I, O>(to: Map<string, Configuration<I, O>>, configuration: Configuration<I, O>): void {
  const key = keyOf(configuration);
  const known = to.get(key);
  if (known === undefined || configuration.others < known.others) to.set(key, configuration);
}
