/** The properties of built-in objects that code can patch, and how to find those that have changed. */

interface Watched {
  readonly name: string;
  readonly slots: Map<PropertyKey, Slot>;
  /** Node.js itself changes the fields of an instance, so only its methods count. */
  readonly isInstance: boolean;
  keyCount: number;
}

/** Undefined stands for a property that is absent. */
export type State = PropertyDescriptor | undefined;

const { defineProperty, deleteProperty, getOwnPropertyDescriptor, getPrototypeOf, ownKeys } = Reflect;
const FIXED_KEYS: readonly PropertyKey[] = ['length', 'name', 'prototype', 'arguments', 'caller'];

const watched = new Map<object, Watched>();
/** The watched objects, by names such as `Math` and `Server.prototype`. */
const ownersByName = new Map<string, object[]>();
const modules: object[] = [];
const allSlots: Slot[] = [];

/** One property of one object. */
export class Slot {
  readonly owner: object;
  readonly key: PropertyKey;
  /** The state in a new process of Node.js. */
  original: State;
  /** The state that was last read or written here. */
  known: State;

  constructor(owner: object, key: PropertyKey, state: State) {
    this.owner = owner;
    this.key = key;
    this.original = this.known = state;
  }

  get name(): string {
    return `${watched.get(this.owner)!.name}.${String(this.key)}`;
  }

  /** Returns whether the property differs from `known`, and updates that. */
  refresh(): boolean {
    const { owner, key, known } = this;
    const now = getOwnPropertyDescriptor(owner, key);
    if (isSame(now, known)) return false;

    this.known = now;
    // Two changes are no patches: `realm.ts` puts accessors on the global object, and Node.js replaces a lazy accessor by its value.
    const isLazy = known?.get !== undefined && known === this.original && now !== undefined && 'value' in now;
    if (owner === globalThis ? now?.get === undefined : !(isLazy && lazyValueOf(this) === now.value))
      return true;
    this.original = now;
    return false;
  }

  /** A quick test that misses only what `defineProperty` does. */
  mayHaveChanged(): boolean {
    const { owner, key, known } = this;
    if (known === undefined) return Object.hasOwn(owner, key);
    return known.get === undefined && !Object.is((owner as Record<PropertyKey, unknown>)[key], known.value);
  }

  /** Returns false if the object has been frozen. */
  write(state: State): boolean {
    const { owner, key } = this;
    if (state === this.known) return true;
    if (!(state === undefined ? deleteProperty(owner, key) : defineProperty(owner, key, state))) return false;

    if ((state === undefined) !== (this.known === undefined))
      watched.get(owner)!.keyCount += state === undefined ? -1 : 1;
    this.known = state;
    return true;
  }
}

const isSame = (one: State, other: State): boolean =>
  one === undefined || other === undefined
    ? one === other
    : Object.is(one.value, other.value) &&
      one.get === other.get &&
      one.set === other.set &&
      one.writable === other.writable;

/** Returns the value of a lazy getter. Calling it redefines the property, so the present state is restored afterwards. */
function lazyValueOf({ owner, key, original, known }: Slot): unknown {
  try {
    return original!.get!.call(owner);
  } catch {
    return undefined;
  } finally {
    defineProperty(owner, key, known!);
  }
}

export const nameOfWatched = (object: object): string | undefined => watched.get(object)?.name;

export const countWatched = (): number => watched.size;

/** Watches the global object, and the classes and namespaces in it. */
export function watchGlobals(names: readonly string[]): void {
  for (const name of names) {
    const value: unknown = Reflect.get(globalThis, name);
    if (typeof value === 'object' ? value !== null : isClass(name, value)) watch(value as object, name);
  }
  watchObject(globalThis, 'globalThis', true);
}

export function watchModule(exports: object, name: string): void {
  if (!modules.includes(exports)) modules.push(exports);
  watch(exports, name);
}

