/**
 * Stops a thread between two system calls for a short virtual time, so that another thread can overtake it. A `HoldSource`
 * chooses the instructions (*sites*) and the lengths. This class sets their breakpoints, and decides at each hit whether the
 * hold takes place. README.md has the policy and a scenario.
 */
import { basename } from 'node:path';
import type { Branching } from '../../../nemesis/branching.ts';
import { writeHolds, type Hold, type HoldOptions, type HoldSummary } from '../../client/holds/hold.ts';
import type { SiteReach } from '../../client/holds/unheld-programs.ts';
import { syscallNumber } from '../../client/syscall-names.ts';
import type { AddressSpace } from '../breakpoints/address-space.ts';
import type { Breakpoints } from '../breakpoints/breakpoints.ts';
import type { LoadedFile } from '../breakpoints/loaded-file.ts';
import type { BreakpointHit, Probe } from '../breakpoints/probe.ts';
import { canAnotherRun } from './other-threads.ts';
import { isMonitorSleep } from '../../schedule/go-monitor.ts';
import type { Observer, ObservedStep } from '../../schedule/observer.ts';
import { MILLISECOND, type Clock } from '../../world/clock.ts';
import type { RandomStreams } from '../../world/streams.ts';
import { type Group, type Thread, isExamined } from '../../world/thread.ts';
import type { Threads } from '../../world/threads.ts';
import type { Timers } from '../../world/timers.ts';
import { hasProgramThreads, type Jvms } from '../../java/jvms.ts';
import type { LateData } from '../../world/network/outbox.ts';
import type { Network } from '../../world/network/network.ts';
import { isGoProcess } from '../order/go-runtime.ts';
import { Origins } from '../origins/origins.ts';
import { hasPreload } from '../origins/preloads.ts';
import { HoldBudget, HeldThreads } from './held-threads.ts';
import { ObservedTimeouts, SHORTEST_GO_TIMEOUT, SHORTEST_TIMEOUT } from './hold-limits.ts';
import { HoldLog } from './hold-log.ts';
import { drawPolicy } from './hold-policy.ts';
import type { ArmedSites, HoldRequest, HoldSource } from './hold-source.ts';
import { RandomHoldsWithJava } from './java-holds.ts';
import { LateCalls, type HoldControl } from './late-calls.ts';
import { LateEvents } from './late-events.ts';
import { ListedHolds } from './listed-holds.ts';
import { LoopControl, type LoopContext } from './loop-control.ts';
import { SpuriousWakeups, type WakeupControl } from './spurious-wakeups.ts';
import { isCompiler, isRuntimeLibrary, originalPath, Scope, servesRuntime } from './scope.ts';

const EXIT_GROUP = syscallNumber('exit_group');
/** Noticing a thread that spins takes about as much real time as this many holds. */
const HOLDS_PER_SPIN = 100;
/** After this many passes, a dry run removes each breakpoint that is hit. */
const MAX_DRY_RUN_PASSES = 1000;

/** The parts of the world that holds depend on. */
interface HoldsWorld {
  readonly clock: Clock;
  readonly breakpoints: Breakpoints;
  readonly jvms: Jvms;
  readonly network: Network;
  readonly threads: Threads;
  readonly timers: Timers;
  readonly streams: RandomStreams;
  readonly branching: Branching | undefined;
  readonly processors: { readonly count: number };
}

interface GroupState {
  readonly threads: HeldThreads;
  /** By binary id. */
  readonly armedSites: Map<string, ArmedSites>;
  /** How many threads have started and how many processes have exited, by binary id. */
  readonly events: Map<string, number>;
  /** The end of the pause after the last hold. */
  pausedUntil: number;
  steps: number;
}

interface AddressSpaceState {
  readonly isIncluded: boolean;
  /** The breakpoints are up to date while the space has this version, and until this time. */
  version: number;
  validUntil: number;
  /** The files that the space had at that version. */
  files: readonly LoadedFile[];
}

export class Holds implements Probe, Observer {
  readonly #world: HoldsWorld;
  readonly #tracesNodes: boolean;
  readonly #isDryRun: boolean;
  readonly #slowsThreads: boolean;
  readonly #scope: Scope;
  readonly #holdSource: HoldSource | undefined;
  readonly #log: HoldLog;
  readonly #groups = new Map<Group, GroupState>();
  readonly #addressSpaces = new WeakMap<AddressSpace, AddressSpaceState>();
  /** By `AddressSpace.program`. Nodes have none, because the pause after each hold limits them. */
  readonly #budgetsByProgram = new WeakMap<object, HoldBudget>();
  readonly #compilers = new Set<string>();
  /** By the path of the executable. */
  readonly #reaches = new Map<string, SiteReach>();
  readonly #exitingThreads = new WeakSet<Thread>();
  #lastHoldBudget: HoldBudget | undefined;
  readonly loops: LoopControl;
  readonly lateCalls: LateCalls | undefined;
  /** A further probe. */
  readonly wakeups: SpuriousWakeups | undefined;
  readonly origins: Origins | undefined;
  #hasBreakpoints = false;
  #dryRunPasses = 0;

