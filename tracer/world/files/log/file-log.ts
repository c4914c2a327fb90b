/**
 * Logs the file operations and the output of a command, with their data, and injects one disk error. The harness derives
 * the states after a crash or a power loss from the log (`platform/disk/log`).
 */
import { closeSync, constants, fstatSync, openSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { crc32 } from 'node:zlib';
import type { Call, Effect, NodeId, Operation } from '../../../../platform/disk/log/operations.ts';
import type { Range } from '../../../../platform/disk/pages.ts';
import { addedPages, fittingBytes } from '../../../../platform/disk/space.ts';
import type { CodePlace } from '../../../client/order/protocol.ts';
import { OUTPUT_FILE } from '../../../client/protocol.ts';
import { fileLogPaths, type FileLogOptions, type FileLogRecord } from '../../../client/settings/crashes.ts';
import { syscallName } from '../../../client/syscall-names.ts';
import { errno } from '../../../kernel/libc.ts';
import type { OriginLookup, Origins } from '../../../probes/origins/origins.ts';
import type { FileView } from '../../../view/file-view.ts';
import { MILLISECOND, type Clock } from '../../clock.ts';
import type { Descriptor } from '../../descriptors.ts';
import type { Thread } from '../../thread.ts';
import type { Threads } from '../../threads.ts';
import { LoggedNodes } from './logged-nodes.ts';
import { Stores } from './stores.ts';

/** The harness holds the data in memory, and a page for each write. */
const LIMITS = { operations: 100_000, megabytes: 512 } as const;
/** Both outputs go to one file. This flag, which has no effect there and cannot be changed, marks standard error. */
export const ERROR_OUTPUT_FLAG = constants.O_NOFOLLOW;

/** A call that has begun. */
export type Attempt = Omit<Call, 'path'> & { readonly thread: Thread | undefined; readonly path?: string };

/** The parts of the `World` that a log needs. */
interface Machine {
  readonly clock: Clock;
  readonly threads: Threads;
  readonly log: { readonly steps: number };
  readonly holds: { readonly origins: Origins | undefined } | undefined;
}

/** Takes stacks, and names their frames after the run. */
interface StackTaker {
  take(owner: object, thread: Thread, isInCall: boolean): void;
  close(): ReadonlyMap<object, CodePlace>;
}

class LimitError extends Error {}

export class FileLog {
  readonly view: FileView;
  readonly nodes: LoggedNodes;
  readonly stores: Stores;
  /** By inode number, for `msync`. */
  readonly mappedNodes = new Map<bigint, NodeId>();
  readonly #world: Machine;
  readonly #options: FileLogOptions;
  readonly #recordFile: string;
  readonly #data: number;
  readonly #outputInode: string;
  readonly #operations: Operation[] = [];
  readonly #places: StackTaker;
  readonly #origins = new Map<number, OriginLookup | undefined>();
  #dataBytes = 0;
  #attempts = 0;
  #freePages = Infinity;
  #errorOutput = 0;
  #problem: string | undefined;
  #fileInMemory: string | undefined;

  constructor(
    world: Machine,
    view: FileView,
    places: StackTaker,
    options: FileLogOptions,
    runFolder: string,
  ) {
    const paths = fileLogPaths(options, runFolder);
    const { dev, ino } = statSync(join(runFolder, OUTPUT_FILE));
    this.view = view;
    this.nodes = new LoggedNodes(view);
    this.stores = new Stores(world.threads);
    this.#world = world;
    this.#options = options;
    this.#recordFile = paths.record;
    this.#data = openSync(paths.data, 'w', 0o600);
    this.#outputInode = `${dev}:${ino}`;
    this.#places = places;
  }

  get length(): number {
    return this.#operations.length;
  }

  /** Call before a call that is logged, but that no disk error hits. */
  begin(thread: Thread): Attempt {
    this.#logStores(thread);
    return this.#describe(thread, syscallName(thread.syscall));
  }

  /** Call before a call that a disk error may hit. If the result has an `error`, the call must fail. */
  attempt(thread: Thread, needsSpace = false): Attempt {
    const attempt = this.#attempts++;
    const injected = this.#options.error?.attempt === attempt ? this.#options.error : undefined;
    if (injected?.trouble === 'full') this.#freePages = injected.freePages ?? 0;
    const error =
      injected?.trouble === 'fail' ? 'EIO' : needsSpace && this.#freePages === 0 ? 'ENOSPC' : undefined;
    return { ...this.begin(thread), attempt, error };
  }

  /** Returns how many bytes of a write fit on the disk. */
  takeSpace(size: number, write: Range): number {
    const bytes = fittingBytes(size, write, this.#freePages);
    this.#freePages = Math.max(0, this.#freePages - addedPages(size, write));
    return bytes;
  }

  /** Logs a call that fails with its injected error, and returns its result. */
  refuse(attempt: Attempt, node?: NodeId): number {
    this.add(attempt, { kind: 'refusal', node });
    return attempt.error === 'EIO' ? -errno.EIO : -errno.ENOSPC;
  }

  add({ thread, ...call }: Attempt, effect: Effect): void {
    if (this.length >= LIMITS.operations)
      this.giveUp(`makes more than ${LIMITS.operations.toLocaleString('en')} file operations`);
    if (this.#problem !== undefined) return;
    const operation = {
      path: effect.node === undefined ? '' : this.nodes.pathOf(effect.node),
      ...call,
      ...effect,
    };
    if (effect.kind !== 'sync') this.nodes.need(effect.node);
    if (effect.kind === 'resize') this.stores.onErase(effect.node, { from: effect.size, to: Infinity });
    if (effect.kind === 'hole') this.stores.onErase(effect.node, effect.range);
    if (thread !== undefined && this.#options.locates?.includes(this.length) === true) {
      this.#places.take(operation, thread, true);
      this.#origins.set(this.length, this.#world.holds?.origins?.lookupFor(thread));
    }
    this.#operations.push(operation);
    this.nodes.onOperation();
  }

  addWrite(attempt: Attempt, node: NodeId, offset: number, bytes: Buffer, store?: 'first' | 'further'): void {
    const { length } = bytes;
    this.#guard(() =>
      this.add(attempt, { kind: 'write', node, offset, length, store, data: this.#save(bytes) }),
    );
    if (store === undefined) this.stores.onWrite(node, { from: offset, to: offset + length });
  }

  /** Call before a write to a file that is not logged. */
  noteOutput(thread: Thread, { inode, flags }: Descriptor, bytes: Buffer): void {
    if (inode !== this.#outputInode) return;
    if ((flags & ERROR_OUTPUT_FLAG) !== 0) this.#errorOutput = crc32(bytes, this.#errorOutput);
    else
      this.#guard(() =>
        this.add(this.begin(thread), { kind: 'print', data: this.#save(bytes), length: bytes.length }),
      );
  }

  /** Call before a file is created or truncated. */
  noteOpening(path: string): void {
    // The C library keeps its named semaphores there.
    if (/^\/dev\/shm\/(?!sem\.)/.test(path)) this.#fileInMemory ??= path;
  }

  /** Call before a file gets a shared mapping. */
  noteMapping(descriptor: Descriptor | undefined, isReadOnly: boolean): void {
    const node = descriptor?.isWritable === true ? this.nodes.ofDescriptor(descriptor) : undefined;
    if (descriptor === undefined || node === undefined) return;
    const { ino, blocks } = fstatSync(descriptor.fd, { bigint: true });
    this.mappedNodes.set(ino, node);
    this.nodes.need(node);
    this.#guard(() => {
      checkSize(Number(blocks) * 512);
      if (!isReadOnly) this.stores.watch(node, descriptor);
    });
  }

  /** `problem` continues a sentence about the command. */
  giveUp(problem: string): void {
    this.#problem ??= problem;
  }

  /** Call after all programs have ended, and before the view writes its report. */
  close(): void {
    this.#logStores(undefined);
    this.stores.close();
    const files = this.#guard(() => this.nodes.describe((bytes) => this.#save(bytes)));
    closeSync(this.#data);
    const places = this.#places.close();
    const stacks = [...this.#origins].map(([index, lookUp]) => {
      const operation = this.#operations[index]!;
      const origin = lookUp?.(operation.time * MILLISECOND);
      const frames = origin ? [{ ...origin, address: '', isOwn: true }] : places.get(operation)?.stack;
      return [index, frames ?? []] as const;
    });
    const record: FileLogRecord = {
      ...(files ?? { nodes: [], names: [], digests: [] }),
      operations: files === undefined ? [] : this.#operations,
      problem: this.#problem,
      fileInMemory: this.#fileInMemory,
      errorOutput: this.#errorOutput,
      stacks,
    };
    writeFileSync(this.#recordFile, JSON.stringify(record), { mode: 0o600 });
  }

  #describe(thread: Thread | undefined, call: string): Attempt {
    const { log, clock } = this.#world;
    return { thread, call, step: log.steps + 1, time: clock.now / MILLISECOND };
  }

  #logStores(thread: Thread | undefined): void {
    for (const [index, { node, offset, bytes }] of (this.#guard(() => this.stores.take()) ?? []).entries())
      this.addWrite(this.#describe(thread, 'store'), node, offset, bytes, index === 0 ? 'first' : 'further');
  }

  #save(bytes: Buffer): number {
    checkSize(this.#dataBytes + bytes.length);
    writeFileSync(this.#data, bytes);
    this.#dataBytes += bytes.length;
    return this.#dataBytes - bytes.length;
  }

  /** A log that cannot be completed must not change what the command does. */
  #guard<Result>(work: () => Result): Result | undefined {
    try {
      return this.#problem === undefined ? work() : undefined;
    } catch (error) {
      if (error instanceof LimitError) this.giveUp(error.message);
      else if (error instanceof Error && 'syscall' in error)
        this.giveUp(`changes a file that could not be logged: ${error.message}`);
      else throw error;
      return undefined;
    }
  }
}

function checkSize(bytes: number): void {
  if (bytes > LIMITS.megabytes * 2 ** 20)
    throw new LimitError(`changes more than ${LIMITS.megabytes} MiB of files`);
}