/** Watches state that Node.js keeps behind functions, as if it were the exports of a module. */
export function watchSettings(settings: Record<string, { get(): unknown; set(value: never): void }>): void {
  const describe = (value: unknown): PropertyDescriptor => ({ value, writable: true, configurable: true });
  const view = new Proxy(settings, {
    get: (_, name: string) => settings[name]!.get(),
    getOwnPropertyDescriptor: (_, name: string) => describe(settings[name]!.get()),
    defineProperty: (_, name: string, { value }) => (settings[name]!.set(value as never), true),
  });
  // The name is no identifier, so `slotsNamed` never asks the proxy for a key that it lacks.
  watchModule(view, 'Node.js');
}

export function watchInstance(instance: object, name: string): void {
  watchObject(instance, name, true);
}

const isClass = (name: PropertyKey, value: unknown): boolean =>
  typeof value === 'function' && /^[A-Z]/.test(String(name));

function watch(object: object | null | undefined, name: string): void {
  if (object === null || object === undefined || watched.has(object)) return;
  watchObject(object, name, false);

  const parent = getPrototypeOf(object);
  if (typeof object === 'function') watch(object.prototype as object, `${object.name}.prototype`);
  if (typeof parent === 'function') watch(parent, parent.name);
  else if (parent !== null) watch(parent, `${parent.constructor?.name}.prototype`);
  for (const { key, original } of watched.get(object)!.slots.values())
    if (isClass(key, original?.value)) watch(original!.value as object, String(key));
}

function watchObject(object: object, name: string, isInstance: boolean): void {
  if (watched.has(object)) return;
  const keys = ownKeys(object);
  watched.set(object, { name, slots: new Map(), isInstance, keyCount: keys.length });
  ownersByName.getOrInsert(name, []).push(object);

  for (const key of keys) {
    const state = getOwnPropertyDescriptor(object, key)!;
    const isFixed = typeof object === 'function' && FIXED_KEYS.includes(key);
    if (isInstance ? typeof state.value === 'function' : !isFixed && (state.configurable || state.writable))
      addSlot(object, key, state);
  }
}

function addSlot(owner: object, key: PropertyKey, state: State): Slot {
  const slot = new Slot(owner, key, state);
  watched.get(owner)!.slots.set(key, slot);
  allSlots.push(slot);
  return slot;
}

/** Returns undefined unless the property is watched, or would be if it were added. */
export function slotOf(owner: object, key: PropertyKey): Slot | undefined {
  const { slots, isInstance } = watched.get(owner) ?? {};
  if (slots === undefined || owner === globalThis) return undefined;
  const mayBeAdded = !Object.hasOwn(owner, key) && (!isInstance || key in owner);
  return slots.get(key) ?? (mayBeAdded ? addSlot(owner, key, undefined) : undefined);
}

/**
 * Returns the slots that an assignment such as `Math.random =` may mean. A receiver with another name may be a module. Without a key,
 * it may mean any member of a class or of a global namespace.
 */
export function slotsNamed(receiver: string, key: string | undefined): readonly Slot[] {
  const owners = ownersByName.get(receiver);
  if (key === undefined)
    return (owners ?? []).flatMap((owner) =>
      /^[A-Z]|^console$/.test(receiver) ? [...watched.get(owner)!.slots.values()] : [],
    );
  if (owners !== undefined) return owners.flatMap((owner) => slotOf(owner, key) ?? []);
  return receiver.endsWith('.prototype')
    ? []
    : modules.flatMap((one) => watched.get(one)!.slots.get(key) ?? []);
}

/** Returns all slots that have changed since they were last read or written. */
export function findChanges(): readonly Slot[] {
  for (const [owner, entry] of watched) {
    const keys = owner === globalThis ? undefined : ownKeys(owner);
    if (keys === undefined || keys.length === entry.keyCount) continue;

    entry.keyCount = keys.length;
    for (const key of keys) {
      const state = entry.slots.has(key) ? undefined : getOwnPropertyDescriptor(owner, key);
      if (
        entry.isInstance
          ? typeof state?.value === 'function'
          : state?.configurable && !FIXED_KEYS.includes(key)
      )
        addSlot(owner, key, undefined);
    }
  }
  return allSlots.filter(
    (slot) => (slot.known?.set !== undefined || slot.mayHaveChanged()) && slot.refresh(),
  );
}
