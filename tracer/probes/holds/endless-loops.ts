/**
 * Preempts *endless loops*: those that change state without a system call until another thread tells them to stop.
 *
 * The tracer notices such a loop in real time, at an iteration that differs from run to run, so that run is lost. It
 * only reports the loop's sites. The next run has a breakpoint at the head of the loop, and counts its iterations.
 */
import type { FrameRegisters } from '../../arch/architecture.ts';
import { readFunctions } from '../../binaries/binary.ts';
import { findRangeIndex } from '../../binaries/elf.ts';
import type { EndlessLoop } from '../../client/settings/holds.ts';
import type { AddressSpace } from '../breakpoints/address-space.ts';
import type { Breakpoints } from '../breakpoints/breakpoints.ts';
import type { LoadedFile } from '../breakpoints/loaded-file.ts';
import type { BreakpointHit, Probe } from '../breakpoints/probe.ts';
import { PTRACE_EVENT, StalledThreadError, stopEvent } from '../../kernel/stops.ts';
import { frameRegisters } from '../../kernel/registers.ts';
import type { Thread } from '../../world/thread.ts';
import { isRuntimeLibrary } from './scope.ts';

/** The iterations in one step before a loop is first preempted. The same code may end by itself in another seed. */
const FIRST_SLICE_ITERATIONS = 1000;
const SLICE_ITERATIONS = 8;
/** Each counted iteration costs two stops, so a long computation ends the run after this many. */
const MAX_ITERATIONS = 500_000;

type LoopHit = BreakpointHit & FrameRegisters;

interface LoopState extends EndlessLoop {
  /** The address of the site that ran first, through which the loop is entered and which each iteration passes. */
  head?: number;
  isPreempted?: boolean;
}

export class LoopPreemption implements Probe {
  readonly #loops: readonly LoopState[];
  readonly #sleepEnd: (thread: Thread) => number;
  readonly #armedVersions = new WeakMap<AddressSpace, number>();
  #currentTimeSlice: { readonly thread: Thread; readonly turn: number; iterations: number } | undefined;
  #totalIterations = 0;

  /** `sleepEnd` returns when a preempted thread continues. */
  constructor(loops: readonly EndlessLoop[], sleepEnd: (thread: Thread) => number) {
    this.#loops = loops.map((loop) => ({ ...loop }));
    this.#sleepEnd = sleepEnd;
  }

  get hasPreempted(): boolean {
    return this.#loops.some(({ isPreempted }) => isPreempted);
  }

  prepare({ process, memory }: Thread, space: AddressSpace, owner: number): void {
    if (this.#armedVersions.get(space) === space.version) return;
    if (process.threads.size === 1 && !space.sharesMemory) return;
    this.#armedVersions.set(space, space.version);
    for (const file of programFiles(space)) {
      const addresses = this.#loopsIn(file).flatMap(({ sites }) => sites);
      file.set(memory, owner, new Set(addresses.flatMap((address) => file.binary.siteAt(address) ?? [])));
    }
  }

  onHit(thread: Thread, { file, site }: BreakpointHit): boolean {
    const address = file.binary.sites.addresses[site]!;
    const loop = this.#loopsIn(file).find(
      (each) => each.sites.includes(address) && (each.head ??= address) === address,
    );
    if (loop === undefined) return false;
    if (this.#currentTimeSlice?.thread !== thread || this.#currentTimeSlice.turn !== thread.turnCount)
      this.#currentTimeSlice = { thread, turn: thread.turnCount, iterations: 0 };
    const limit = loop.isPreempted === true ? SLICE_ITERATIONS : FIRST_SLICE_ITERATIONS;
    if (++this.#currentTimeSlice.iterations < limit || thread.wait !== undefined) return true;
    // Passes that do not fill a slice are ordinary work, of which a server may do any amount.
    this.#totalIterations += this.#currentTimeSlice.iterations;
    if (this.#totalIterations > MAX_ITERATIONS) throw new StalledThreadError(true);
    loop.isPreempted = true;
    const deadline = this.#sleepEnd(thread);
    thread.park({ deadline, ignoresSignals: true }, deadline);
    return true;
  }

  #loopsIn({ binary }: LoadedFile): readonly LoopState[] {
    return this.#loops.filter((loop) => binary.shiftFrom(loop) === 0);
  }
}

/**
 * Lets a stalled thread run on for a moment, with a one-shot breakpoint at every site. Returns the sites that it passes
 * in its outermost frame, or undefined if there are none. The thread is left stopped, and the run cannot continue.
 */
export function findEndlessLoop(thread: Thread, breakpoints: Breakpoints): EndlessLoop | undefined {
  const hits: LoopHit[] = [];
  breakpoints.add({
    prepare({ memory }, space, owner) {
      for (const file of programFiles(space))
        file.add(memory, owner, Uint32Array.from(file.binary.sites.addresses.keys()));
    },
    onHit(_, hit) {
      hits.push({ ...hit, ...frameRegisters((index) => thread.register(index)) });
      return false;
    },
  });
  breakpoints.beforeRun(thread);
  let status: number;
  try {
    do
      status =
        breakpoints.stepOver(thread) ??
        thread.resume(0, true, (_, isLong) => (isLong ? thread.interrupt() : undefined));
    while (breakpoints.onStop(thread, status));
  } catch (error) {
    if (error instanceof StalledThreadError) return undefined;
    throw error;
  }
  if (stopEvent(status) !== PTRACE_EVENT.stop || hits.length === 0) return undefined;
  const outermost = outermostHits(hits);
  const file = outermost[0]?.file;
  if (file === undefined) return undefined;
  const sites = outermost
    .filter((hit) => hit.file === file)
    .map(({ site }) => file.binary.sites.addresses[site]!);
  return { binary: file.binary.id, layout: file.binary.layout, sites: sites.sort((a, b) => a - b) };
}

/** Where a call pushes nothing, a callee starts with its caller's stack pointer. Its link register then tells the two apart. */
function outermostHits(hits: readonly LoopHit[]): readonly LoopHit[] {
  const top = hits.reduce((highest, { sp }) => Math.max(highest, sp), 0);
  const atTop = hits.filter(({ sp }) => sp === top);
  if (atTop.every(({ link }) => link === undefined)) return atTop;
  const functions = [...new Set(atTop.map(({ file }) => file))]
    .sort((one, other) => one.base - other.base)
    .flatMap(({ source, base }) =>
      readFunctions(source).map(({ start, end }) => ({ start: start + base, end: end + base })),
    );
  const running = new Set(atTop.map(({ pc }) => findRangeIndex(functions, pc)));
  return atTop.filter(({ pc, link = 0 }) => {
    const caller = findRangeIndex(functions, link - 1);
    return caller === findRangeIndex(functions, pc) || !running.has(caller);
  });
}

function programFiles(space: AddressSpace): readonly LoadedFile[] {
  return space.scan((path) => !isRuntimeLibrary(path));
}
