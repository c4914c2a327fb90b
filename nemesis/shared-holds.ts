/**
 * Combines the effects of several faults on shared resources (links, clocks, disks). A fault acquires and releases a
 * hold on resources. Each resource gets the combined value of its holds, and is restored when the last is released.
 */

export interface SharedEffect<Thing, Value> {
  /** Returns the unique key of a resource. */
  key(thing: Thing): string;
  /** Combines the values held on one resource. `heldValues` is in acquisition order and never empty. */
  combine(heldValues: readonly Value[]): Value;
  apply(things: readonly Thing[], value: Value): Promise<void>;
  clear(things: readonly Thing[]): Promise<void>;
}

/** Releases a hold. Safe to retry after a failure. */
export type ReleaseHold = () => Promise<void>;

interface HeldValue<Thing, Value> {
  readonly resources: ReadonlyMap<string, Thing>;
  readonly value: Value;
}

interface AppliedValue<Value> {
  readonly value: Value;
  readonly text: string;
}

interface CompletedChange<Thing, Value> {
  readonly resource: Thing;
  /** The value last applied, or undefined while a change is in progress or after a change failed. */
  lastApplied: AppliedValue<Value> | undefined;
}

export class SharedHolds<Thing, Value> {
  readonly #effect: SharedEffect<Thing, Value>;
  readonly #holds = new Set<HeldValue<Thing, Value>>();
  /**
   * All resources that may have been changed. An entry is added before the host is asked to make a change and removed
   * only after the host has undone it, so a partially failed change is still undone later.
   */
  readonly #changes = new Map<string, CompletedChange<Thing, Value>>();
  #lastChange: Promise<unknown> = Promise.resolve();

  constructor(effect: SharedEffect<Thing, Value>) {
    this.#effect = effect;
  }

  /** Acquires a hold and resolves when it has taken effect. On failure, the hold is released and undone. */
  async acquire(things: readonly Thing[], value: Value): Promise<ReleaseHold> {
    const { key } = this.#effect;
    const heldValue: HeldValue<Thing, Value> = {
      resources: new Map(things.map((thing) => [key(thing), thing])),
      value,
    };
    this.#holds.add(heldValue);
    const release: ReleaseHold = () => {
      this.#holds.delete(heldValue);
      return this.#applyCombined(heldValue.resources);
    };
    try {
      await this.#applyCombined(heldValue.resources);
    } catch (error) {
      await releaseAfterError(release, error);
      throw error;
    }
    return release;
  }

  /** Runs the callback `observe`, and delays all changes to resources until it has finished. */
  withChangesBlocked<T>(observe: () => Promise<T>): Promise<T> {
    const turn = this.#lastChange.then(observe);
    this.#lastChange = turn.catch(() => undefined);
    return turn;
  }

  /**
   * Returns the value last applied to a resource, or undefined if the resource is unchanged or its state is unknown.
   */
  lastAppliedTo(thing: Thing): Value | undefined {
    return this.#changes.get(this.#effect.key(thing))?.lastApplied?.value;
  }

  /** Drops every hold and undoes whatever may have been done. */
  async releaseAll(): Promise<void> {
    this.#holds.clear();
    await this.#applyCombined(new Map([...this.#changes].map(([key, { resource }]) => [key, resource])));
  }

  /** Applies the combined holds to these resources. Calls are serialized, so that two faults never interleave. */
  #applyCombined(things: ReadonlyMap<string, Thing>): Promise<void> {
    const turn = this.#lastChange.then(() => this.#apply(things));
    this.#lastChange = turn.catch(() => undefined);
    return turn;
  }

  async #apply(things: ReadonlyMap<string, Thing>): Promise<void> {
    const puts = new Map<
      string,
      {
        readonly appliedValue: AppliedValue<Value>;
        readonly group: Map<string, CompletedChange<Thing, Value>>;
      }
    >();
    const clears = new Map<string, CompletedChange<Thing, Value>>();
    // Cache the last combination, because most resources have the same holders.
    let last: { readonly values: readonly Value[]; readonly appliedValue: AppliedValue<Value> } | undefined;
    for (const [key, thing] of things) {
      const done = this.#changes.get(key);
      const values: Value[] = [];
      for (const hold of this.#holds) if (hold.resources.has(key)) values.push(hold.value);
      if (values.length === 0) {
        if (done !== undefined) clears.set(key, done);
        continue;
      }
      if (last === undefined || !haveSameItems(last.values, values)) {
        const value = this.#effect.combine(values);
        last = { values, appliedValue: { value, text: JSON.stringify(value) } };
      }
      const { appliedValue } = last;
      if (done?.lastApplied?.text === appliedValue.text) continue;
      const all = puts.getOrInsertComputed(appliedValue.text, () => ({ appliedValue, group: new Map() }));
      all.group.set(key, done ?? { resource: thing, lastApplied: undefined });
    }
    // Apply before clearing, so that there is no gap when one fault takes over from another.
    for (const { appliedValue, group } of puts.values()) {
      for (const [key, done] of group) {
        done.lastApplied = undefined;
        this.#changes.set(key, done);
      }
      await this.#effect.apply(heldItems(group), appliedValue.value);
      for (const done of group.values()) done.lastApplied = appliedValue;
    }
    if (clears.size > 0) {
      for (const done of clears.values()) done.lastApplied = undefined;
      await this.#effect.clear(heldItems(clears));
      for (const key of clears.keys()) this.#changes.delete(key);
    }
  }
}

function heldItems<Thing>(group: ReadonlyMap<string, { readonly resource: Thing }>): readonly Thing[] {
  return Array.from(group.values(), ({ resource }) => resource);
}

function haveSameItems(a: readonly unknown[], b: readonly unknown[]): boolean {
  return a.length === b.length && a.every((value, at) => value === b[at]);
}

/** Calls `release` after the error `cause`. If that also fails, throws an error that describes both failures. */
export async function releaseAfterError(release: ReleaseHold, cause: unknown): Promise<void> {
  try {
    await release();
  } catch (error) {
    throw new Error(`${errorText(cause)}; undoing it failed too: ${errorText(error)}`, { cause });
  }
}

export function errorText(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
