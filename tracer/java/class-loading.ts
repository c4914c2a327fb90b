/** Replaces the bytes of each class that a JVM is about to define. No file changes, and the program reads only originals. */
import { javaMachine } from '../arch/index.ts';
import type { AddressSpace } from '../probes/breakpoints/address-space.ts';
import type { Thread } from '../world/thread.ts';
import {
  pathOfSource,
  rewriteOnce,
  standaloneSource,
  type ClassSource,
  type ClassSources,
} from './class-sources.ts';
import { ClassFile, unlessMalformed } from './classes/class-file.ts';
import { classKey } from './classes/library.ts';
import { SOURCE_MAP_ATTRIBUTE } from './classes/source-map.ts';
import type { HotSpot } from './hotspot/hotspot.ts';
import { LoadedLibrary } from './loaded-library.ts';
import { PROBE_CODE, type ProbeMemory } from './probe-memory.ts';
import {
  findExcludingOption,
  isJdkClass,
  isToolClass,
  isToolJar,
  projectPrefix,
  testedClassesOf,
  type TestedClasses,
} from './scope.ts';

/** The parameters of `JVM_DefineClassWithSource`. */
const ARGUMENT = { name: 1, loader: 2, bytes: 3, length: 4, source: 6 } as const;

/** What has no sites although it should. */
export interface Omissions {
  readonly classes: Set<string>;
  /** Why whole JVMs have none. */
  readonly reasons: Set<string>;
}

interface Jvm {
  readonly hotSpot: HotSpot;
  readonly probes: ProbeMemory;
  readonly sources: ClassSources;
  readonly space: AddressSpace;
  readonly omissions: Omissions;
}

export class ClassLoading {
  readonly #jvm: Jvm;
  readonly #libraries = new Map<string, LoadedLibrary>();
  #state: 'new' | 'started' | 'excluded' = 'new';
  #testedClasses: TestedClasses | undefined;
  #projectPrefix: string | undefined;

  constructor(jvm: Jvm) {
    this.#jvm = jvm;
  }

  get hasTestedClasses(): boolean {
    return this.#state !== 'new';
  }

  /** Call when a thread enters `JVM_DefineClassWithSource`. May set its registers, and returns where it continues. */
  onDefine(thread: Thread): number {
    const { memory } = thread;
    const { functionArgument, functionRegisters } = javaMachine;
    const url = memory.readString(functionArgument(thread, ARGUMENT.source));
    if (url.startsWith('jrt:') || functionArgument(thread, ARGUMENT.loader) === 0) return PROBE_CODE.detour;
    const bytes = memory.read(
      functionArgument(thread, ARGUMENT.bytes),
      thread.registerLow32(functionRegisters[ARGUMENT.length]!),
    );
    const name =
      memory.readString(functionArgument(thread, ARGUMENT.name)) ||
      unlessMalformed(() => new ClassFile(bytes).name);
    const path = pathOfSource(url);
    if (name === undefined) return PROBE_CODE.detour;
    this.#keepSourceMap(name, bytes);
    if (this.#state === 'excluded' || !this.#isUnderTest(name, path)) return PROBE_CODE.detour;
    if (this.#state === 'new') return this.#start();
    const replacement = this.#replace(name, path, bytes);
    if (replacement === 'failed') this.#jvm.omissions.classes.add(name.replaceAll('/', '.'));
    else if (replacement !== undefined) {
      thread.setRegister(functionRegisters[ARGUMENT.bytes]!, replacement.address);
      thread.setRegister(functionRegisters[ARGUMENT.length]!, replacement.length);
    }
    return PROBE_CODE.detour;
  }

  #keepSourceMap(name: string, bytes: Buffer): void {
    const map =
      bytes.includes(SOURCE_MAP_ATTRIBUTE) && unlessMalformed(() => new ClassFile(bytes).readSourceMap());
    if (map) this.#jvm.hotSpot.sourceMaps.set(name.replaceAll('/', '.'), map);
  }

  #isUnderTest(name: string, path: string | undefined): boolean {
    if (isJdkClass(name)) return false;
    const tested = (this.#testedClasses ??= testedClassesOf(name, this.#jvm.hotSpot.command()));
    if (path?.endsWith('/') === true) return tested !== 'none';
    return tested === 'all' && !isToolClass(name) && !isToolJar(path ?? '');
  }

  #start(): number {
    const option = findExcludingOption(this.#jvm.hotSpot.options());
    if (option !== undefined) this.#jvm.omissions.reasons.add(`it runs with ${option}`);
    this.#state = option === undefined ? 'started' : 'excluded';
    return option === undefined ? PROBE_CODE.install : PROBE_CODE.detour;
  }

  /** Returns undefined if the class needs no sites. */
  #replace(
    name: string,
    path: string | undefined,
    bytes: Buffer,
  ): { address: number; length: number } | 'failed' | undefined {
    const { probes, sources } = this.#jvm;
    const key = classKey(bytes);
    const rewritten = rewriteOnce(key, bytes);
    if (rewritten === undefined || !probes.isInstalled) return 'failed';
    if (rewritten.probeCount === 0) return undefined;
    const stored = path === undefined ? undefined : sources.find(path, name);
    const source = stored?.library.firstSiteOf(key) === undefined ? standaloneSource(bytes) : stored;
    if (source === undefined) return undefined;
    this.#projectPrefix ??= projectPrefix(name);
    const file = this.#load(source, path?.endsWith('/') === true ? '' : this.#projectPrefix);
    const address = file && probes.placeClass(rewritten, file.addressOf(source.library.firstSiteOf(key)!));
    return address === undefined ? 'failed' : { address, length: rewritten.bytes.length };
  }

  #load(source: ClassSource, ownPrefix: string): LoadedLibrary | undefined {
    const { id } = source.library;
    const base = this.#libraries.has(id) ? undefined : this.#jvm.probes.placeSites(source.library);
    if (base !== undefined) {
      this.#libraries.set(id, new LoadedLibrary(source, base, ownPrefix));
      this.#jvm.space.addLibrary(this.#libraries.get(id)!);
    }
    return this.#libraries.get(id);
  }
}
