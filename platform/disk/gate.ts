/**
 * Records a disk's file operations. If an operation matches a fault's trigger (a *moment*), suspends (*holds*) the
 * request until the host has started the fault.
 */
import { FileTracer, type FileTrace } from '../../nemesis/moments/file-trace.ts';
import { MomentMatcher } from '../../nemesis/moments/matcher.ts';
import type { FileOperation, Moment } from '../../nemesis/moments/moment.ts';
import { REAL_TIME, type DiskTime } from './time.ts';

/** Longest hold in ms. Prevents a deadlock if starting the fault needs the disk. */
const MAX_HOLD_MS = 10_000;

interface PendingWatch {
  readonly matcher: MomentMatcher;
  readonly resolve: (operation: FileOperation | null) => void;
}

/** Continues a request. `isCancelled` means that the program was killed and the operation must not happen. */
type Continuation = (isCancelled: boolean) => void;

export class OperationGate {
  readonly #watches = new Map<number, PendingWatch>();
  /** The ids of the watches whose moment was reached. All requests wait while this set is not empty. */
  readonly #holdingWatchIds = new Set<number>();
  #queue: Continuation[] = [];
  readonly #time: DiskTime;
  #cancelHoldTimeout: (() => void) | undefined;
  #tracer = new FileTracer();
  #traceStartTime: number;

  constructor(time = REAL_TIME) {
    this.#time = time;
    this.#traceStartTime = time.now();
  }

  get trace(): FileTrace {
    return this.#tracer.trace;
  }

  get isHolding(): boolean {
    return this.#holdingWatchIds.size > 0;
  }

  restartTrace(): void {
    this.#tracer = new FileTracer();
    this.#traceStartTime = this.#time.now();
  }

  /** Resolves with the operation at which the disk is held, or with null if the watch is released first. */
  watch(id: number, moment: Moment): Promise<FileOperation | null> {
    return new Promise((resolve) => this.observe(id, moment, resolve));
  }

  /** Like `watch`, with a callback. */
  observe(id: number, moment: Moment, resolve: PendingWatch['resolve']): void {
    this.#watches.set(id, { matcher: new MomentMatcher(moment), resolve });
  }

  /** Ends a watch and its hold, if any. */
  release(id: number): void {
    this.#watches.get(id)?.resolve(null);
    this.#watches.delete(id);
    if (this.#holdingWatchIds.delete(id) && !this.isHolding) this.releaseAll(false);
  }

  /** Lets all held requests continue. If the program was killed, an operation that has not started yet is cancelled. */
  releaseAll(isKilled: boolean): void {
    this.#cancelHoldTimeout?.();
    this.#holdingWatchIds.clear();
    const queue = this.#queue;
    this.#queue = [];
    for (const proceed of queue) proceed(isKilled);
  }

  /** Runs `proceed` once the disk is no longer held. */
  defer(proceed: () => void): void {
    this.#queue.push(proceed);
  }

  /** Reports that an operation is about to start or has succeeded. Calls `proceed` now, or after the hold. */
  onOperation(phase: Moment['when'], operation: FileOperation, proceed: Continuation): void {
    if (phase === 'before') this.#tracer.add(operation, this.#time.now() - this.#traceStartTime);
    const reached = [...this.#watches].filter(([, { matcher }]) => matcher.observe(phase, operation));
    if (reached.length === 0) return proceed(false);
    for (const [id, { resolve }] of reached) {
      this.#watches.delete(id);
      this.#holdingWatchIds.add(id);
      resolve(operation);
    }
    this.#queue.push(proceed);
    this.#cancelHoldTimeout?.();
    this.#cancelHoldTimeout = this.#time.setTimer(MAX_HOLD_MS, () => this.releaseAll(false));
  }
}
