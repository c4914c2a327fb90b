/**
 * One simulated node across restarts: its `Env`, its disk, and pause, crash and restart. Handlers run one at a time,
 * each to completion, and are guarded against nondeterminism.
 */
import { extendObject } from '../../../../history/extend-object.ts';
import type { NodeState, Skew } from '../../../../nemesis/host.ts';
import type {
  Disk,
  DiskCompletion,
  Env,
  Json,
  Message,
  Node,
  NodeId,
  NodeStatus,
  RequestId,
  System,
  SystemConfig,
  TimerId,
} from '../../../../systems/contract.ts';
import { LOSE_ALL_UNSYNCED, SimDisk, type CrashSurvival } from './disk.ts';
import type { RandomDraw } from './draws.ts';
import type { SimEvent } from './event.ts';
import type { EventQueue } from './event-queue.ts';
import { runAsHarness, runAsNode, NondeterminismError, assertInHandler } from './guard.ts';

/** Maximum events queued for a paused node. Further events are dropped. */
const MAX_QUEUED_EVENTS = 1_000_000;

/** `status` is undefined while the node is down. */
export type ChangeListener = (node: NodeId, state: NodeState, status: NodeStatus | undefined) => void;

export interface SimNodeOptions {
  readonly id: NodeId;
  readonly peers: readonly NodeId[];
  readonly system: System;
  readonly config: SystemConfig;
  readonly queue: EventQueue;
  readonly draw: RandomDraw;
  /** How long the disk's next sync takes, ms. */
  readonly fsync: () => number;
  readonly send: (from: NodeId, to: NodeId, message: Message) => void;
  readonly reply: (from: NodeId, request: RequestId, response: Message) => void;
  readonly onLog: ((node: NodeId, event: string, data: { readonly [key: string]: Json }) => void) | undefined;
  readonly onMark: (node: NodeId, mark: string) => void;
  /** Called when the node ends on its own, because a handler threw or called `env.halt`. */
  readonly onEnd: (node: NodeId, state: 'halted' | 'exited', reason: string) => void;
  /** Called whenever the node's state or status may have changed. */
  readonly onChange?: ChangeListener | undefined;
  /** If true, timers fire only through `fireTimer`. */
  readonly hasManualTimers?: boolean;
}

const callOnDisk = (node: Node, completion: DiskCompletion): void => node.onDisk(completion);

interface Timer {
  readonly dueTime: number;
  event: SimEvent | undefined;
}

export class SimNode {
  readonly id: NodeId;
  readonly disk: SimDisk;
  readonly #options: SimNodeOptions;
  readonly #queue: EventQueue;
  #node: Node | undefined;
  #state: NodeState = 'down';
  /**
   * The node's generation: a counter incremented on every start and exit. Events for an earlier generation are never
   * delivered.
   */
  #generation = 0;
  #timers = new Map<TimerId, Timer>();
  #lastTimerId = 0;
  /** Events queued while paused, to run on resume. */
  #deferredEvents: (() => void)[] = [];
  /** Disk requests of the running handler that failed. */
  #pendingDiskFailures: DiskCompletion[] = [];
  #isDeliveringFailure = false;
  #skew: { readonly offset: number; readonly rate: number; readonly startTime: number } | undefined;

