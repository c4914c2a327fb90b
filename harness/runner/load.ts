/**
 * The clients of a run: workers that invoke what a source of operations says is due, and record each
 * invocation and completion.
 *
 * A worker runs one logical process at a time. When an outcome is unknown (`info`), the operation may
 * still take effect at any later time, so its process stays open for ever and the worker goes on as a
 * new one, with a new client.
 */
import type {
  Client,
  ClientEnv,
  Completion,
  Invocation,
  NodeId,
  SystemConfig,
  SystemTraits,
} from '../../systems/contract.ts';
import type { Workload } from '../../workloads/types.ts';
import type { Recorder } from '../../history/recorder.ts';
import type { Next, Source } from './source.ts';
import type { Timeline } from './timeline.ts';

/** After so many dispatches in a row other events get their turn. */
const BURST = 256;
/** A client must answer within its timeout; one that is later than this is given up, ms. */
const GRACE_MS = 1000;
/** The longest pause between two reads of a node that still lacks something. */
const MAX_PAUSE_MS = 1000;

export interface LoadOptions {
  readonly system: SystemTraits;
  readonly config: SystemConfig;
  readonly workload: Workload;
  readonly source: Source;
  readonly clients: number;
  /** ms */
  readonly opTimeout: number;
  readonly timeline: Timeline;
  readonly history: Recorder;
  /** A new env for each logical process; `client`: the worker that runs it, from 0. */
  readonly clientEnv: (process: number, client: number) => ClientEnv;
  /** The nodes on which each final read is done; undefined where any node will do. */
  readonly readsOn?: readonly NodeId[] | undefined;
  /** Called for each completion; `latency` in ms. */
  readonly onCompletion: (completion: Completion, latency: number) => void;
}

interface Worker {
  readonly client: number;
  process: number;
  connection: Client;
  /** The operation under way; undefined when idle. */
  current: Pending | undefined;
}

interface Pending {
  readonly invocation: Invocation;
  readonly startedAt: number;
  readonly retry: boolean;
}

type Phase = 'idle' | 'running' | 'draining' | 'final';

export class Load {
  readonly #options: LoadOptions;
  readonly #workers: Worker[];
  readonly #idle: Worker[];
  #nextProcess: number;
  #phase: Phase = 'idle';
  #pumping = false;
  /** Cancels the next pump, which a timer or the next turn would start. */
  #cancelPump: () => void = () => {};
  /** Cancels the next check for late clients. */
  #cancelGuard: () => void = () => {};
  /** When the load started, ms; moves on by the time that it was paused. */
  #start = 0;
  #pausedAt: number | undefined;
  /** Final reads not yet answered, and until when they are tried again. */
  #final: Invocation[] = [];
  #finalDeadline = 0;
  /** How often each of them was answered with too little, and how many wait to be done again. */
  readonly #tries = new Map<Invocation, number>();
  #later = 0;
  #onIdle: (() => void) | undefined;

