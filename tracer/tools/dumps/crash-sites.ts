/** Notes in which functions the processes of nodes crash. Unlike a dump, this needs no debugger, so it can enter signatures. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { CRASH_SITES_FILE, type CrashSite } from '../../client/stacks/crash-sites.ts';
import { isRuntimeLibrary } from '../../probes/holds/scope.ts';
import { MAX_FRAMES, StackWalker, type StackFrame } from '../../probes/stack-walker.ts';
import type { Thread } from '../../world/thread.ts';

const MAX_SITES = 200;
const MAX_FUNCTIONS = 8;

export class CrashSites {
  readonly #walker = new StackWalker();
  readonly #sites: CrashSite[] = [];

  /** `thread` is about to receive a fatal signal. */
  addSignal(thread: Thread, time: number): void {
    this.#add(thread, time, 0);
  }

  /** `thread` is about to end its process, which counts if it does so in the handler of a signal. */
  addExit(thread: Thread, time: number): void {
    this.#add(thread, time, undefined);
  }

  write(folder: string): void {
    this.#walker.close();
    if (this.#sites.length > 0)
      writeFileSync(join(folder, CRASH_SITES_FILE), `${JSON.stringify(this.#sites)}\n`);
  }

  /** `firstFrame` applies if the thread is not in a handler. */
  #add(thread: Thread, time: number, firstFrame: number | undefined): void {
    if (this.#sites.length === MAX_SITES) return;
    const frames = this.#framesOf(thread);
    const interrupted = frames.findLastIndex(({ isInterrupted }) => isInterrupted);
    const first = interrupted < 0 ? firstFrame : interrupted;
    if (first === undefined) return;
    const functions = isOverflow(frames) ? [] : ownFunctions(frames.slice(first));
    this.#sites.push({ node: thread.process.group.name, time, functions });
  }

  #framesOf(thread: Thread): readonly StackFrame[] {
    try {
      return this.#walker.walk(thread, false) ?? [];
    } catch (error) {
      // An executable that cannot be read must not change the result of the run.
      if (error instanceof Error && 'syscall' in error) return [];
      throw error;
    }
  }
}

/** The function in which a recursion runs out of stack is a matter of chance. */
function isOverflow(frames: readonly StackFrame[]): boolean {
  return frames.length === MAX_FRAMES && new Set(frames.map(({ address }) => address)).size < MAX_FRAMES / 2;
}

function ownFunctions(frames: readonly StackFrame[]): readonly string[] {
  const names = frames
    .map(({ file, address }) => file.symbolAt(address, isRuntimeLibrary(file.path)))
    .filter(({ isOwn }) => isOwn)
    .slice(0, MAX_FUNCTIONS)
    .map((frame) => frame.function);
  const end = names.indexOf(undefined);
  return (end < 0 ? names : names.slice(0, end)) as string[];
}
