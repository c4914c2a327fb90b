/** Records the functions on the stack of a crashing thread. Signatures use them, so they must not depend on gdb. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { CRASHES_FILE, type TracedCrash } from '../../client/stacks/traced-crashes.ts';
import { isRuntimeLibrary } from '../../probes/holds/scope.ts';
import { MAX_FRAMES, StackWalker, type StackFrame } from '../../probes/stack-walker.ts';
import type { Thread } from '../../world/thread.ts';

const MAX_CRASHES = 200;
const MAX_FUNCTIONS = 8;

export class TracedCrashes {
  readonly #walker = new StackWalker();
  readonly #crashes: TracedCrash[] = [];

  /** Call before `thread` receives a fatal signal. */
  addSignal(thread: Thread, time: number): void {
    this.#add(thread, time, this.#framesOf(thread));
  }

  /** Call before `thread` ends its process. Only an exit inside a signal handler is a crash. */
  addExit(thread: Thread, time: number): void {
    const frames = this.#framesOf(thread);
    if (frames.some(({ isInterrupted }) => isInterrupted)) this.#add(thread, time, frames);
  }

  write(folder: string): void {
    this.#walker.close();
    if (this.#crashes.length > 0)
      writeFileSync(join(folder, CRASHES_FILE), `${JSON.stringify(this.#crashes)}\n`);
  }

  #add(thread: Thread, time: number, frames: readonly StackFrame[]): void {
    if (this.#crashes.length === MAX_CRASHES) return;
    // The frames of a signal handler are the same for every crash, so they are skipped.
    const first = Math.max(
      0,
      frames.findLastIndex(({ isInterrupted }) => isInterrupted),
    );
    const functions = isOverflow(frames) ? [] : ownFunctions(frames.slice(first));
    this.#crashes.push({ node: thread.process.group.name, time, functions });
  }

  #framesOf(thread: Thread): readonly StackFrame[] {
    return this.#walker.walk(thread, false) ?? [];
  }
}

/** The function in which a recursion runs out of stack is a matter of chance. */
function isOverflow(frames: readonly StackFrame[]): boolean {
  return frames.length === MAX_FRAMES && new Set(frames.map(({ address }) => address)).size < MAX_FRAMES / 2;
}

export function ownFunctions(frames: readonly StackFrame[]): readonly string[] {
  const names = frames
    .map(({ file, address }) => file.symbolAt(address, isRuntimeLibrary(file.path)))
    .filter(({ isOwn }) => isOwn)
    .slice(0, MAX_FUNCTIONS)
    .map((frame) => frame.function);
  const end = names.indexOf(undefined);
  return (end < 0 ? names : names.slice(0, end)) as string[];
}
