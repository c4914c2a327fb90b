/** Numbers the *points* of a window: the places at which an order experiment can pause a thread. */
import type { Binary } from '../../binaries/binary.ts';
import { stubSections } from '../../binaries/data-symbols.ts';
import { ElfFile } from '../../binaries/elf.ts';
import { SITE_FLAGS } from '../../binaries/sites.ts';
import type { OrderWindow } from '../../client/order/protocol.ts';
import { REGISTER } from '../../kernel/tracee.ts';
import type { ObservedStep, Observer } from '../../schedule/observer.ts';
import { MILLISECOND, type Clock } from '../../world/clock.ts';
import type { Thread } from '../../world/thread.ts';
import type { AddressSpace } from '../breakpoints/address-space.ts';
import type { LoadedFile } from '../breakpoints/loaded-file.ts';
import type { BreakpointHit, Probe } from '../breakpoints/probe.ts';
import { isBuildTool, isRuntimeLibrary } from '../holds/scope.ts';
import { isOrderedCall } from './call-effects.ts';
import type { OperationLog } from './operation-log.ts';
import type { Pauses } from './pauses.ts';

/**
 * Each pass costs two stops. These limit the passes of one site, of one in a standard library, and of all, until the window
 * begins or a pause does.
 */
const MAX_PASSES = { site: 96, librarySite: 12, all: 20_000 } as const;
/** A step with more passes is busy in a library, as with a backtrace. Each site there is then passed only once. */
const LONG_STEP_PASSES = 1500;
/** How many passes are listed at the end of the window. */
const LAST_PASSES = 600;
/** The window lasts this long after a pause, in ns, to show what the paused thread does next. */
const TIME_AFTER_PAUSE = MILLISECOND / 2;
const POINT_FLAGS = SITE_FLAGS.entry | SITE_FLAGS.sync | SITE_FLAGS.memory;

const sitesByBinary = new WeakMap<Binary, Uint32Array>();

/** Leaves out the stubs of library calls, so that the call itself is the last point before the library. */
function pointSites({ binary, source }: LoadedFile): Uint32Array {
  if (!sitesByBinary.has(binary)) {
    const flags = binary.sites.flags.slice();
    for (const { start, size } of ElfFile.read(source, stubSections) ?? [])
      flags.fill(0, binary.firstSiteFrom(start), binary.firstSiteFrom(start + size));
    sitesByBinary.set(
      binary,
      Uint32Array.from(flags.keys()).filter((site) => (flags[site]! & POINT_FLAGS) !== 0),
    );
  }
  return sitesByBinary.get(binary)!;
}

export class Points implements Probe, Observer {
  count = 0;
  readonly #clock: Clock;
  readonly #window: OrderWindow;
  readonly #listsFrom: number;
  readonly #pauses: Pauses;
  readonly #log: OperationLog | undefined;
  /** Only the start of a step changes it. */
  #phase: 'closed' | 'listing' | 'numbering' = 'closed';
  #owner = 0;
  #lastStepEnd = 0;
  /** The version of each space in which all sites were armed. */
  #armedVersions = new WeakMap<AddressSpace, number>();
  #passesBySite = new WeakMap<LoadedFile, Uint8Array>();
  #passes = 0;
  #passesInStep = 0;
  #passesToEnd = Infinity;
  /** The threads that may stand at a site, which they pass when they continue. */
  readonly #stopped = new WeakSet<Thread>();

  constructor(
    clock: Clock,
    window: OrderWindow,
    pauses: Pauses,
    log?: OperationLog,
    listsFrom = window.from,
  ) {
    this.#clock = clock;
    this.#window = window;
    this.#pauses = pauses;
    this.#log = log;
    this.#listsFrom = listsFrom;
  }

