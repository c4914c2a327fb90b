/**
 * Decides whether a subset of a history's operations (the *kept* operations) contradict each other, regardless of which
 * other operations took effect.
 *
 * Each other operation either takes effect between its call and return, with its recorded output, or never does. A
 * contradiction is therefore a violation that no omitted operation could repair. If there is no contradiction, the
 * search finds the fewest other operations that explain the kept operations.
 *
 * All configurations advance together from one return to the next. A configuration is a possible state plus the
 * operations that took effect but have not returned. A kept operation must take effect by its return.
 */
import { OutOfBudget, type Budget } from '../budget.ts';
import { ILLEGAL, type Model, type Operation } from '../model.ts';
import { StateTable } from '../structures/states.ts';
import { unobservedStateMerger } from './unobserved.ts';
import { isReadOnly } from './prefix.ts';

/** With more configurations, nearly every subset of the other operations has its own state, and the search is hopeless. */
const MAX_CONFIGURATIONS = 1000;

/** Linked list of the operations outside the candidate counterexample that took effect, latest first. */
interface UsedOperation<I, O> {
  readonly operation: Operation<I, O>;
  readonly previous: UsedOperation<I, O> | undefined;
}

interface Configuration<I, O> {
  readonly state: number;
  /** Positions, in ascending order, of operations that took effect but have not returned. */
  readonly linearizedPending: readonly number[];
  readonly others: number;
  readonly usedOperations: UsedOperation<I, O> | undefined;
}

/** By `configurationKey`. */
type Configurations<I, O> = Map<string | number, Configuration<I, O>>;

/**
 * Returns the fewest additional operations that make the candidate counterexample linearizable, or undefined if no
 * additional operations can. Throws `OutOfBudget`.
 */
export function fewestExplainingOperations<S, I, O>(
  model: Model<S, I, O>,
  operations: readonly Operation<I, O>[],
  keptIds: ReadonlySet<number>,
  budget: Budget,
  givenIds: ReadonlySet<number> = new Set(),
): readonly Operation<I, O>[] | undefined {
  // A read-only operation cannot make another operation legal.
  const candidates = operations.filter((one) => keptIds.has(one.id) || !isReadOnly(model, one));
  const search = new Search(model, candidates, keptIds, givenIds, budget);
  for (const { position, isReturn } of eventsOf(candidates)) {
    if (isReturn) search.applyReturn(position);
    else search.applyCall(position);
    if (search.isStuck) return undefined;
  }
  return search.fewestOperations();
}

interface Event {
  readonly time: number;
  readonly isReturn: boolean;
  readonly position: number;
}