  constructor(
    world: HoldsWorld,
    {
      list,
      only,
      isDry = false,
      locates = false,
      findsOrigins = false,
      slowsThreads = false,
      loops,
    }: HoldOptions,
    isForNodes: boolean,
  ) {
    this.#world = world;
    this.#tracesNodes = isForNodes;
    this.#isDryRun = isDry;
    const scope = (this.#scope = new Scope(only));
    this.#slowsThreads = slowsThreads;
    this.loops = new LoopControl(world, loops, this.#loopContext());
    if (findsOrigins) this.origins = new Origins(world.clock);
    this.#log = new HoldLog(locates, this.origins);
    const policy = list === undefined ? drawPolicy(world.streams.holds, isForNodes, slowsThreads) : undefined;
    if (policy !== undefined)
      this.#holdSource = new RandomHoldsWithJava(policy, scope, world.streams.holds, world.branching);
    else if (list !== undefined && list.length > 0)
      this.#holdSource = new ListedHolds(list, (path) => scope.includes(path));
    if (list !== undefined) this.lateCalls = this.#createLateCalls(LateEvents.listed(list));
    else if (policy !== undefined && !scope.isLimited)
      this.lateCalls = this.#createLateCalls(LateEvents.drawn(world.streams.events, policy, isForNodes));
    if (list !== undefined) this.wakeups = SpuriousWakeups.listed(list, this.#wakeupControl());
    else if (policy !== undefined && !scope.isLimited && !isForNodes)
      this.wakeups = SpuriousWakeups.drawn(world.streams.wakeups, this.#wakeupControl());
  }

  prepare(thread: Thread, space: AddressSpace, owner: number): void {
    const { now } = this.#world.clock;
    const state = this.#getAddressSpaceState(space, thread);
    const source = this.#holdSource;
    if (source === undefined || (state.version === space.version && now < state.validUntil)) return;
    if (!this.#isConcurrent(thread, space)) return;
    const isScanned = state.version !== space.version;
    const isJvm = this.#world.jvms.hotSpotOf(thread.process) !== undefined;
    const isWanted = (path: string): boolean =>
      source.includesFile(path) &&
      (this.#scope.isLimited || source.isFixed || !servesRuntime(path, space, isJvm));
    const scan = (): readonly LoadedFile[] => (state.files = space.scan(isWanted));
    state.version = space.version;
    state.validUntil = Infinity;
    if (this.#getHoldBudget(space)?.isSpent(now) === true) return;
    if (isScanned) scan();
    if (!source.isFixed && thread.process.threads.size > 1) this.#expectHits(space, state.files);
    const { group } = thread.process;
    const { armedSites, steps } = this.#groupOf(group);
    const processes = [...this.#world.threads.processes.values()].filter(
      (candidate) => candidate.group === group,
    );
    const outdated = state.files.filter((file) => {
      const sites = armedSites.getOrInsertComputed(file.binary.id, () => source.sitesOf(file, group, now));
      sites.advance(now, { processes: processes.length, steps });
      state.validUntil = Math.min(state.validUntil, sites.nextChange);
      return file.versions.get(sites) !== sites.version;
    });
    // A library may have been unloaded since the last scan.
    if (!isScanned && outdated.some(({ path }) => path !== space.executable)) scan();
    for (const file of outdated.filter((candidate) => state.files.includes(candidate))) {
      const sites = armedSites.get(file.binary.id)!;
      file.set(thread.memory, owner, sites.sites);
      file.versions.set(sites, sites.version);
      this.#hasBreakpoints ||= sites.sites.size > 0;
    }
  }

  onHit(thread: Thread, { space, file, site }: BreakpointHit): boolean {
    // In a dry run the breakpoints stay, so that a program that can notice them does so, whatever the timing.
    if (this.#isDryRun) return ++this.#dryRunPasses < MAX_DRY_RUN_PASSES;
    if (this.#getHoldBudget(space)?.isSpent(this.#world.clock.now) === true) return false;
    const armed = this.#groupOf(thread.process.group).armedSites.get(file.binary.id);
    if (!this.#isConcurrent(thread, space)) {
      // The breakpoint is set again when the process has another thread.
      this.#getAddressSpaceState(space, thread).validUntil = 0;
      if (armed !== undefined) file.versions.delete(armed);
      return false;
    }
    if (this.#reaches.has(space.executable)) this.#reaches.set(space.executable, 'hit');
    armed?.onPass(site, (request) =>
      this.#tryHold(thread, file, file.binary.sites.addresses[site]!, request),
    );
    return armed?.sites.has(site) === true;
  }

  beforeTurn(thread: Thread, space: AddressSpace): void {
    const isNew = thread.turnCount === 1 && thread.number > 1;
    const isExit =
      thread.position === 'before' && thread.syscall === EXIT_GROUP && !this.#exitingThreads.has(thread);
    if ((!isNew && !isExit) || this.#holdSource === undefined || !this.#isConcurrent(thread, space)) return;
    if (isExit) this.#exitingThreads.add(thread);
    const executable = this.#scope.includes(space.executable) ? space.executableFile : undefined;
    if (executable === undefined) return;
    const { group } = thread.process;
    const { events } = this.#groupOf(group);
    const at = isExit ? 'exit' : 'start';
    const key = `${at} ${executable.binary.id}`;
    const pass = (events.get(key) ?? 0) + 1;
    events.set(key, pass);
    const duration = this.#holdSource.delay(at, executable, group, pass);
    if (duration !== undefined) this.#tryHold(thread, executable, at, { from: 0, pass, duration });
  }

  /** Call when a thread has reached a system call. Returns whether it was parked. */
  holdBeforeCall(thread: Thread): boolean {
    this.origins?.onCall(thread);
    return this.lateCalls?.holdBeforeCall(thread) === true;
  }

  onStep({ thread }: ObservedStep): void {
    this.loops.afterStep(thread);
    if (this.#holdSource === undefined) return;
    const state = this.#groupOf(thread.process.group);
    state.steps++;
    const isGoWait =
      !this.#tracesNodes &&
      thread.wait?.deadline !== undefined &&
      !isMonitorSleep(thread) &&
      isGoProcess(thread, this.#world.breakpoints.getAddressSpace(thread.process));
    state.threads.afterStep(thread, isGoWait ? SHORTEST_GO_TIMEOUT : SHORTEST_TIMEOUT);
  }

  onStall(thread: Thread, isSpinning: boolean): void {
    // The loop may only wait for a held thread. A command then drops its holds, because all its seeds would share the loop.
    const mayWaitForHold = this.#groupOf(thread.process.group).threads.nextEnd < Infinity;
    if (isSpinning && (this.#tracesNodes || !mayWaitForHold)) this.loops.onEndlessLoop(thread);
  }

  /** Call once, after all programs have ended. Writes `HOLDS_FILE` to `folder`. */
  close(folder: string): HoldSummary {
    const heldThreads = this.#log.close(this.#world.clock.now);
    writeHolds(folder, { policy: this.#holdSource?.description ?? 'none', held: heldThreads });
    return {
      count: heldThreads.length,
      hasBreakpoints: this.#hasBreakpoints,
      ...this.loops.summary,
      unmatched: this.#holdSource?.isFixed === false ? this.#scope.unmatchedPatterns : undefined,
      reaches: Object.fromEntries(
        [...this.#reaches].map(([path, reach]) => [basename(originalPath(path)), reach]),
      ),
      compilers: [...this.#compilers],
      withoutSites: this.#world.jvms.describeOmissions(),
    };
  }

  /** Runtimes such as Node.js are meant to have no sites, and a limited scope reports its own misses. */
  #expectHits({ executable }: AddressSpace, files: readonly LoadedFile[]): void {
    if (this.#reaches.has(executable) || this.#scope.isLimited || !this.#scope.includes(executable)) return;
    this.#reaches.set(
      executable,
      files.some(({ binary }) => binary.sites.flags.length > 0) ? 'missed' : 'no sites',
    );
  }

  #createLateCalls(events: LateEvents): LateCalls {
    const control: HoldControl = {
      includes: (thread) => this.#isIncluded(thread, this.#world.breakpoints.getAddressSpace(thread.process)),
      mayHold: (thread) => this.#mayHold(thread),
      start: (thread, hold, holdData) => this.#start(thread, hold, undefined, holdData),
    };
    return new LateCalls(this.#world, events, control, this.#tracesNodes);
  }

  #loopContext(): LoopContext {
    return {
      nextHoldEnd: ({ process }) => this.#groups.get(process.group)?.threads.nextEnd ?? Infinity,
      isConcurrent: (thread) =>
        this.#isConcurrent(thread, this.#world.breakpoints.getAddressSpace(thread.process)),
      onSpinDuringHold: () => {
        if (this.#lastHoldBudget !== undefined) this.#lastHoldBudget.holds += HOLDS_PER_SPIN;
      },
    };
  }

  #wakeupControl(): WakeupControl {
    return {
      includes: (thread) => {
        const space = this.#world.breakpoints.getAddressSpace(thread.process);
        return (
          this.#isConcurrent(thread, space) &&
          !isRuntimeLibrary(space.executable) &&
          !hasPreload(space.executable) &&
          !isGoProcess(thread, space)
        );
      },
      onArmed: () => (this.#hasBreakpoints = true),
      start: (thread, hold) => {
        if (!this.#isDryRun) this.#log.addWakeup(hold, thread, this.#world.clock.now);
        return !this.#isDryRun;
      },
    };
  }

  #mayHold({ wait, process }: Thread): boolean {
    return (
      !this.#isDryRun &&
      wait === undefined &&
      this.#world.clock.now >= this.#groupOf(process.group).pausedUntil
    );
  }

  /** Returns whether the request is settled. Otherwise the site may ask again at its next pass. */
  #tryHold(thread: Thread, file: LoadedFile, at: Hold['at'], request: HoldRequest): boolean {
    if (!this.#mayHold(thread)) return false;
    if (typeof at === 'number' && this.#holdSource!.exemptsThread?.(thread, file) === true) return false;
    const hold: Hold = {
      ...(this.#tracesNodes && { node: thread.process.group.name }),
      binary: file.binary.id,
      layout: file.binary.layout,
      at,
      from: request.from / MILLISECOND,
      pass: request.pass,
      for: request.duration / MILLISECOND,
    };
    return this.#start(thread, hold, file);
  }

  #start(
    thread: Thread,
    hold: Hold,
    file: LoadedFile | undefined,
    holdData?: (end: number) => LateData,
  ): boolean {
    const { now } = this.#world.clock;
    const { isFixed, pause } = this.#holdSource!;
    const state = this.#groupOf(thread.process.group);
    if (
      !isFixed &&
      holdData === undefined &&
      !canAnotherRun(this.#world, thread, now + Math.round(hold.for * MILLISECOND))
    )
      return false;
    const space = this.#world.breakpoints.getAddressSpace(thread.process);
    this.#lastHoldBudget = this.#getHoldBudget(space);
    const held = state.threads.holdThread(thread, hold, file, this.#lastHoldBudget, holdData);
    if (held === undefined) return false;
    this.#log.add(held, thread, space.executable);
    if (pause !== undefined) state.pausedUntil = held.end + (held.end - now) * pause;
    return true;
  }

  /** Without other threads or shared memory, a process is affected by others only at system calls. */
  #isConcurrent(thread: Thread, space: AddressSpace): boolean {
    return (
      this.#isIncluded(thread, space) &&
      (space.javaLibraries.length > 0
        ? hasProgramThreads(thread.process)
        : thread.process.threads.size > 1 || space.sharesMemory)
    );
  }

  #isIncluded(thread: Thread, space: AddressSpace): boolean {
    return (
      this.#getAddressSpaceState(space, thread).isIncluded && !this.#world.jvms.runsOnlyTools(thread.process)
    );
  }

  #getAddressSpaceState(space: AddressSpace, { process }: Thread): AddressSpaceState {
    let state = this.#addressSpaces.get(space);
    if (state === undefined) {
      const isIncluded = isExamined(process.group) && this.#scope.includesProgram(space.executable);
      if (isCompiler(space.executable)) this.#compilers.add(basename(space.executable));
      this.#addressSpaces.set(space, (state = { isIncluded, version: -1, validUntil: 0, files: [] }));
    }
    return state;
  }

  #getHoldBudget({ program }: AddressSpace): HoldBudget | undefined {
    if (!this.#tracesNodes && !this.#budgetsByProgram.has(program))
      this.#budgetsByProgram.set(program, new HoldBudget());
    return this.#budgetsByProgram.get(program);
  }

  #groupOf(group: Group): GroupState {
    let state = this.#groups.get(group);
    if (state === undefined) {
      const timeouts = this.#slowsThreads ? undefined : new ObservedTimeouts();
      state = {
        threads: new HeldThreads(this.#world.clock, this.#world.processors.count, timeouts),
        armedSites: new Map(),
        events: new Map(),
        pausedUntil: 0,
        steps: 0,
      };
      this.#groups.set(group, state);
    }
    return state;
  }
}