  constructor(options: SimNodeOptions) {
    const { id, queue, fsync } = options;
    this.id = id;
    this.#options = options;
    this.#queue = queue;
    const label = `${id} disk`;
    this.disk = new SimDisk({
      now: () => queue.now,
      duration: fsync,
      schedule: (time, finish) =>
        void queue.scheduleAt(time, label, this.#finishDiskOperation, finish, this.#generation),
      complete: (completion) => this.runOnNode(callOnDisk, completion),
      fail: (completion) => this.#pendingDiskFailures.push(completion),
    });
  }

  readonly #finishDiskOperation = (finish: () => void, generation: number): void => {
    if (this.#generation === generation) finish();
  };

  get state(): NodeState {
    return this.#state;
  }

  /** The node instance, for inspection. Undefined while the node is down. */
  get node(): Node | undefined {
    return this.#node;
  }

  get generation(): number {
    return this.#generation;
  }

  start(): void {
    if (this.#node !== undefined) throw new Error(`${this.id} is ${this.#state}, so it cannot be started`);
    this.#generation++;
    this.#timers = new Map();
    this.#state = 'up';
    // Discard the unsynced data of a node that ended on its own.
    this.disk.crash(LOSE_ALL_UNSYNCED);
    const { system, config } = this.#options;
    this.#runGuarded(
      (env: Env) => {
        this.#node = system.createNode(env, config);
        this.#node.onStart();
      },
      this.#createEnv(),
      undefined,
      undefined,
    );
  }

  pause(): void {
    if (this.#state !== 'up') throw new Error(`${this.id} is ${this.#state}: nothing to pause`);
    this.#state = 'paused';
    this.#reportChange();
  }

  resume(): void {
    if (this.#state !== 'paused') throw new Error(`${this.id} is ${this.#state}: nothing to resume`);
    this.#state = 'up';
    this.#reportChange();
    const waiting = this.#deferredEvents;
    this.#deferredEvents = [];
    for (const callback of waiting) callback();
  }

  /** Ends the node immediately. `survival` decides which unsynced data remains. */
  crash(survival: CrashSurvival): void {
    this.#endIncarnation('down');
    this.disk.crash(survival);
    this.#reportChange();
  }

  /** Runs `handler` on the node, or queues it while the node is paused. Does nothing if the node is down. */
  runOnNode(handler: (node: Node) => void): void;
  runOnNode<A>(handler: (node: Node, firstArg: A) => void, firstArg: A): void;
  runOnNode<A, B>(handler: (node: Node, firstArg: A, secondArg: B) => void, firstArg: A, secondArg: B): void;
  runOnNode<A, B>(
    handler: (node: Node, firstArg: A, secondArg: B) => void,
    firstArg?: A,
    secondArg?: B,
  ): void {
    if (this.#state === 'up') {
      if (this.#node !== undefined) this.#runGuarded(handler, this.#node, firstArg as A, secondArg as B);
    } else if (this.#state === 'paused') this.#deferCall(handler, firstArg as A, secondArg as B);
  }

  /** Separate from `runOnNode`, because capturing parameters in a closure would allocate on every call. */
  #deferCall<A, B>(
    handler: (node: Node, firstArg: A, secondArg: B) => void,
    firstArg: A,
    secondArg: B,
  ): void {
    if (this.#deferredEvents.length < MAX_QUEUED_EVENTS)
      this.#deferredEvents.push(() => this.runOnNode(handler, firstArg, secondArg));
  }

  status(): NodeStatus | undefined {
    const node = this.#node;
    if (this.#state !== 'up' || node === undefined) return undefined;
    let status: NodeStatus | undefined;
    this.#runGuarded(
      (node: Node) => {
        status = node.status();
      },
      node,
      undefined,
      undefined,
    );
    return status;
  }

  /** Fires the node's earliest timer. */
  fireTimer(): void {
    let first: [TimerId, Timer] | undefined;
    for (const timer of this.#timers)
      if (first === undefined || timer[1].dueTime < first[1].dueTime) first = timer;
    if (first === undefined) return;
    if (first[1].event !== undefined) this.#queue.cancel(first[1].event);
    this.#fireTimer(first[0], this.#generation);
  }

  set skew(skew: Skew | null) {
    this.#skew = skew === null ? undefined : extendObject(skew, { startTime: this.#queue.now });
  }

  /** Returns the node's clock reading, in ms. */
  now(): number {
    const { now } = this.#queue;
    if (this.#skew === undefined) return now;
    const { offset, rate, startTime } = this.#skew;
    return startTime + (now - startTime) * rate + offset;
  }

  /** Runs node code. An exception ends the node, as it would end a process; nondeterminism ends the run. */
  #runGuarded<A, B, C>(
    code: (firstArg: A, secondArg: B, last: C) => void,
    firstArg: A,
    secondArg: B,
    last: C,
  ): void {
    const generation = this.#generation;
    try {
      runAsNode(this.id, code, firstArg, secondArg, last);
    } catch (error) {
      if (error instanceof NondeterminismError) throw error;
      if (this.#generation === generation) this.#fail(error);
    }
    this.#reportChange();
    if (this.#pendingDiskFailures.length > 0) this.#deliverDiskFailures();
  }

  #reportChange(): void {
    this.#options.onChange?.(this.id, this.#state, this.#node?.status(true));
  }

  /**
   * Delivers disk failures right after the handler, so that no pause can intervene and all failures have been reported
   * by the time a disk fault ends. Failures of immediate retries are delayed, or a node that retries at once would loop
   * forever.
   */
  #deliverDiskFailures(): void {
    const failures = this.#pendingDiskFailures;
    this.#pendingDiskFailures = [];
    for (const failure of failures) {
      if (this.#isDeliveringFailure) {
        const generation = this.#generation;
        this.#queue.scheduleAfter(this.#options.fsync(), `${this.id} disk`, () => {
          if (this.#generation === generation) this.runOnNode((node) => node.onDisk(failure));
        });
      } else {
        this.#isDeliveringFailure = true;
        this.runOnNode((node) => node.onDisk(failure));
        this.#isDeliveringFailure = false;
      }
    }
  }

  #fail(error: unknown): void {
    this.#options.onLog?.(this.id, 'failed', {
      reason: error instanceof Error ? (error.stack ?? error.message) : String(error),
    });
    this.#endIncarnation('exited');
    // Omit the stack: it contains local paths, and a history must be identical on every machine.
    this.#options.onEnd(this.id, 'exited', String(error));
  }

  #endIncarnation(state: NodeState): void {
    this.#node = undefined;
    this.#state = state;
    this.#generation++;
    this.#deferredEvents = [];
    this.#pendingDiskFailures = [];
    for (const { event } of this.#timers.values()) if (event !== undefined) this.#queue.cancel(event);
    this.#timers.clear();
  }

  readonly #fireTimer = (timer: TimerId, generation: number): void =>
    this.runOnNode(this.#onTimer, timer, generation);

  /** A due timer can still be cancelled before a paused node handles it. */
  readonly #onTimer = (node: Node, timer: TimerId, generation: number): void => {
    if (this.#generation === generation && this.#timers.delete(timer)) node.onTimer(timer);
  };

  #createEnv(): Env {
    const { id, peers, draw, send, reply, onLog, onMark, onEnd, hasManualTimers } = this.#options;
    const generation = this.#generation;
    const label = `${id} timer`;
    /** Throws outside a handler. Returns false if this `Env` belongs to an earlier generation of the node. */
    const mustBeHandler = (apiName: string): boolean => {
      assertInHandler(id, apiName);
      return this.#generation === generation;
    };
    return {
      id,
      peers,
      now: () => this.now(),
      setTimer: (delay) => {
        mustBeHandler('setTimer');
        const timer = ++this.#lastTimerId;
        const dueTime = this.#queue.now + Math.max(0, delay);
        const event = hasManualTimers
          ? undefined
          : this.#queue.scheduleAt(dueTime, label, this.#fireTimer, timer, generation);
        this.#timers.set(timer, { dueTime, event });
        return timer;
      },
      cancelTimer: (timer) => {
        mustBeHandler('cancelTimer');
        const event = this.#timers.get(timer)?.event;
        if (event !== undefined) this.#queue.cancel(event);
        this.#timers.delete(timer);
      },
      send: (to, message) => {
        if (mustBeHandler('send')) send(id, to, message);
      },
      reply: (request, response) => {
        if (mustBeHandler('reply')) reply(id, request, response);
      },
      random: (purpose) => {
        mustBeHandler('random');
        return draw(purpose);
      },
      disk: this.disk satisfies Disk,
      log: (event, data = {}) => runAsHarness(() => onLog?.(id, event, data)),
      reached: (mark) => {
        if (mustBeHandler('reached')) runAsHarness(() => onMark(id, mark));
      },
      halt: (reason) => {
        if (!mustBeHandler('halt')) return;
        runAsHarness(() => onLog?.(id, 'halted', { reason }));
        this.#endIncarnation('halted');
        runAsHarness(() => onEnd(id, 'halted', reason));
      },
    };
  }
}
