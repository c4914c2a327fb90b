/** One life of a simulated node, from a start to its end, as the node's code sees it: its `Env` and its globals. */
import type { Disk, Env, Json, Message, NodeId, RequestId, TimerId } from '../../../../systems/contract.ts';
import type { ClockSteps } from './clock-steps.ts';
import type { RandomDraw } from './draws.ts';
import type { SimEvent } from './event.ts';
import type { EventQueue } from './event-queue.ts';
import { FileCalls } from './files/calls.ts';
import { SlowCalls } from './files/slow-calls.ts';
import type { Volume } from './files/volume.ts';
import { START_DATE } from './globals/clocks.ts';
import { reportUncaught } from './globals/reports.ts';
import { Realm } from './globals/realm.ts';
import { drawJobTime } from './globals/thread-pool.ts';
import {
  assertInNode,
  currentNode,
  LOCKSTEP_ADVICE,
  ProcessExit,
  refuse,
  runAsHarness,
  type Escape,
  type RunningNode,
} from './guard.ts';
import { leaveLoad, stepOutside } from './loading.ts';
import type { Tcp } from './tcp/index.ts';

/** What the incarnations of a node share. */
export interface Machine {
  readonly id: NodeId;
  readonly peers: readonly NodeId[];
  readonly queue: EventQueue;
  readonly clockSteps: ClockSteps;
  readonly disk: Disk;
  readonly volume: () => Volume;
  /** How long the next sync of a file takes, ms. */
  readonly fsync: () => number;
  readonly hasSlowFileCalls: boolean;
  readonly escapes: Set<Escape>;
  readonly tcp: Tcp;
  readonly isAsynchronous: boolean;
  /** If true, timers fire only through `fireEarliestTimer`. */
  readonly hasManualTimers: boolean;
  readonly draw: RandomDraw;
  /** The stream of `Math.random` and `node:crypto`. A library that uses it does not change what `env.random` returns. */
  readonly drawForGlobals: RandomDraw;
  now(): number;
  nextTimerId(): TimerId;
  /** Runs `fire` as an event of the node, or holds it during a pause. */
  runTimer(fire: (timer: TimerId) => unknown, timer: TimerId): void;
  onTimer(timer: TimerId): unknown;
  send(to: NodeId, message: Message): void;
  reply(request: RequestId, response: Message): void;
  log(event: string, data: { readonly [key: string]: Json }): void;
  print(text: string): void;
  readonly discardsLog: boolean;
  readonly hasBackgroundFaults: () => boolean;
  /** Whether `Network.alignClients` has been called, which a list of requests does before its first request. */
  readonly hasAlignedClients: () => boolean;
  reached(mark: string): void;
  halt(reason: string): void;
  fail(error: unknown): void;
}

const MAX_PID = 4_000_000;

interface Timer {
  readonly dueTime: number;
  readonly event: SimEvent | undefined;
  /** Undefined for a timer of `env.setTimer`. */
  readonly callback: (() => void) | undefined;
}

export class Incarnation implements RunningNode {
  readonly id: NodeId;
  readonly isAsynchronous: boolean;
  isLoading = false;
  clockReads = 0;
  referenceCount = 0;
  patches: RunningNode['patches'];
  readonly #machine: Machine;
  readonly #startTime: number;
  readonly #timerLabel: string;
  readonly #timers = new Map<TimerId, Timer>();
  #realm: Realm | undefined;
  #files: FileCalls | undefined;
  #slowCalls: SlowCalls | undefined;
  #hasEnded = false;
  /** What the node has done since a moment at which a fault may still end it. */
  #heldEffects: (() => void)[] | undefined;

  constructor(machine: Machine) {
    this.id = machine.id;
    this.isAsynchronous = machine.isAsynchronous;
    this.#machine = machine;
    this.#startTime = machine.queue.now;
    this.#timerLabel = `${machine.id} timer`;
  }

