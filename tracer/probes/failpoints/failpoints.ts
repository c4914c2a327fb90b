/** Stops the thread that enters a named function, for the moment `on: { enter: FUNCTION }`. */
import type { FunctionRange } from '../../binaries/elf.ts';
import { readFunctions } from '../../binaries/binary.ts';
import { functionMatcher, isSplitFunctionPart } from '../../binaries/function-names.ts';
import { noFunctionText } from '../../binaries/similar-names.ts';
import type { AddressSpace } from '../breakpoints/address-space.ts';
import type { Breakpoints } from '../breakpoints/breakpoints.ts';
import type { LoadedFile } from '../breakpoints/loaded-file.ts';
import type { BreakpointHit, Probe } from '../breakpoints/probe.ts';
import type { Group, Process, Thread } from '../../world/thread.ts';

interface FailpointWatch {
  readonly group: Group;
  readonly name: string;
  /** How many more calls it takes to reach the moment. */
  remainingCalls: number;
  readonly onReached: () => void;
  /** The thread that has reached the moment and waits there. */
  thread?: Thread;
}

export class Failpoints implements Probe {
  readonly #breakpoints: Breakpoints;
  readonly #watches = new Map<number, FailpointWatch>();
  /** Increases when a watch begins. */
  #version = 0;
  /** The versions of each space and of the watches for which its breakpoints were set. */
  readonly #preparedVersions = new WeakMap<AddressSpace, readonly [space: number, watches: number]>();
  /** By the path at which the node sees the file. */
  readonly #functionsByPath = new Map<string, readonly FunctionRange[]>();
  /** The entry sites of a function, by binary id and name. */
  readonly #entrySites = new Map<string, readonly number[]>();

  constructor(breakpoints: Breakpoints) {
    this.#breakpoints = breakpoints;
    breakpoints.add(this);
  }

  watch(id: number, group: Group, name: string, nth: number, onReached: () => void): void {
    this.#watches.set(id, { group, name, remainingCalls: nth, onReached });
    this.#version++;
  }

  /** Ends a watch. Its thread continues unless it also waits for another one. */
  release(id: number): void {
    const thread = this.#watches.get(id)?.thread;
    this.#watches.delete(id);
    const isKept = [...this.#watches.values()].some((watch) => watch.thread === thread);
    if (thread?.wait?.channel === this && !isKept) thread.wake('ready');
  }

  /** Returns why no thread of these processes can be stopped in the function, or undefined if one can. */
  whyCannotStopInFunction(name: string, processes: readonly Process[]): string | undefined {
    const names = new Set<string>();
    let isFound = false;
    for (const process of processes) {
      const files = this.#breakpoints.getAddressSpace(process).scan((path) => {
        const functions = this.#functionsOf(process, path);
        for (const func of functions) names.add(func.name!);
        return functionsMatching(functions, name).length > 0;
      });
      if (files.some((file) => this.#entrySitesOf(file, name).length > 0)) return undefined;
      isFound ||= files.length > 0;
    }
    if (isFound)
      return `the function "${name}" cannot have a breakpoint: it is part of Go's runtime, or may contain data`;
    return noFunctionText(name, names);
  }

  prepare({ process, memory }: Thread, space: AddressSpace, owner: number): void {
    const [spaceVersion, version] = this.#preparedVersions.get(space) ?? [];
    if (spaceVersion === space.version && version === this.#version) return;
    this.#preparedVersions.set(space, [space.version, this.#version]);
    const names = this.#watchesOf(process.group).map(({ name }) => name);
    if (names.length === 0) return;
    const isWanted = (path: string): boolean =>
      names.some((name) => functionsMatching(this.#functionsOf(process, path), name).length > 0);
    for (const file of space.scan(isWanted))
      file.set(memory, owner, new Set(names.flatMap((name) => this.#entrySitesOf(file, name))));
  }

  onHit(thread: Thread, { file, site }: BreakpointHit): boolean {
    const watches = this.#watchesOf(thread.process.group).filter(({ name }) =>
      this.#entrySitesOf(file, name).includes(site),
    );
    for (const watch of watches) {
      if (--watch.remainingCalls > 0) continue;
      watch.thread = thread;
      thread.park({ channel: this, ignoresSignals: true }, Infinity);
      watch.onReached();
    }
    return watches.some(({ remainingCalls }) => remainingCalls > 0);
  }

  #watchesOf(group: Group): FailpointWatch[] {
    return [...this.#watches.values()].filter((watch) => watch.group === group && watch.remainingCalls > 0);
  }

  #functionsOf(process: Process, path: string): readonly FunctionRange[] {
    const java = this.#breakpoints
      .getAddressSpace(process)
      .javaLibraries.filter((file) => file.path === path);
    // A folder of classes is one library for each outermost package.
    if (java.length > 0)
      return java.map(({ binary }) => binary.methods!).reduce((all, more) => all.concat(more));
    let functions = this.#functionsByPath.get(path);
    if (functions === undefined) {
      const inRoot = readFunctions(`/proc/${process.pid}/root${path}`);
      functions = (inRoot.length > 0 ? inRoot : readFunctions(path)).filter(({ name }) => name !== undefined);
      this.#functionsByPath.set(path, functions);
    }
    return functions;
  }

  #entrySitesOf({ binary, source }: LoadedFile, name: string): readonly number[] {
    const key = `${binary.id} ${name}`;
    const entries = this.#entrySites.getOrInsertComputed(key, () =>
      functionsMatching(binary.methods ?? readFunctions(source), name).flatMap(
        (func) => binary.findFunctionEntrySite(func) ?? [],
      ),
    );
    return entries;
  }
}

/** Matching takes long in a large binary, and each new process and each new watch asks again. */
const matchCache = new WeakMap<readonly FunctionRange[], Map<string, readonly FunctionRange[]>>();

function functionsMatching(functions: readonly FunctionRange[], name: string): readonly FunctionRange[] {
  const matchesByName = matchCache.getOrInsertComputed(
    functions,
    () => new Map<string, readonly FunctionRange[]>(),
  );
  if (!matchesByName.has(name)) {
    const isMatch = functionMatcher(name);
    matchesByName.set(
      name,
      functions.filter(
        (func) => func.name !== undefined && !isSplitFunctionPart(func.name) && isMatch(func.name),
      ),
    );
  }
  return matchesByName.get(name)!;
}
