/** Collects the holds of a run for its `HoldRecord`. */
import { closeSync, openSync } from 'node:fs';
import type { StackCopy } from '../../binaries/callers.ts';
import { resolveSourceLocations, type Location } from '../../binaries/locate.ts';
import type { HeldThread, Hold } from '../../client/holds/hold.ts';
import { frameRegisters } from '../../kernel/registers.ts';
import { MILLISECOND } from '../../world/clock.ts';
import type { Thread } from '../../world/thread.ts';
import { JavaLibrary } from '../../java/classes/library.ts';
import type { OriginLookup, Origins } from '../origins/origins.ts';
import { hasPreload } from '../origins/preloads.ts';
import { StackWalker, type StackFrame } from '../stack-walker.ts';
import { isRuntimeLibrary } from './scope.ts';
import type { HeldThreadRecord } from './held-threads.ts';

/** Enough for the frames of the standard library, in bytes. */
const STACK_SIZE = 8192;

export class HoldLog {
  readonly #heldRecords: HeldThreadRecord[] = [];
  readonly #stacks = new Map<HeldThreadRecord, StackCopy>();
  /** By binary id. The files stay open, because a run may delete them. Undefined if holds are not to be located. */
  readonly #files: Map<string, number> | undefined;
  readonly #origins: Origins | undefined;
  readonly #interpreterEvents = new Map<HeldThreadRecord, OriginLookup | undefined>();
  readonly #walker = new StackWalker();
  readonly #wakeupStacks = new Map<HeldThreadRecord, readonly StackFrame[]>();

  constructor(locates: boolean, origins: Origins | undefined) {
    this.#origins = origins;
    this.#files = locates ? new Map() : undefined;
  }

  add(held: HeldThreadRecord, thread: Thread, executable: string): void {
    this.#heldRecords.push(held);
    if (held.file === undefined) {
      if (hasPreload(executable)) this.#interpreterEvents.set(held, this.#origins?.lookupFor(thread));
      return;
    }
    const { binary, source, base } = held.file;
    if (binary instanceof JavaLibrary) return;
    if (this.#files !== undefined && !binary.isGo && typeof held.hold.at === 'number') {
      const registers = frameRegisters((index) => thread.register(index));
      this.#stacks.set(held, { ...registers, base, bytes: thread.memory.read(registers.sp, STACK_SIZE) });
    }
    try {
      if (this.#files?.has(binary.id) === false) this.#files.set(binary.id, openSync(source, 'r'));
    } catch {
      // The hold is then named by its file and address.
    }
  }

  addWakeup(hold: Hold, thread: Thread, now: number): void {
    const record = {
      pid: thread.process.id,
      thread: thread.number,
      hold,
      file: undefined,
      start: now,
      end: now,
      meanwhile: [],
    };
    this.#heldRecords.push(record);
    if (this.#files !== undefined)
      this.#wakeupStacks.set(record, this.#walker.walk(thread, thread.position === 'before') ?? []);
  }

  /** Call once, after all programs have ended, because it may start a process. */
  close(now: number): HeldThread[] {
    const locations = new Map<HeldThreadRecord, Location | undefined>();
    for (const [id, fd] of this.#files ?? []) {
      const inFile = this.#heldRecords.filter(
        ({ hold }) => hold.binary === id && typeof hold.at === 'number',
      );
      const addresses = inFile.map(({ hold }) => Number(hold.at));
      const stacks = inFile.map((record) => this.#stacks.get(record));
      const found = resolveSourceLocations(`/proc/${process.pid}/fd/${fd}`, id, addresses, stacks);
      inFile.forEach((record, index) => locations.set(record, found[index]));
      closeSync(fd);
    }
    for (const [record, stack] of this.#wakeupStacks) locations.set(record, innermostOwnLocation(stack));
    this.#walker.close();
    return this.#heldRecords.map((record) => {
      const { file, start, end, ...rest } = record;
      const time = start / MILLISECOND;
      const lasted = (Math.min(end, now) - start) / MILLISECOND;
      const location =
        file?.binary instanceof JavaLibrary
          ? file.binary.locate(Number(rest.hold.at))
          : locations.get(record);
      const isInInterpreter = this.#interpreterEvents.has(record) || undefined;
      const origin = this.#interpreterEvents.get(record)?.(end);
      return { ...rest, path: file?.path ?? '', location, isInInterpreter, origin, time, lasted };
    });
  }
}

function innermostOwnLocation(stack: readonly StackFrame[]): Location | undefined {
  for (const file of new Set(stack.map((frame) => frame.file))) {
    if (isRuntimeLibrary(file.path)) continue;
    const addresses = stack.filter((frame) => frame.file === file).map(({ address }) => address);
    const own = [...file.framesAt(addresses, false).values()].flat().find(({ isOwn }) => isOwn);
    if (own?.function === undefined) continue;
    return { function: own.function, ...(own.file !== undefined && { file: own.file, line: own.line ?? 0 }) };
  }
  return undefined;
}
