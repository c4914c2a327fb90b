/**
 * The clients of a run: workers that invoke the operations that are due, and record each invocation and completion.
 *
 * A worker runs one logical process at a time. An operation with an unknown outcome (`info`) can take effect at any
 * later time, so its process stays open and the worker continues as a new process, with a new client.
 */
import type {
  Client,
  ClientEnv,
  Completion,
  Invocation,
  NodeId,
  SystemConfig,
  SystemTraits,
  Trace,
} from '../../systems/contract.ts';
import { isProgram } from '../../systems/program.ts';
import { objectTypeResolver } from '../../workloads/object-type.ts';
import type { Workload } from '../../workloads/types.ts';
import { extendObject } from '../../history/extend-object.ts';
import type { Recorder } from '../../history/recorder.ts';
import { ClientHolds } from './client-holds.ts';
import type { NextOperation, OperationSource } from './source.ts';
import type { Timeline } from '../hosts/timeline.ts';
import type { Op } from '../../history/op.ts';

/** Maximum number of consecutive dispatches before yielding to the event loop. */
const MAX_BURST = 256;
/** How long after its timeout an operation that a client has not completed is recorded as `info`, ms. */
const GRACE_MS = 1000;
/** The longest pause before an incomplete final read is repeated. */
const MAX_PAUSE_MS = 1000;
const NO_ANSWER: Completion = { type: 'info', error: 'client-gave-no-answer' };

export interface LoadOptions {
  readonly system: SystemTraits;
  readonly config: SystemConfig;
  readonly workload: Workload;
  readonly source: OperationSource;
  readonly clients: number;
  /** Operation timeout in ms. */
  readonly opTimeout: number;
  readonly timeline: Timeline;
  readonly history: Recorder;
  /** Returns a new env for each logical process. `client` is the index of its worker. */
  readonly clientEnv: (process: number, client: number) => ClientEnv;
  /** The nodes on which each final read is done; undefined if any node will do. */
  readonly readsOn?: readonly NodeId[] | undefined;
  /** Called for each completion; `latency` in ms. */
  readonly onCompletion: (
    completion: Completion,
    latency: number,
    request: Invocation,
    invocation: Invocation,
  ) => void;
  /** Called for each completion that has a trace, with the index of its invocation. */
  readonly onTrace?: ((invocation: number, completion: Op, trace: Trace) => void) | undefined;
  /** Called once if a client or the workload throws; the load then stops. Without this callback the error propagates. */
  readonly onFailure?: ((error: unknown) => void) | undefined;
}

interface Worker {
  readonly client: number;
  process: number;
  connection: Client;
  /** The operation in progress, or undefined if the worker is idle. */
  current: PendingOperation | undefined;
}

interface PendingOperation {
  readonly invocation: Invocation;
  /** The invocation as the client received it. */
  readonly request: Invocation;
  readonly index: number;
  readonly startedAt: number;
  readonly retry: boolean;
}

type Phase = 'idle' | 'running' | 'draining' | 'final';

export class Load {
  /** The clients that the faults `quiet` and `stall` have suspended. */
  readonly holds: ClientHolds;
  readonly #options: LoadOptions;
  readonly #workers: Worker[];
  #idle: Worker[];
  /** Idle workers that a fault has suspended. */
  #suspendedWorkers: Worker[] = [];
  #nextProcess: number;
  #phase: Phase = 'idle';
  #isPumping = false;
  /** Cancels the scheduled dispatch of operations. */
  #cancelPump: () => void = () => {};
  /** Cancels the next check for late clients. */
  #cancelGuard: () => void = () => {};
  /** When the load started, ms, shifted by the duration of pauses. */
  #start = 0;
  #pausedAt: number | undefined;
  /** The unanswered final reads, and the deadline for retrying them. */
  #final: Invocation[] = [];
  #finalDeadline = 0;
  /** The deadline for retrying a final read that fails, which may be later than that for one that is incomplete. */
  #retryDeadline = 0;
  /** How often each final read was incomplete, and how many are waiting to be repeated. */
  readonly #tries = new Map<Invocation, number>();
  #later = 0;
  #onIdle: (() => void) | undefined;
  #hasFailed = false;
  /** Returns the object type of an invocation. Undefined unless the system is an external program. */
  readonly #objectOf: ((invocation: Invocation) => string | undefined) | undefined;

