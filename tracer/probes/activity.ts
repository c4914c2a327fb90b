/** Counts what could make a command depend on its schedule: the threads that it starts, and the events that it waits for. */
import { arch } from '../arch/index.ts';
import { readFunctions, type Binary } from '../binaries/binary.ts';
import { ElfFile, type FunctionRange } from '../binaries/elf.ts';
import { SITE_FLAGS } from '../binaries/sites.ts';
import type { Activity } from '../client/settings/activity.ts';
import { syscallName } from '../client/syscall-names.ts';
import type { Jvms } from '../java/jvms.ts';
import { actsForTools } from '../java/stacks.ts';
import type { Observer } from '../schedule/observer.ts';
import type { Process, Thread } from '../world/thread.ts';
import type { AddressSpace } from './breakpoints/address-space.ts';
import type { LoadedFile } from './breakpoints/loaded-file.ts';
import type { BreakpointHit, Probe } from './breakpoints/probe.ts';
import { isBuildTool } from './holds/scope.ts';

const WAITING_CALL =
  /^(?:(?:clock_)?nanosleep|epoll_p?wait2?|p?poll|select|pselect6|pause|rt_sig(?:suspend|timedwait))$/;
/** The runtime of Go has threads and timers of its own, so a Go program is judged by its calls of these. */
const GO_EVENTS = /^(?:runtime\.newproc|time\.(?:Sleep|After|AfterFunc|Tick|NewTimer|NewTicker))$/;
const GO_PARALLEL = 'testing.(*T).Parallel';
const GO_HARNESS = /^(?:runtime|testing|unique)\./;

type GoSites = ReadonlyMap<number, 'event' | 'parallel'>;

/** Depends only on the binary, so all runs of a tracer share it. */
const goSitesByBinary = new WeakMap<Binary, GoSites>();

export class ActivityCounter implements Probe, Observer {
  readonly #counts = { threads: 0, processes: 0, waits: 0 };
  readonly #prepared = new WeakSet<AddressSpace>();
  /** The processes whose threads and system calls say nothing about the tests. */
  readonly #ignored = new WeakSet<Process>();
  readonly #seen = new WeakSet<Thread>();
  #parallelTests = 0;
  readonly #jvms: Jvms;
  /** The JVMs that have loaded a class under test. */
  readonly #testJvms = new WeakSet<Process>();
  #javaThreads: number | undefined;

  constructor(jvms: Jvms) {
    this.#jvms = jvms;
  }

  result(cpus: number): Activity {
    return { ...this.#counts, javaThreads: this.#javaThreads, cpus };
  }

  prepare(thread: Thread, space: AddressSpace, owner: number): void {
    if (this.#prepared.has(space)) return;
    this.#prepared.add(space);
    const [file] = isGoCandidate(space) ? space.scan((path) => path === space.executable) : [];
    const entries = file?.binary.isGo === true ? goSitesOf(file) : new Map();
    if (entries.size > 0) file!.set(thread.memory, owner, entries);
    if (entries.size > 0 || isBuildTool(space.executable)) this.#ignored.add(thread.process);
    else this.#ignored.delete(thread.process);
  }

  onHit(_thread: Thread, { file, site }: BreakpointHit): boolean {
    // A parallel test needs a second one to race with.
    if (goSitesOf(file).get(site) === 'event' || ++this.#parallelTests > 1) this.#counts.threads++;
    return this.#counts.threads === 0;
  }

  beforeTurn(thread: Thread, space: AddressSpace): void {
    if (space.javaLibraries.length > 0) {
      this.#testJvms.add(thread.process);
      this.#javaThreads ??= 0;
    }
    if (this.#seen.has(thread)) return;
    this.#seen.add(thread);
    if (thread.number === 1) this.#counts.processes++;
    else if (!this.#ignored.has(thread.process)) this.#counts.threads++;
  }

  onClone(parent: Thread): void {
    const vm = this.#testJvms.has(parent.process) ? this.#jvms.hotSpotOf(parent.process) : undefined;
    if (vm !== undefined && !actsForTools(vm, parent)) this.#javaThreads!++;
  }

  onCall({ process, syscall }: Thread): void {
    if (!this.#ignored.has(process) && WAITING_CALL.test(syscallName(syscall))) this.#counts.waits++;
  }
}

/** Scanning a file finds all its sites, which is too slow for every program that a script starts. */
function isGoCandidate({ executable }: AddressSpace): boolean {
  return !isBuildTool(executable) && !/\/s?bin\/[^/]+(?<!\.test)$/.test(executable);
}

function goSitesOf({ binary, source }: LoadedFile): GoSites {
  const sites =
    goSitesByBinary.get(binary) ??
    ElfFile.read(source, (file) => findGoSites(binary, file, readFunctions(source))) ??
    new Map();
  goSitesByBinary.set(binary, sites);
  return sites;
}

/** The runtime has no sites, but each call of these functions has one before it and one after it. */
function findGoSites(binary: Binary, file: ElfFile, functions: readonly FunctionRange[]): GoSites {
  const { addresses, flags } = binary.sites;
  const targets = new Set<number | undefined>(
    functions.filter(({ name = '' }) => GO_EVENTS.test(name)).map(({ start }) => start),
  );
  const sites = new Map<number, 'event' | 'parallel'>();
  for (const func of functions) {
    const entry = func.name === GO_PARALLEL ? binary.findFunctionEntrySite(func) : undefined;
    if (entry !== undefined) sites.set(entry, 'parallel');
    if (GO_HARNESS.test(func.name ?? '')) continue;
    for (let site = binary.firstSiteFrom(func.start); (addresses[site + 1] ?? Infinity) < func.end; site++) {
      if ((flags[site]! & SITE_FLAGS.sync) === 0) continue;
      const start = addresses[site]!;
      const end = addresses[site + 1]!;
      const [call] =
        arch.code.decode(file.bytesAt(start), start, end - start, file.hasFixedLoadAddress) ?? [];
      if (targets.has(call?.target)) sites.set(site, 'event');
    }
  }
  return sites;
}