  beforeTurn(thread: Thread, space: AddressSpace): void {
    this.#updatePhase();
    const wasStopped = this.#stopped.delete(thread);
    if (this.#phase === 'closed' || thread.isRuntimeService) return;
    if (thread.position === 'before' && thread.task === undefined && isOrderedCall(thread.syscall))
      this.#reach(thread, undefined);
    else if (this.#window.isStepwise === true) this.#reach(thread, undefined, false);
    if (this.#window.isStepwise === true) return;
    const found = wasStopped ? space.siteAt(thread.register(REGISTER.pc)) : undefined;
    if (found !== undefined) this.#reach(thread, { space, ...found });
  }

  prepare(thread: Thread, space: AddressSpace, owner: number): void {
    if (this.#window.isStepwise === true) return;
    if (this.#phase === 'closed' || this.#armedVersions.get(space) === space.version) return;
    // Other processes can affect this one only at its system calls.
    if ((thread.process.threads.size === 1 && !space.sharesMemory) || isBuildTool(space.executable)) return;
    this.#owner = owner;
    this.#armedVersions.set(space, space.version);
    for (const file of space.scan((path) => !isRuntimeLibrary(path)))
      file.add(thread.memory, owner, pointSites(file));
  }

  onHit(thread: Thread, hit: BreakpointHit): boolean {
    const { file, site, space } = hit;
    if (this.#phase === 'closed' || this.#passesToEnd-- <= 0 || this.#passes >= MAX_PASSES.all) {
      file.removeAll(thread.memory, this.#owner, [...pointSites(file)]);
      return false;
    }
    // A breakpoint that was left over would make the numbers depend on when the listing began.
    if (!this.#armedVersions.has(space)) return false;
    this.#passes++;
    if (!this.#passesBySite.has(file))
      this.#passesBySite.set(file, new Uint8Array(file.binary.sites.flags.length));
    const passes = ++this.#passesBySite.get(file)![site]!;
    if (thread.wait === undefined) this.#reach(thread, hit);
    const flags = file.binary.sites.flags[site]!;
    const isLongStep = ++this.#passesInStep > LONG_STEP_PASSES;
    if ((flags & (SITE_FLAGS.standard | SITE_FLAGS.support)) === 0) return passes < MAX_PASSES.site;
    return (
      !isLongStep && passes < ((flags & SITE_FLAGS.sync) === 0 ? MAX_PASSES.librarySite : MAX_PASSES.site)
    );
  }

  afterPass(thread: Thread, hit: BreakpointHit): void {
    if (this.#phase !== 'closed' && this.#armedVersions.has(hit.space)) this.#log?.addAtomicLoop(thread, hit);
  }

  onStep({ thread }: ObservedStep): void {
    this.#lastStepEnd = this.#clock.now;
    this.#passesInStep = 0;
    if (thread.position === 'elsewhere' && thread.wait?.ignoresSignals === true) this.#stopped.add(thread);
    this.#pauses.afterStep();
  }

  #reach(thread: Thread, hit: BreakpointHit | undefined, hasEffect = true): void {
    const point = this.#phase === 'numbering' ? this.count++ : -1;
    if (point >= 0 && this.#pauses.onPoint(thread, point)) this.#renewLimits();
    else if (hasEffect) this.#log?.addPoint(thread, point, hit);
    else this.#log?.addStart(thread, point);
    const { endsWith } = this.#window;
    const isLast = point >= 0 && thread.process.id === endsWith?.pid && thread.number === endsWith.thread;
    if (isLast || this.#pauses.areOver)
      this.#passesToEnd = Math.min(this.#passesToEnd, isLast || this.#log === undefined ? 0 : LAST_PASSES);
    // Points are most of a run's cost, so they end once they can neither change the run nor add to its answer.
    const isAnswered = this.#log === undefined ? this.#pauses.end >= 0 : this.#log.hasLocatedAll;
    if (isAnswered && this.#pauses.areFixed) this.#passesToEnd = 0;
  }

  #updatePhase(): void {
    const { now } = this.#clock;
    const { from, until } = this.#window;
    const time = now / MILLISECOND;
    const hasEnded =
      this.#pauses.end < 0 ? time > until : this.#lastStepEnd > this.#pauses.end + TIME_AFTER_PAUSE;
    const phase = hasEnded
      ? 'closed'
      : time > from
        ? 'numbering'
        : time > this.#listsFrom
          ? 'listing'
          : 'closed';
    if (phase !== this.#phase) this.#renewLimits();
    this.#phase = phase;
    if (this.#log !== undefined) this.#log.isOpen = phase !== 'closed';
  }

  #renewLimits(): void {
    this.#armedVersions = new WeakMap();
    this.#passesBySite = new WeakMap();
    this.#passes = 0;
  }
}
