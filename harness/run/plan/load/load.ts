/**
 * The load generator: invokes the operations that are due on idle workers, and records each invocation and completion.
 *
 * `#pump` does all dispatching, whenever a timer expires or a worker becomes idle. The phase says where it takes operations from:
 *
 * - `idle`: nowhere, before `start`.
 * - `running`: from the workload, unless the load is paused.
 * - `draining`: nowhere, while those in progress end. `start` or `reopen` returns to `running`.
 * - `final`: from the queue of final reads, which are retried until they succeed.
 */
import { isUserModel } from '../../../../checkers/user-model/user-model.ts';
import type { Completion, Invocation } from '../../../../systems/contract.ts';
import { Patience } from '../convergence/patience.ts';
import type { ClientHolds } from './client-holds.ts';
import { deliver, type DeliveryContext } from './delivery.ts';
import { FinalReadQueue } from './final-read-queue.ts';
import type { LoadOptions } from './load-options.ts';
import type { NextOperation, OperationSource } from './source.ts';
import { type ClientOperation, invokeUnrecorded } from './unrecorded-operations.ts';
import { GRACE_MS, NO_ANSWER, type PendingOperation, type Worker, WorkerPool } from './worker-pool.ts';
import { LimitError } from '../../../../history/limits.ts';
import { parseFailure } from '../../../../history/op.ts';
import { MAX_RESPONSE_MB, RESPONSE_TOO_LONG } from '../../../../systems/programs/kit/http.ts';

/** The dispatches, beyond one for each client, after which timers get a turn. A client may answer without any I/O. */
const MAX_CONSECUTIVE_DISPATCHES = 256;

type Phase = 'idle' | 'running' | 'draining' | 'final';

export class Load {
  /** The clients that the faults `quiet` and `stall` have suspended. */
  readonly holds: ClientHolds;
  readonly #options: LoadOptions;
  readonly #pool: WorkerPool;
  readonly #finalReads: FinalReadQueue;
  /** Undefined if each operation is sent once, to the node that its client chooses. */
  readonly #delivery: DeliveryContext | undefined;
  #source!: OperationSource;
  #phase: Phase = 'idle';
  /** True inside `#pump`, which a client that answers at once would otherwise enter again. */
  #isPumping = false;
  /** The dispatches since timers last had a turn. */
  #burst = { count: 0, time: 0 };
  /** True while dispatching waits for timers to have their turn. */
  #isYielding = false;
  /** Cancels the scheduled dispatch of operations. */
  #cancelPump: () => void = () => {};
  /** Cancels the next check for overdue operations. */
  #cancelWatchdog: () => void = () => {};
  /** False once unrecorded operations have replaced that check with their own. */
  #isWatching = false;
  /** When the load started, ms, shifted by the duration of pauses. */
  #startTime = 0;
  #pausedAt: number | undefined;
  #onIdle: (() => void) | undefined;
  /** True after an error of the workload or a client has ended the run. */
  #hasFailed = false;
  #timeout: number;

  constructor(options: LoadOptions) {
    this.#options = options;
    this.#timeout = options.opTimeout;
    this.#pool = new WorkerPool(options, { onIdle: this.#onWorkDue, onError: (error) => this.#fail(error) });
    this.holds = this.#pool.holds;
    if (options.resend || options.config.route === 'any')
      this.#delivery = { options, pool: this.#pool, runGuarded: (work) => this.#runGuarded(work) };
    this.#finalReads = new FinalReadQueue(options.timeline, this.#onWorkDue, options.retriesEvenly);
  }

