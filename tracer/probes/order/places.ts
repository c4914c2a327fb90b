/** Takes the stacks of stopped threads, and names their frames after the run. */
import { basename } from 'node:path';
import { variableAt } from '../../binaries/data-symbols.ts';
import type { CodePlace } from '../../client/order/protocol.ts';
import { pythonFramesOf } from '../../tools/dumps/python-stacks.ts';
import type { Thread } from '../../world/thread.ts';
import { isRuntimeLibrary } from '../holds/scope.ts';
import { StackWalker, type StackFrame } from '../stack-walker.ts';
import type { World } from '../../world/world.ts';
import { javaPlace } from './java-points.ts';
import { readDetail } from '../../client/details.ts';

export class Places {
  readonly #walker = new StackWalker();
  readonly #taken = new Map<object, Omit<CodePlace, 'stack'> & { readonly frames: readonly StackFrame[] }>();
  readonly #managedPlaces = new Map<object, CodePlace>();
  readonly #world: World;

  constructor(world: World) {
    this.#world = world;
  }

  /** Takes the stack for `owner`. `data` is the address that the thread is about to use. */
  take(owner: object, thread: Thread, isInCall: boolean, data?: number): void {
    readDetail('a stack', () => this.#take(owner, thread, isInCall, data));
  }

  #take(owner: object, thread: Thread, isInCall: boolean, data: number | undefined): void {
    const managed = javaPlace(this.#world, thread, isInCall) ?? this.#pythonPlace(thread);
    if (managed !== undefined) return void this.#managedPlaces.set(owner, managed);
    const frames = this.#walker.walk(thread, isInCall);
    if (frames === undefined) return;
    const top = isInCall ? undefined : frames[0];
    const variable = data === undefined ? undefined : top && variableAt(top.file.elf, data - top.base);
    this.#taken.set(owner, { frames, variable, callee: top?.file.calleeAt(top.address) });
  }

  #pythonPlace(thread: Thread): CodePlace | undefined {
    const { executable } = this.#world.breakpoints.getAddressSpace(thread.process);
    const frames = /\/python[\d.]*$/.test(executable) ? pythonFramesOf(thread) : [];
    return frames.length === 0
      ? undefined
      : { stack: frames.map((frame) => ({ ...frame, address: basename(frame.file), isOwn: true })) };
  }

  /** Call once, at the end of the run, because it may start a process. Returns the place of each owner. */
  close(): ReadonlyMap<object, CodePlace> {
    const all = [...this.#taken.values()].flatMap(({ frames }) => frames);
    const named = new Map(
      this.#walker.files.map((file) => {
        const addresses = new Set(all.filter((frame) => frame.file === file).map(({ address }) => address));
        return [file, file.framesAt([...addresses], isRuntimeLibrary(file.path))];
      }),
    );
    this.#walker.close();
    const native = new Map(
      [...this.#taken].map(([owner, { frames, ...names }]) => [
        owner,
        { ...names, stack: frames.flatMap(({ file, address }) => named.get(file)!.get(address)!) },
      ]),
    );
    return new Map<object, CodePlace>([...native, ...this.#managedPlaces]);
  }
}