/** Returns the events in time order. Intervals are closed, so calls come before returns at equal times. */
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
  readonly #keptIds: ReadonlySet<number>;
  readonly #givenIds: ReadonlySet<number>;
  readonly #budget: Budget;
  readonly #states: StateTable<S>;
  readonly #merge: (state: S) => S;
  /** Positions of operations that were called and have not returned. */
  readonly #pendingPositions = new Set<number>();
  #configurations: Configurations<I, O>;

  constructor(
    model: Model<S, I, O>,
    operations: readonly Operation<I, O>[],
    keptIds: ReadonlySet<number>,
    givenIds: ReadonlySet<number>,
    budget: Budget,
  ) {
    this.#model = model;
    this.#operations = operations;
    this.#keptIds = keptIds;
    this.#givenIds = givenIds;
    this.#budget = budget;
    this.#states = new StateTable(model);
    this.#merge = unobservedStateMerger(model, operations, budget);
    const state = this.#states.intern(model.init());
    this.#configurations = new Map([
      ['', { state, linearizedPending: [], others: 0, usedOperations: undefined }],
    ]);
  }

  get isStuck(): boolean {
    return this.#configurations.size === 0;
  }

  applyCall(position: number): void {
    this.#pendingPositions.add(position);
  }

  applyReturn(position: number): void {
    const next: Configurations<I, O> = new Map();
    const isNeeded = this.#isNeeded(position);
    for (const configuration of this.#configurations.values()) {
      this.#budget.tick();
      if (configuration.linearizedPending.includes(position))
        addConfiguration(next, withoutPendingOperation(configuration, position));
      else {
        if (!isNeeded) addConfiguration(next, configuration);
        this.#applyAfterPending(configuration, position, next);
      }
    }
    this.#pendingPositions.delete(position);
    this.#dropWasteful(next);
    this.#dropSubsumed(next);
    if (next.size > MAX_CONFIGURATIONS) throw new OutOfBudget('memory', 'too many configurations');
    this.#configurations = next;
  }

  /**
   * A pending optional operation can still take effect or be omitted, so it is never better to have used it. Drops each
   * configuration that differs from another only in having used more of them.
   */
  #dropWasteful(configurations: Configurations<I, O>): void {
    const isSpare = (position: number): boolean => !this.#isNeeded(position);
    if (!this.#pendingPositions.values().some(isSpare)) return;
    const groups = new Map<string, Configuration<I, O>[]>();
    const byUse = [...configurations].sort(
      ([, a], [, b]) => a.linearizedPending.length - b.linearizedPending.length,
    );

    for (const [key, one] of byUse) {
      const { state, linearizedPending, others } = one;
      const groupKey = `${state} ${linearizedPending.filter((position) => !isSpare(position)).join()}`;
      const thriftier = groups.get(groupKey) ?? [];
      this.#budget.spend(thriftier.length >> 4);
      const isWasteful = thriftier.some(
        (other) =>
          other.others <= others && other.linearizedPending.every((at) => linearizedPending.includes(at)),
      );
      if (isWasteful) configurations.delete(key);
      else groups.set(groupKey, [...thriftier, one]);
    }
  }

  /** Drops each configuration for which another one allows the same future and needs no more other operations. */
  #dropSubsumed(configurations: Configurations<I, O>): void {
    if (this.#model.subsumes === undefined) return;
    const groups = new Map<string, Configuration<I, O>[]>();
    for (const one of configurations.values()) {
      const pendingKey = one.linearizedPending.join();
      if (!groups.get(pendingKey)?.push(one)) groups.set(pendingKey, [one]);
    }
    for (const group of groups.values()) {
      for (const one of group) {
        this.#budget.tick();
        const isSubsumed = group.some(
          (other) =>
            other !== one &&
            other.others <= one.others &&
            this.#model.subsumes!(this.#states.get(other.state), this.#states.get(one.state)) &&
            configurations.has(configurationKey(other)),
        );
        if (isSubsumed) configurations.delete(configurationKey(one));
      }
    }
  }

  fewestOperations(): readonly Operation<I, O>[] {
    let best: Configuration<I, O> | undefined;
    for (const one of this.#configurations.values())
      if (best === undefined || one.others < best.others) best = one;
    const operations: Operation<I, O>[] = [];
    for (let at = best?.usedOperations; at !== undefined; at = at.previous) operations.push(at.operation);
    return operations;
  }

  /**
   * Applies operation `last` after any sequence of pending operations, and adds the resulting configurations to `next`.
   */
  #applyAfterPending(from: Configuration<I, O>, last: number, next: Configurations<I, O>): void {
    if (this.#pendingPositions.size === 1) {
      this.#budget.tick();
      const after = this.#applyOperation(from, last, true);
      return after && addConfiguration(next, after);
    }

    const seen: Configurations<I, O> = new Map([[configurationKey(from), from]]);
    // The configurations whose last step was an optional operation, outside the candidate counterexample. Overwriting
    // that operation's result immediately is equivalent to omitting the operation, so the search skips that case.
    const afterOptional = new Set<Configuration<I, O>>();
    // Map iteration also visits the entries that are added during the loop.
    for (const configuration of seen.values()) {
      for (const position of this.#pendingPositions) {
        if (configuration.linearizedPending.includes(position)) continue;
        if (afterOptional.has(configuration) && this.#isBlindWrite(position)) continue;
        this.#budget.tick();
        const after = this.#applyOperation(configuration, position, position === last);
        if (after === undefined) continue;
        if (position === last) addConfiguration(next, after);
        else if (this.#isNeeded(position)) addIfNew(seen, after);
        // An optional operation that leaves the state as it is can make no other legal.
        else if (after.state !== configuration.state && addIfNew(seen, after)) afterOptional.add(after);
      }
    }
  }

  #isNeeded(position: number): boolean {
    const { id } = this.#operations[position]!;
    return this.#keptIds.has(id) || this.#givenIds.has(id);
  }

  #isBlindWrite(position: number): boolean {
    const { input, output } = this.#operations[position]!;
    return this.#model.effect?.(input, output)?.kind === 'write';
  }

  #applyOperation(
    configuration: Configuration<I, O>,
    position: number,
    isReturning: boolean,
  ): Configuration<I, O> | undefined {
    const operation = this.#operations[position]!;
    const state = this.#states.get(configuration.state);
    this.#budget.checkDeadline();
    const result = this.#model.step(state, operation.input, operation.output);
    if (result === ILLEGAL) return undefined;
    // Without a hash, the state is compared with all others.
    if (this.#model.equal && !this.#model.hash) this.#budget.spend(this.#states.size >> 4);
    const isOther = !this.#keptIds.has(operation.id);
    const { linearizedPending, others, usedOperations } = configuration;
    return {
      state: this.#states.intern(this.#merge(result)),
      linearizedPending: isReturning
        ? linearizedPending
        : [...linearizedPending, position].sort((a, b) => a - b),
      others: others + Number(isOther),
      usedOperations: isOther ? { operation, previous: usedOperations } : usedOperations,
    };
  }
}

function configurationKey({ state, linearizedPending }: Configuration<unknown, unknown>): string | number {
  return linearizedPending.length === 0 ? state : `${state} ${linearizedPending.join()}`;
}

function withoutPendingOperation<I, O>(
  configuration: Configuration<I, O>,
  position: number,
): Configuration<I, O> {
  return {
    ...configuration,
    linearizedPending: configuration.linearizedPending.filter((other) => other !== position),
  };
}

function addIfNew<I, O>(to: Configurations<I, O>, configuration: Configuration<I, O>): boolean {
  const key = configurationKey(configuration);
  return !to.has(key) && Boolean(to.set(key, configuration));
}

/** Adds a configuration. Of two equal configurations, keeps the one that used fewer optional operations. */
function addConfiguration<I, O>(to: Configurations<I, O>, configuration: Configuration<I, O>): void {
  const key = configurationKey(configuration);
  const existing = to.get(key);
  if (existing === undefined || configuration.others < existing.others) to.set(key, configuration);
}