  /** Starts the load, or that of the next round once the clients are idle. */
  start(source = this.#options.source): void {
    this.#source = source;
    this.#phase = 'running';
    this.#startTime = this.#options.timeline.now();
    this.#pausedAt = undefined;
    if (!this.#isWatching) this.#startWatchdog();
    this.#pump();
  }

  /** Starts no more operations until `resume`. Returns false if the load is already paused or over. */
  pause(): boolean {
    if (this.#phase !== 'running' || this.#pausedAt !== undefined) return false;
    this.#pausedAt = this.#options.timeline.now();
    this.#cancelPump();
    return true;
  }

  /** Whether the load is starting operations, or will after `resume`. */
  get isRunning(): boolean {
    return this.#phase === 'running';
  }

  get isPaused(): boolean {
    return this.#phase === 'running' && this.#pausedAt !== undefined;
  }

  /** Continues as if no time had passed since the pause. */
  resume(): void {
    if (!this.isPaused) return;
    this.#startTime += this.#options.timeline.now() - this.#pausedAt!;
    this.#pausedAt = undefined;
    this.#pump();
  }

  /** Stops starting operations. Resolves when none is in progress. */
  async drain(): Promise<void> {
    this.#phase = 'draining';
    this.#cancelPump();
    await this.#waitUntilAllIdle();
  }

  /** Undoes `drain`, and continues as `resume` does. */
  reopen(): void {
    this.#phase = 'running';
    this.resume();
  }

  /**
   * Invokes the workload's final reads and retries each until it is `ok`, for at most `limit` ms, and slowly after
   * `timeout` ms. Resolves with the reads that never succeeded.
   */
  async finalReads(
    timeout: number,
    limit = timeout,
    backlog?: Patience,
    isWanted = (_: Invocation): boolean => true,
  ): Promise<readonly Invocation[]> {
    this.#phase = 'final';
    if (!this.#isWatching) this.#startWatchdog();
    const { source, finalReadNodes } = this.#options;
    const reads = source
      .finalInvocations()
      .filter(isWanted)
      .flatMap((read) => finalReadNodes?.map((node) => ({ ...read, node })) ?? [read]);
    this.#finalReads.begin(reads, timeout, limit, backlog);
    this.#pump();
    await this.#waitUntilAllIdle();
    return this.#finalReads.pendingReads;
  }

  /** The operations that read the final state. */
  get finalInvocations(): readonly Invocation[] {
    return this.#options.source.finalInvocations();
  }

  /** The current process of each client. */
  get clientProcessNumbers(): readonly number[] {
    return this.#pool.workers.map(({ process }) => process);
  }

  /** Invokes operations on idle clients without recording them. */
  invokeUnrecorded(operations: readonly ClientOperation[]): Promise<readonly (Completion | undefined)[]> {
    return invokeUnrecorded(operations, {
      pool: this.#pool,
      options: this.#options,
      opTimeout: this.#timeout,
      isClosed: () => this.#phase === 'idle',
      runGuarded: (work) => this.#runGuarded(work),
      replaceWatchdog: (start) => {
        this.#cancelWatchdog();
        this.#isWatching = false;
        if (start !== undefined) this.#cancelWatchdog = start();
      },
    });
  }

  /** Closes all clients. Operations in progress stay open in the history. */
  close(): void {
    this.#phase = 'idle';
    this.#cancelPump();
    this.#cancelWatchdog();
    this.#pool.close();
  }

  #fail(error: unknown): void {
    const { onFailure } = this.#options;
    if (onFailure === undefined) throw error;
    if (this.#hasFailed) return;
    this.#hasFailed = true;
    onFailure(error);
  }

  #runGuarded(work: () => void): void {
    try {
      work();
    } catch (error) {
      this.#fail(error);
    }
  }

  /** Dispatches due operations to idle workers. Not re-entrant: a synchronous completion only frees its worker. */
  #pump(): void {
    if (this.#isPumping || this.#hasFailed) return;
    this.#isPumping = true;
    this.#cancelPump();
    try {
      this.#dispatchDue();
    } catch (error) {
      this.#fail(error);
    }
    this.#isPumping = false;
    if (this.#hasDrained()) this.#onIdle?.();
  }

  #dispatchDue(): void {
    while (this.#pool.idleWorkers.length > 0 && !this.#isYielding) {
      const next = this.#takeDueOperation();
      if (next === undefined) break;
      this.#dispatch(this.#pool.takeIdleWorker(next.by), next.invocation, this.#phase === 'final');
      this.#yieldAfterBurst();
    }
  }

  #yieldAfterBurst(): void {
    const { timeline, clients } = this.#options;
    const time = timeline.isVirtual ? timeline.now() : 0;
    if (time !== this.#burst.time) this.#burst = { count: 0, time };
    if (++this.#burst.count < MAX_CONSECUTIVE_DISPATCHES + clients) return;

    this.#isYielding = true;
    const resume = (): void => {
      this.#burst.count = 0;
      this.#isYielding = false;
      this.#pump();
    };
    // A virtual clock stands still unless something waits.
    if (timeline.isVirtual) timeline.setTimer(1, resume);
    else timeline.setImmediate(resume);
  }

  readonly #onWorkDue = (): void => this.#pump();

  /** Returns the operation that is due now. If there is none, a timer or the next completion resumes dispatching. */
  #takeDueOperation(): Extract<NextOperation, { by: number }> | undefined {
    if (this.#phase === 'final') {
      const invocation = this.#finalReads.takeDueRead();
      return invocation && { invocation, by: this.#pool.idleWorkers.length - 1 };
    }
    if (this.#phase !== 'running' || this.#pausedAt !== undefined) return undefined;
    const { timeline } = this.#options;
    const next = this.#source.nextOperation(timeline.now() - this.#startTime, this.#pool.idleWorkers);
    if (next === undefined || 'by' in next) return next;
    this.#cancelPump = timeline.setTimer(next.wait, this.#onWorkDue);
    return undefined;
  }

  #dispatch(worker: Worker, invocation: Invocation, isFinalRead: boolean): void {
    const { history, timeline, workload } = this.#options;
    const { process, connection } = worker;
    const { f, key, value, node: asked } = invocation;
    const { index, time } = history.record({ process, type: 'invoke', f, key, value, node: asked });
    if (!this.holds.isEmpty) this.holds.countInvocation(worker.client);
    const translated = isUserModel(workload.model)
      ? { ...workload.toClient(invocation), keepsResult: true as const }
      : workload.toClient(invocation);
    const startedAt = timeline.now();
    const pending: PendingOperation = {
      invocation,
      index,
      time,
      request: translated,
      startedAt,
      sentAt: startedAt,
      attempts: undefined,
      isFinalRead,
    };
    worker.currentOperation = pending;
    const typed = this.#pool.addObjectType(translated);
    const request = isFinalRead
      ? { ...typed, ...(asked !== undefined && { node: asked }), final: true as const }
      : typed;
    const done = (answer: Completion): void => {
      if (this.holds.isEmpty) this.#receive(worker, pending, answer);
      else if (worker.currentOperation === pending)
        this.holds.deliverWhenReleased(worker.client, () => this.#receive(worker, pending, answer));
    };
    if (this.#delivery === undefined || isFinalRead) connection.invoke(request, this.#timeout, done);
    else deliver(worker, request, this.#delivery, done);
  }

  #receive(worker: Worker, pending: PendingOperation, answer: Completion): void {
    if (worker.currentOperation !== pending) return; // the operation already timed out, or the load was closed
    try {
      this.#complete(worker, pending, answer);
    } catch (error) {
      this.#fail(error);
    }
  }

  #complete(
    worker: Worker,
    { invocation, index, request, startedAt, attempts: sent }: PendingOperation,
    answer: Completion,
  ): void {
    const { history, timeline, workload, onCompletion, source } = this.#options;
    const completion = workload.fromClient(invocation, answer);
    const latency = timeline.now() - startedAt;
    const { f, key } = invocation;
    const { type, node, error } = completion;
    // A completion without a result repeats the argument, which a user's model would take for a result.
    const isAsReturned = completion.value !== undefined || (type === 'ok' && isUserModel(workload.model));
    const value = isAsReturned ? completion.value : invocation.value;
    const attempts = sent !== undefined && sent.length > 1 ? sent : undefined;
    const failure = type === 'ok' ? undefined : parseFailure(completion.failure);
    const op = history.record({
      process: worker.process,
      type,
      f,
      key,
      value,
      node,
      error,
      failure,
      serverText: answer.serverText,
      attempts,
    });
    if (error?.includes(RESPONSE_TOO_LONG))
      throw new LimitError(`the response to ${f} (op ${index})`, `${MAX_RESPONSE_MB} MB`);
    if (answer.trace !== undefined) this.#options.onTrace?.(index, op, answer.trace);
    source.onCompletion(invocation, completion);
    this.#finishOperation(worker, completion);
    onCompletion(completion, latency, request, invocation);
  }

  #finishOperation(worker: Worker, completion: Completion): void {
    const { invocation, isFinalRead, startedAt } = worker.currentOperation!;
    worker.currentOperation = undefined;
    if (completion.type === 'info') this.#pool.reconnect(worker);
    if (isFinalRead && completion.type !== 'ok') {
      this.#finalReads.repeat(invocation);
      const { timeline, opTimeout, longestTimeout = opTimeout } = this.#options;
      const latency = timeline.now() - startedAt;
      // The system may have recovered during a long attempt, so the extra time of that attempt does not count.
      if (this.#finalReads.isExpired(Math.max(0, Math.min(latency, this.#timeout) - opTimeout)))
        this.#phase = 'draining';
      this.#timeout = Math.max(this.#timeout, Math.min(2 * latency, longestTimeout));
      const pause = this.#finalReads.pauseAfterFailure(this.#phase === 'final', this.#options.clients);
      this.#options.timeline.setTimer(pause, () => this.#pool.release(worker));
      return;
    }
    const { source } = this.#options;
    if (isFinalRead && source.hasMore?.(invocation, completion)) this.#finalReads.repeat(invocation);
    else if (isFinalRead) {
      const isIncomplete = source.isSettled?.(invocation, completion) === false;
      const missing = isIncomplete ? (source.countMissing?.(invocation, completion) ?? 1) : 0;
      this.#finalReads.onAnswer(invocation, missing, completion.value);
    }
    this.#pool.release(worker);
  }

  #startWatchdog(): void {
    this.#isWatching = true;
    this.#cancelWatchdog = this.#options.timeline.setTimer(GRACE_MS / 4, () => {
      this.#runGuarded(() => this.#timeOutOverdue());
      this.#startWatchdog();
    });
  }

  /** Records `info` for the operations that a client did not complete in time. */
  #timeOutOverdue(): void {
    const now = this.#options.timeline.now();
    for (const worker of this.#pool.workers) {
      const pending = worker.currentOperation;
      if (pending === undefined || this.holds.hasResult(worker.client)) continue;
      if ((worker.connection.waited?.() ?? now - pending.sentAt) < this.#timeout + GRACE_MS) continue;
      const { f, key, value } = pending.invocation;
      const completion = NO_ANSWER;
      this.#options.history.record({
        process: worker.process,
        type: 'info',
        f,
        key,
        value,
        error: completion.error,
        failure: completion.failure,
      });
      this.#finishOperation(worker, completion);
      this.#options.onCompletion(completion, now - pending.startedAt, pending.request, pending.invocation);
    }
  }

  #hasDrained(): boolean {
    return (
      this.#phase !== 'running' &&
      !this.#isYielding &&
      this.#pool.idleWorkers.length === this.#pool.workers.length &&
      !this.#finalReads.hasDelayedReads
    );
  }

  #waitUntilAllIdle(): Promise<void> {
    return new Promise((resolve) => {
      // Assign to a local first. V8 allocates a function that is assigned directly to a property in the old generation,
      // where the function would keep the whole run alive until the next full garbage collection.
      const onIdle = (): void => {
        this.#options.timeline.markSettled();
        resolve();
      };
      this.#onIdle = onIdle;
      if (this.#hasDrained()) onIdle();
    });
  }
}