  constructor(options: LoadOptions) {
    this.#options = options;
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

  /** Starts no more operations until `resume`; those under way end as they will. False where it makes no difference. */
  pause(): boolean {
    if (this.#phase !== 'running' || this.#pausedAt !== undefined) return false;
    this.#pausedAt = this.#options.timeline.now();
    this.#cancelPump();
    return true;
  }

  /** Still starts operations, or will again once it is resumed. */
  get isRunning(): boolean {
    return this.#phase === 'running';
  }

  get isPaused(): boolean {
    return this.#phase === 'running' && this.#pausedAt !== undefined;
  }

  /** Goes on where it was paused, as if no time had passed. */
  resume(): void {
    if (!this.isPaused) return;
    this.#start += this.#options.timeline.now() - this.#pausedAt!;
    this.#pausedAt = undefined;
    this.#pump();
  }

  /** Starts no more operations; resolves when none is under way. */
  async drain(): Promise<void> {
    this.#phase = 'draining';
    this.#cancelPump();
    await this.#allIdle();
  }

  /**
   * Invokes the workload's final reads, each again until it is `ok`, for at most `patience` ms.
   * Resolves with those that never were.
   */
  async finalReads(patience: number): Promise<readonly Invocation[]> {
    this.#phase = 'final';
    const { source, readsOn } = this.#options;
    this.#final = source.final().flatMap((read) => readsOn?.map((node) => ({ ...read, node })) ?? [read]);
    this.#finalDeadline = this.#options.timeline.now() + patience;
    this.#pump();
    await this.#allIdle();
    return this.#final;
  }

  /** Ends everything at once; what is under way stays open in the history. */
  close(): void {
    this.#phase = 'idle';
    this.#cancelPump();
    this.#cancelGuard();
    for (const worker of this.#workers) {
      worker.current = undefined;
      worker.connection.close();
    }
  }

  #newClient(process: number, client: number): Client {
    const { system, config, clientEnv } = this.#options;
    return system.createClient(clientEnv(process, client), config);
  }

  /** Gives idle workers what is due. Never re-entered: a completion inside it only frees its worker. */
  #pump(): void {
    if (this.#pumping) return;
    this.#pumping = true;
    this.#cancelPump();
    let burst = BURST;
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
    this.#pumping = false;
    if (this.#isQuiet()) this.#onIdle?.();
  }

  readonly #pumpLater = (): void => this.#pump();

  /** What is due now, or undefined: then a timer, or a completion, pumps again. */
  #next(): Extract<Next, { by: number }> | undefined {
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
    const { history, timeline, workload, opTimeout, onCompletion, source } = this.#options;
    const { process, connection } = worker;
    const { f, key, value, node: asked } = invocation;
    history.record({ process, type: 'invoke', f, key, value, node: asked });
    const pending: Pending = { invocation, startedAt: timeline.now(), retry };
    worker.current = pending;
    const words = workload.toClient(invocation);
    const told = retry
      ? { ...words, ...(asked !== undefined && { node: asked }), final: true as const }
      : words;
    connection.invoke(told, opTimeout, (answer) => {
      if (worker.current !== pending) return; // cut off before, or closed
      const completion = workload.fromClient(invocation, answer);
      const latency = timeline.now() - pending.startedAt;
      const { type, node, error } = completion;
      history.record({
        process,
        type,
        f,
        key,
        value: completion.value === undefined ? value : completion.value,
        node,
        error,
      });
      source.completed(invocation, completion);
      this.#free(worker, completion);
      onCompletion(completion, latency);
    });
  }

  #free(worker: Worker, completion: Completion): void {
    const { invocation, retry } = worker.current!;
    worker.current = undefined;
    if (completion.type === 'info') {
      worker.connection.close();
      worker.process = this.#nextProcess++;
      worker.connection = this.#newClient(worker.process, worker.client);
    }
    if (retry && completion.type !== 'ok') {
      // A system that refuses at once would be asked in a tight loop: the next try waits its turn.
      this.#final.push(invocation);
      const { timeline } = this.#options;
      if (timeline.now() >= this.#finalDeadline) this.#phase = 'draining';
      timeline.after(20, () => this.#release(worker));
      return;
    }
    if (retry && this.#options.source.isSettled?.(invocation, completion) === false)
      this.#readLater(invocation);
    this.#release(worker);
  }

  /** It was answered, and not all that must be there has arrived: less and less often, while there is time. */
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
    this.#idle.push(worker);
    this.#pump();
  }

  #guard(): void {
    this.#cancelGuard = this.#options.timeline.after(GRACE_MS / 4, () => {
      this.#cutOffLate();
      this.#guard();
    });
  }

  /** A client that broke its promise to answer in time: its outcome is unknown. */
  #cutOffLate(): void {
    const now = this.#options.timeline.now();
    for (const worker of this.#workers) {
      const pending = worker.current;
      if (pending === undefined) continue;
      if ((worker.connection.waited?.() ?? now - pending.startedAt) < this.#options.opTimeout + GRACE_MS)
        continue;
      const { f, key, value } = pending.invocation;
      const completion: Completion = { type: 'info', error: 'client-gave-no-answer' };
      this.#options.history.record({
        process: worker.process,
        type: 'info',
        f,
        key,
        value,
        error: completion.error,
      });
      this.#free(worker, completion);
      this.#options.onCompletion(completion, now - pending.startedAt);
    }
  }

  #isQuiet(): boolean {
    return this.#phase !== 'running' && this.#idle.length === this.#workers.length && this.#later === 0;
  }

  #allIdle(): Promise<void> {
    return new Promise((resolve) => {
      // Named first: V8 makes a function that is assigned straight to a property in its old generation, from where
      // it would keep the whole run alive until the next full collection.
      const onIdle = (): void => {
        this.#options.timeline.settled();
        resolve();
      };
      this.#onIdle = onIdle;
      if (this.#isQuiet()) onIdle();
    });
  }
}