  constructor(options: LoadOptions) {
    this.#options = options;
    this.#objectOf = isProgram(options.system) ? objectTypeResolver(options.workload) : undefined;
    this.holds = new ClientHolds(options.clients, () => this.#applyHolds());
    this.#nextProcess = options.clients;
    this.#workers = Array.from({ length: options.clients }, (_, process) => ({
      client: process,
      process,
      connection: this.#newClient(process, process),
      current: undefined,
    }));
    this.#idle = [...this.#workers].reverse();
  }

  start(): void {
    this.#phase = 'running';
    this.#start = this.#options.timeline.now();
    this.#guard();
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
    this.#start += this.#options.timeline.now() - this.#pausedAt!;
    this.#pausedAt = undefined;
    this.#pump();
  }

  /** Stops starting operations. Resolves when none is in progress. */
  async drain(): Promise<void> {
    this.#phase = 'draining';
    this.#cancelPump();
    await this.#allIdle();
  }

  /**
   * Invokes the workload's final reads and retries each until it is `ok`, for at most `limit` ms, and slowly after
   * `timeout` ms. Resolves with the reads that never succeeded.
   */
  async finalReads(timeout: number, limit = timeout): Promise<readonly Invocation[]> {
    this.#phase = 'final';
    const { source, readsOn } = this.#options;
    this.#final = source.final().flatMap((read) => readsOn?.map((node) => ({ ...read, node })) ?? [read]);
    this.#finalDeadline = this.#options.timeline.now() + timeout;
    this.#retryDeadline = this.#finalDeadline - timeout + limit;
    this.#pump();
    await this.#allIdle();
    return this.#final;
  }

  /** The current process of each client. */
  get processes(): readonly number[] {
    return this.#workers.map(({ process }) => process);
  }

  /**
   * Invokes operations on idle clients without recording them. Resolves with their completions as soon as one succeeds,
   * or when all have ended.
   */
  invokeUnrecorded(
    operations: readonly { readonly client: number; readonly invocation: Invocation }[],
  ): Promise<readonly (Completion | undefined)[]> {
    const { timeline, workload, opTimeout } = this.#options;
    const results: (Completion | undefined)[] = operations.map(() => undefined);
    return new Promise((resolve) => {
      const settle = (): void => {
        if (results.includes(undefined) && !results.some((result) => result?.type === 'ok')) return;
        this.#cancelGuard();
        timeline.settled();
        resolve(results);
      };
      const complete = (index: number, answer: Completion): void => {
        if (results[index] !== undefined || this.#phase === 'idle') return;
        const { client, invocation } = operations[index]!;
        results[index] = workload.fromClient(invocation, answer);
        if (answer.type === 'info') this.#reconnect(this.#workers[client]!);
        settle();
      };
      this.#cancelGuard();
      this.#cancelGuard = timeline.after(2 * opTimeout + GRACE_MS, () =>
        operations.forEach((_, index) => this.#runGuarded(() => complete(index, NO_ANSWER))),
      );
      for (const [index, { client, invocation }] of operations.entries())
        this.#runGuarded(() =>
          this.#workers[client]!.connection.invoke(
            this.#withObjectType(workload.toClient(invocation)),
            opTimeout,
            (answer) => this.#runGuarded(() => complete(index, answer)),
          ),
        );
      settle();
    });
  }

  /** Closes all clients. Operations in progress stay open in the history. */
  close(): void {
    this.#phase = 'idle';
    this.#cancelPump();
    this.#cancelGuard();
    for (const worker of this.#workers) {
      worker.current = undefined;
      try {
        worker.connection.close();
      } catch (error) {
        this.#fail(error);
      }
    }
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

  /** Adds the type of the object to an invocation for an external program. */
  #withObjectType(invocation: Invocation): Invocation {
    const object = this.#objectOf?.(invocation);
    return object === undefined ? invocation : extendObject(invocation, { object });
  }

  /** Continues as a new process, because an operation of the old one may still take effect. */
  #reconnect(worker: Worker): void {
    worker.connection.close();
    worker.process = this.#nextProcess++;
    worker.connection = this.#newClient(worker.process, worker.client);
  }

  #newClient(process: number, client: number): Client {
    const { system, config, clientEnv } = this.#options;
    const env = clientEnv(process, client);
    if (!isProgram(system)) return system.createClient(env, config);
    return system.createClient({ ...env, abort: (error) => this.#fail(error) }, config);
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
    if (this.#isQuiet()) this.#onIdle?.();
  }

  #dispatchDue(): void {
    let burst = MAX_BURST;
    while (this.#idle.length > 0) {
      const next = this.#next();
      if (next === undefined) break;
      const isLast = next.by === this.#idle.length - 1;
      const worker = isLast ? this.#idle.pop() : this.#idle.splice(next.by, 1)[0];
      this.#dispatch(worker!, next.invocation, this.#phase === 'final');
      if (--burst === 0) {
        this.#cancelPump = this.#options.timeline.soon(this.#pumpLater);
        break;
      }
    }
  }

  readonly #pumpLater = (): void => this.#pump();

  /** Returns the operation that is due now. If there is none, a timer or the next completion resumes dispatching. */
  #next(): Extract<NextOperation, { by: number }> | undefined {
    if (this.#phase === 'final') {
      const invocation = this.#final.shift();
      return invocation && { invocation, by: this.#idle.length - 1 };
    }
    if (this.#phase !== 'running' || this.#pausedAt !== undefined) return undefined;
    const { source, timeline } = this.#options;
    const next = source.next(timeline.now() - this.#start, this.#idle);
    if (next === undefined || 'by' in next) return next;
    this.#cancelPump = timeline.after(next.wait, this.#pumpLater);
    return undefined;
  }

  #dispatch(worker: Worker, invocation: Invocation, retry: boolean): void {
    const { history, timeline, workload, opTimeout } = this.#options;
    const { process, connection } = worker;
    const { f, key, value, node: asked } = invocation;
    const { index } = history.record({ process, type: 'invoke', f, key, value, node: asked });
    if (!this.holds.isEmpty) this.holds.countInvocation(worker.client);
    const translated = workload.toClient(invocation);
    const pending: PendingOperation = {
      invocation,
      index,
      request: translated,
      startedAt: timeline.now(),
      retry,
    };
    worker.current = pending;
    const typed = this.#withObjectType(translated);
    const request = retry
      ? { ...typed, ...(asked !== undefined && { node: asked }), final: true as const }
      : typed;
    connection.invoke(request, opTimeout, (answer) => {
      if (this.holds.isEmpty) this.#receive(worker, pending, answer);
      else if (worker.current === pending)
        this.holds.whenListening(worker.client, () => this.#receive(worker, pending, answer));
    });
  }

  #receive(worker: Worker, pending: PendingOperation, answer: Completion): void {
    if (worker.current !== pending) return; // the operation already timed out, or the load was closed
    try {
      this.#complete(worker, pending, answer);
    } catch (error) {
      this.#fail(error);
    }
  }

  #complete(
    worker: Worker,
    { invocation, index, request, startedAt }: PendingOperation,
    answer: Completion,
  ): void {
    const { history, timeline, workload, onCompletion, source } = this.#options;
    const completion = workload.fromClient(invocation, answer);
    const latency = timeline.now() - startedAt;
    const { f, key } = invocation;
    const { type, node, error } = completion;
    const value = completion.value === undefined ? invocation.value : completion.value;
    const op = history.record({ process: worker.process, type, f, key, value, node, error });
    if (answer.trace !== undefined) this.#options.onTrace?.(index, op, answer.trace);
    source.completed(invocation, completion);
    this.#free(worker, completion);
    onCompletion(completion, latency, request, invocation);
  }

  #free(worker: Worker, completion: Completion): void {
    const { invocation, retry } = worker.current!;
    worker.current = undefined;
    if (completion.type === 'info') this.#reconnect(worker);
    if (retry && completion.type !== 'ok') {
      // Delay the retry to avoid a busy loop against a system that fails immediately.
      this.#final.push(invocation);
      const { timeline } = this.#options;
      if (timeline.now() >= this.#retryDeadline) this.#phase = 'draining';
      const isLate = this.#phase === 'final' && timeline.now() >= this.#finalDeadline;
      timeline.after(isLate ? MAX_PAUSE_MS : 20, () => this.#release(worker));
      return;
    }
    if (retry && this.#options.source.isSettled?.(invocation, completion) === false)
      this.#readLater(invocation);
    this.#release(worker);
  }

  /** Repeats an incomplete final read with exponential backoff, until the deadline. */
  #readLater(invocation: Invocation): void {
    const { timeline } = this.#options;
    const tries = this.#tries.get(invocation) ?? 0;
    const wait = Math.min(MAX_PAUSE_MS, 25 * 2 ** tries);
    if (timeline.now() + wait >= this.#finalDeadline) return;
    this.#tries.set(invocation, tries + 1);
    this.#later++;
    timeline.after(wait, () => {
      this.#later--;
      this.#final.push(invocation);
      this.#pump();
    });
  }

  #release(worker: Worker): void {
    if (!this.holds.isEmpty && this.holds.isHeld(worker.client)) this.#suspendedWorkers.push(worker);
    else this.#idle.push(worker);
    this.#pump();
  }

  #applyHolds(): void {
    const free = [...this.#suspendedWorkers, ...this.#idle];
    this.#suspendedWorkers = free.filter(({ client }) => this.holds.isHeld(client));
    this.#idle = free.filter(({ client }) => !this.holds.isHeld(client));
    this.#pump();
  }

  #guard(): void {
    this.#cancelGuard = this.#options.timeline.after(GRACE_MS / 4, () => {
      try {
        this.#cutOffLate();
      } catch (error) {
        this.#fail(error);
      }
      this.#guard();
    });
  }

  /** Records `info` for the operations that a client did not complete in time. */
  #cutOffLate(): void {
    const now = this.#options.timeline.now();
    for (const worker of this.#workers) {
      const pending = worker.current;
      if (pending === undefined || this.holds.hasResult(worker.client)) continue;
      if ((worker.connection.waited?.() ?? now - pending.startedAt) < this.#options.opTimeout + GRACE_MS)
        continue;
      const { f, key, value } = pending.invocation;
      const completion = NO_ANSWER;
      this.#options.history.record({
        process: worker.process,
        type: 'info',
        f,
        key,
        value,
        error: completion.error,
      });
      this.#free(worker, completion);
      this.#options.onCompletion(completion, now - pending.startedAt, pending.request, pending.invocation);
    }
  }

  #isQuiet(): boolean {
    return this.#phase !== 'running' && this.#idle.length === this.#workers.length && this.#later === 0;
  }

  #allIdle(): Promise<void> {
    return new Promise((resolve) => {
      // Assign to a local first. V8 allocates a function that is assigned directly to a property in the old generation,
      // where the function would keep the whole run alive until the next full garbage collection.
      const onIdle = (): void => {
        this.#options.timeline.settled();
        resolve();
      };
      this.#onIdle = onIdle;
      if (this.#isQuiet()) onIdle();
    });
  }
}