  get realm(): Realm {
    return (this.#realm ??= new Realm(() => 3 + Math.floor(this.random() * MAX_PID)));
  }

  get files(): FileCalls {
    this.#files ??= runAsHarness(
      () =>
        new FileCalls(this.#machine.volume(), {
          date: () => START_DATE + this.now(),
          random: () => this.random(),
          print: (text) => this.print(text),
          later: (step, isSync) => this.#scheduleFileStep(step, isSync),
          refuse: (apiName) => refuse(apiName, LOCKSTEP_ADVICE),
        }),
    );
    this.#files.isOver = this.#hasEnded;
    return this.#files;
  }

  get escapes(): Set<Escape> {
    return this.#machine.escapes;
  }

  get tcp(): Tcp | undefined {
    return this.#hasEnded ? undefined : this.#machine.tcp;
  }

  /** Must not be called during an event of the node. */
  dispose(): void {
    this.#realm?.dispose();
  }

  /** The rest of the current event still runs, but has no effect. */
  end(): void {
    this.#hasEnded = true;
    this.#heldEffects = undefined;
    if (this.#files !== undefined) this.#files.isOver = true;
    for (const timer of this.#timers.keys()) this.#cancelTimer(timer);
    this.#machine.tcp.closeSocketsOf(this.id);
  }

  /** Keeps back the node's messages, replies and output, so that they are lost if it ends before `releaseEffects`. */
  holdEffects(): void {
    this.#heldEffects ??= [];
  }

  releaseEffects(): void {
    const effects = this.#heldEffects ?? [];
    this.#heldEffects = undefined;
    for (const effect of effects) effect();
  }

  now(): number {
    return this.#machine.now();
  }

  uptime(): number {
    return this.#machine.queue.now - this.#startTime;
  }

  readLead(): number {
    return this.#machine.clockSteps.read();
  }

  hasAlignedClients(): boolean {
    return this.#machine.hasAlignedClients();
  }

  random(): number {
    return this.#machine.drawForGlobals('random');
  }

  schedule(delay: number, callback: () => void): () => void {
    const timer = this.#setTimer(delay, callback);
    return () => this.#cancelTimer(timer);
  }

  print(text: string): void {
    if (!this.#hasEnded) this.#perform(() => runAsHarness(() => leaveLoad(() => this.#machine.print(text))));
  }

  fail(error: unknown, origin = 'uncaughtException'): void {
    const events = this.#hasEnded || currentNode() !== this ? undefined : this.#realm?.processEvents;
    try {
      events?.emit('uncaughtExceptionMonitor', error, origin);
      if (events?.emit('uncaughtException', error, origin)) return;
      if (!(error instanceof ProcessExit)) {
        events?.emit('exit', 1);
        if (currentNode() === this) reportUncaught(this.#files, error);
      }
      this.exit(error);
    } catch (thrown) {
      this.exit(thrown);
    }
  }

  exit(error: unknown): void {
    if (!this.#hasEnded) runAsHarness(() => this.#machine.fail(error));
  }

  fireEarliestTimer(): void {
    let first: [TimerId, Timer] | undefined;
    for (const timer of this.#timers)
      if (first === undefined || timer[1].dueTime < first[1].dueTime) first = timer;
    if (first === undefined) return;

    if (first[1].event !== undefined) this.#machine.queue.cancel(first[1].event);
    this.#onDue(first[0]);
  }

  createEnv(): Env {
    const machine = this.#machine;
    /** Throws outside the node's code. Returns false if the incarnation has ended. */
    const isAlive = (apiName: string): boolean => {
      assertInNode(this, apiName);
      return !this.#hasEnded;
    };
    return {
      id: machine.id,
      peers: machine.peers,
      now: () => machine.now(),
      setTimer: (delay) => (isAlive('setTimer'), this.#setTimer(delay, undefined)),
      cancelTimer: (timer) => (isAlive('cancelTimer'), this.#cancelTimer(timer)),
      send: (to, message) => {
        if (!isAlive('send')) return;
        if (this.#heldEffects === undefined) machine.send(to, message);
        else this.#heldEffects.push(machine.send.bind(machine, to, structuredClone(message)));
      },
      reply: (request, response) => {
        if (!isAlive('reply')) return;
        if (this.#heldEffects === undefined) machine.reply(request, response);
        else this.#heldEffects.push(machine.reply.bind(machine, request, structuredClone(response)));
      },
      random: (purpose) => (isAlive('random'), machine.draw(purpose)),
      disk: this.isAsynchronous ? guardedDisk(machine.disk, isAlive) : machine.disk,
      log: (event, data = {}) => runAsHarness(() => machine.log(event, data)),
      discardsLog: machine.discardsLog,
      hasBackgroundFaults: machine.hasBackgroundFaults,
      reached: (mark) => {
        if (isAlive('reached')) this.#perform(() => runAsHarness(() => machine.reached(mark)));
      },
      halt: (reason) => {
        if (isAlive('halt')) runAsHarness(() => machine.halt(reason));
      },
    };
  }

  #perform(effect: () => void): void {
    if (this.#heldEffects === undefined) effect();
    else this.#heldEffects.push(effect);
  }

  #scheduleFileStep(step: () => void, isSync: boolean): void {
    // A top level with `await` runs before the node starts.
    if (currentNode() === undefined) return stepOutside(step);

    const { fault } = this.#machine.volume();
    const delay = isSync
      ? this.#machine.fsync() + (fault?.kind === 'slow' ? fault.delay : 0)
      : drawJobTime(this);
    if (this.#machine.hasSlowFileCalls) this.#slowCalls ??= new SlowCalls(this);
    this.referenceCount++;
    this.schedule(delay + (this.#slowCalls?.drawDelay() ?? 0), () => {
      this.referenceCount--;
      step();
    });
  }

  #setTimer(delay: number, callback: Timer['callback']): TimerId {
    const { queue, hasManualTimers } = this.#machine;
    const timer = this.#machine.nextTimerId();
    if (this.#hasEnded) return timer;

    const dueTime = queue.now + Math.max(0, delay);
    const event = hasManualTimers
      ? undefined
      : queue.scheduleAt(dueTime, this.#timerLabel, this.#onDue, timer);
    this.#timers.set(timer, { dueTime, event, callback });
    return timer;
  }

  #cancelTimer(timer: TimerId): void {
    const event = this.#timers.get(timer)?.event;
    if (event !== undefined) this.#machine.queue.cancel(event);
    this.#timers.delete(timer);
  }

  readonly #onDue = (timer: TimerId): void => this.#machine.runTimer(this.#fire, timer);

  /** A due timer can still be cancelled before a paused node handles it. */
  readonly #fire = (id: TimerId): void => {
    const timer = this.#timers.get(id);
    if (timer === undefined) return;

    this.#timers.delete(id);
    if (timer.callback === undefined) this.#machine.onTimer(id);
    else timer.callback();
  };
}

/** Continuations that were already queued run even after their node has ended, and must not reach the disk. */
function guardedDisk(disk: Disk, isAlive: (apiName: string) => boolean): Disk {
  const NO_TOKEN = -1;
  return {
    read: (file) => disk.read(file),
    list: () => disk.list(),
    append: (file, bytes) => void (isAlive('disk') && disk.append(file, bytes)),
    truncate: (file, size) => void (isAlive('disk') && disk.truncate(file, size)),
    remove: (file) => void (isAlive('disk') && disk.remove(file)),
    sync: (file) => (isAlive('disk') ? disk.sync(file) : NO_TOKEN),
    replace: (file, bytes) => (isAlive('disk') ? disk.replace(file, bytes) : NO_TOKEN),
  };
}
