/**
 * Makes a patch of a built-in object last only while the node that made it runs. Between turns, the objects are as Node.js made them.
 *
 * Nothing reports an assignment, and comparing all objects after every turn would cost more than the turns. So all are compared after
 * a turn that has loaded code. After the others, only the *suspects* are: the properties that were patched before, or that the loaded
 * code names in an assignment. Any other patch is found later, and has a caveat if several nodes may have made it.
 */
import { countWatched, findChanges, slotOf, slotsNamed, type Slot, type State } from './slots.ts';

/** Matches `Math.random =` and `console[name] =`. The groups are the object, and the key unless it is computed. */
const ASSIGNMENT =
  /(?<![\w$])(?!this\b|exports\b)([\w$]+(?:\.prototype)?)(?:\.([\w$]+)|\[[^\]\n]{1,80}\])\s*(?:\?\?|\|\|)?=(?![=>])/g;

/** The assignments in one file, and the watched properties that they may refer to. */
interface Source {
  readonly assignments: readonly (readonly [receiver: string, key: string | undefined])[];
  suspects: readonly Slot[];
  /** How many objects were watched when `suspects` was found. */
  watchedCount: number;
}

const sources = new Map<string, Source>();
const suspects = new Set<Slot>();
/** The slots that `defineProperty` has been called for in this turn. */
const defined = new Set<Slot>();
/** The slots that differ from their originals now. */
const patched = new Set<Slot>();
/** The nodes that have run since all objects were last compared. Any of them may have made a change that is found next. */
const authors = new Set<Patches>();
let active: Patches | undefined;
let simulationCount = 0;
/** The properties that the copy which describes a system has added. Its clients and invariants may need such polyfills. */
let polyfills: ReadonlyMap<Slot, State> = new Map();

/** The patches of one start of a node. */
export class Patches {
  readonly states = new Map<Slot, State>();
  /** Called for a patch that cannot be kept from other nodes. */
  readonly onShared: (name: string) => void;
  readonly newSources: Source[] = [];
  mustCompareAll = false;

  constructor(onShared: (name: string) => void) {
    this.onShared = onShared;
  }

  /** Call while these patches are in use, before code that is likely to patch. */
  expectPatches(): void {
    if (this.mustCompareAll) return;
    this.mustCompareAll = true;

    // Collect the undetected patches of other nodes first, or they would be attributed to this one.
    if ([...authors].some((other) => other !== this)) {
      collectSuspects(this);
      collectPatches();
    }
    authors.add(this);
  }

  noteSource(file: string, text: string): void {
    if (!sources.has(file)) {
      const found = new Map(
        Array.from(text.matchAll(ASSIGNMENT), ([, receiver, key]) => [
          `${receiver} ${key}`,
          [receiver!, key] as const,
        ]),
      );
      sources.set(file, { assignments: [...found.values()], suspects: [], watchedCount: 0 });
    }
    this.newSources.push(sources.get(file)!);
  }
}

/** Puts `next` in place of the patches that are in use, and returns those. */
export function usePatches(next: Patches | undefined): Patches | undefined {
  const previous = active;
  if (next === previous) return previous;

  if (previous !== undefined) endTurn(previous);
  active = next;
  // An added property stays until another node runs, because changing the shape of a prototype is slow.
  install(next?.states);
  return previous;
}

/** Makes the node's own changes to built-in objects the ones in effect. The first call creates its empty set of them. */
export function usePatchesOf(node: {
  patches?: Patches | undefined;
  readonly escapes: { add(escape: `patch ${string}`): unknown };
}): Patches {
  node.patches ??= new Patches((name) => node.escapes.add(`patch ${name}`));
  usePatches(node.patches);
  return node.patches;
}

function endTurn(patches: Patches): void {
  for (const source of patches.newSources.splice(0)) {
    if (source.watchedCount !== countWatched())
      source.suspects = source.assignments.flatMap((one) => slotsNamed(...one));
    source.watchedCount = countWatched();
    for (const slot of source.suspects) suspects.add(slot);
  }

  authors.add(patches);
  collectSuspects(patches);
  if (patches.mustCompareAll) collectPatches();
  patches.mustCompareAll = false;
}

function collectSuspects(author: Patches): void {
  for (const slot of suspects) if (slot.mayHaveChanged() && slot.refresh()) record(slot, author);
  if (defined.size === 0) return;
  for (const slot of defined) if (slot.refresh()) record(slot, author);
  defined.clear();
}

/** Compares all objects. If no node has run since the last comparison, Faultline made the change, and it becomes the original. */
export function collectPatches(): void {
  for (const slot of findChanges()) {
    if (authors.size === 0) slot.original = slot.known;
    for (const author of authors) record(slot, author);
    if (authors.size > 1) for (const author of authors) author.onShared(slot.name);
  }
  authors.clear();
  install(active?.states);
}

function record(slot: Slot, author: Patches): void {
  author.states.set(slot, slot.known);
  patched.add(slot);
  suspects.add(slot);
}

/**
 * Replaces the patches in effect with those of one process. Between processes, `states` is undefined: changed properties are
 * restored, but added ones stay until the next process runs.
 */
function install(states: ReadonlyMap<Slot, State> | undefined): void {
  for (const slot of patched) {
    if (states === undefined ? slot.original === undefined : states.has(slot)) continue;
    if (!slot.write(slot.original)) slot.original = slot.known;
    patched.delete(slot);
  }
  for (const [slot, state] of states ?? []) if (slot.write(state)) patched.add(slot);
}

/** Runs the top level of a module that all nodes share. Its patches apply to all of them, and are never undone. */
export function withSharedPatches<T>(load: () => T): T {
  if (active === undefined) return load();

  const previous = usePatches(undefined);
  collectPatches();
  install(new Map());
  try {
    return load();
  } finally {
    collectPatches();
    usePatches(previous);
    previous!.expectPatches();
  }
}

/** Returns the descriptor to use instead. A patch must stay configurable, or it could not be undone. */
export function beforeDefinition(
  owner: object,
  key: PropertyKey,
  descriptor: PropertyDescriptor,
): PropertyDescriptor {
  const slot = active && slotOf(owner, key);
  if (slot === undefined || slot.known?.configurable === false || Object(descriptor) !== descriptor)
    return descriptor;
  defined.add(slot);
  return Object.create(descriptor, { configurable: { value: true } }) as PropertyDescriptor;
}

export const reportSharedPatch = (name: string): void => active?.onShared(name);

/** Call before a simulation. Returns the function that undoes all patches at its end. */
export function watchForPatches(): () => void {
  if (simulationCount++ === 0) collectPatches();
  return () => {
    usePatches(undefined);
    if (authors.size > 0) collectPatches();
    install(polyfills);
    if (--simulationCount === 0) suspects.clear();
  };
}

/** Keeps what `patches` has added, but not what it has replaced, for the code that runs outside the nodes. */
export function keepPolyfills(patches: Patches | undefined): void {
  if (patches !== undefined)
    polyfills = new Map([...patches.states].filter(([slot]) => slot.original === undefined));
}
