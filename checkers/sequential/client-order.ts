/**
 * Refutes sequential consistency with a few consecutive operations of one client on one key, and the updates that they have observed.
 * The other updates can be left out of any valid order without changing what these operations see. So if no order fits the few, none
 * fits the history. Most violations are of this kind, and a search of all updates would try every order of those that nobody saw.
 */
import { ILLEGAL, type Effect, type Model } from 'porcupine-ts';
import { smallestConflict } from './sequential-conflict.ts';
import { changesNothing, findOrder, type ObjectOperation } from './sequential-search.ts';
import { StateInterner } from './sequential-states.ts';

/** The operations of the client before the suspected one that are searched with it. */
const EARLIER_OPERATIONS = 2;
const MAX_CONFIGURATIONS = 2000;
/** A state that more operations have written, such as that after a deletion, fits almost anywhere. */
const MAX_MAKERS = 4;

export class ClientOrders {
  /** The work so far, in configurations and operations. */
  work = 0;
  readonly #model: Model;
  readonly #deadline: number;
  readonly #states: StateInterner;
  readonly #effects = new Map<ObjectOperation, Effect<unknown> | undefined>();
  /** Each operation of the key by its id, after the ones of its client that are searched with it. */
  readonly #windows = new Map<number, readonly ObjectOperation[]>();
  readonly #makersByState = new Map<number, ObjectOperation[]>();
  readonly #updates: ObjectOperation[] = [];
  readonly #suppliersByState = new Map<number, readonly ObjectOperation[] | undefined>();

  /** `processes` has the operations of each client on the key. */
  constructor(model: Model, processes: readonly (readonly ObjectOperation[])[], deadline: number) {
    this.#model = model;
    this.#deadline = deadline;
    this.#states = new StateInterner(model);
    for (const operations of processes)
      for (const [at, operation] of operations.entries()) {
        const effect = model.effect?.(operation.input, operation.output);
        this.#effects.set(operation, effect);
        this.#windows.set(operation.id, operations.slice(Math.max(0, at - EARLIER_OPERATIONS), at + 1));
        if (effect?.kind === 'update') this.#updates.push(operation);
        else if (effect?.kind === 'write' || (effect && 'to' in effect))
          this.#makersByState
            .getOrInsert(this.#states.intern('to' in effect ? effect.to : effect.state), [])
            .push(operation);
      }
    // Without these hints, any update may have been observed.
    if (
      this.#effects.values().some((effect) => effect === undefined) ||
      (this.#updates.length > 0 && !model.lineage)
    )
      this.#windows.clear();
  }

  /** Returns the observations that no order of the updates fits, if the operation with this id is the last of a few such. */
  conflictAt(id: number): readonly ObjectOperation[] | undefined {
    const last = this.#windows.get(id)?.at(-1);
    if (last === undefined || this.#stateNeededBy(last) === undefined) return undefined;
    const window = this.#windows.get(id)!.filter((one) => this.#withSuppliers([one]) !== undefined);
    if (!window.includes(last)) return undefined;

    const reads = window.filter((one) => one !== last && changesNothing(this.#model, one));
    const contradict = (kept: ReadonlySet<ObjectOperation>): boolean =>
      this.#hasNoOrder(window.filter((one) => kept.has(one) || !reads.includes(one)));
    if (!contradict(new Set(reads))) return undefined;
    return [...smallestConflict(reads, contradict).toReversed(), last];
  }

  #hasNoOrder(window: readonly ObjectOperation[]): boolean {
    const all = this.#withSuppliers(window)!;
    const ordered = Array.from(all, (one) => ({ ...one, object: 0 })).sort((a, b) => a.call - b.call);
    const processes = [...Map.groupBy(ordered, ({ process }) => process).values()];
    const found = findOrder(this.#model, processes, 1, {
      deadline: this.#deadline,
      configurations: MAX_CONFIGURATIONS,
    });
    this.work += all.size + found.configurations;
    return found.kind === 'inexplicable';
  }

  /** Adds the updates that the operations may have observed. Returns undefined if those are too many to prove anything. */
  #withSuppliers(operations: readonly ObjectOperation[]): ReadonlySet<ObjectOperation> | undefined {
    const all = new Set(operations);
    for (const operation of all) {
      // Any other state explains a failed cas, so it may have observed any update.
      if (this.#effects.get(operation)!.kind === 'reject') return undefined;
      const needed = this.#stateNeededBy(operation);
      const suppliers = needed ? this.#suppliersOf(needed.state) : [];
      if (suppliers === undefined) return undefined;
      for (const supplier of suppliers) all.add(supplier);
    }
    return all;
  }

  #stateNeededBy(operation: ObjectOperation): { readonly state: unknown } | undefined {
    const effect = this.#effects.get(operation)!;
    return 'from' in effect ? { state: effect.from } : effect.kind === 'read' ? effect : undefined;
  }

  #suppliersOf(state: unknown): readonly ObjectOperation[] | undefined {
    return this.#suppliersByState.getOrInsertComputed(this.#states.intern(state), () => {
      const lineage = this.#updates.length > 0 ? [...this.#model.lineage!(state)] : [state];
      this.work += (lineage.length + this.#updates.length) >> 4;
      const isShown = (one: ObjectOperation): boolean =>
        (this.#effects.get(one) as Extract<Effect<unknown>, { kind: 'update' }>).shows?.(state) !== false;
      const shown = this.#updates.filter(isShown);
      const byNumber = new Map(lineage.map((earlier) => [this.#states.intern(earlier), earlier]));
      // Every text begins with the empty one, but a deletion is its origin only if an append can come next.
      const leadsOn = (earlier: unknown): boolean =>
        earlier === lineage[0] ||
        shown.some(({ input, output }) => {
          const next = this.#model.step(earlier, input, output);
          return next !== ILLEGAL && byNumber.has(this.#states.intern(next));
        });
      const origins = [...byNumber].filter(
        ([number, earlier]) => this.#makersByState.has(number) && leadsOn(earlier),
      );
      const makers = origins.flatMap(([number]) => this.#makersByState.get(number)!);
      return makers.length > MAX_MAKERS ? undefined : [...makers, ...shown];
    });
  }
}
