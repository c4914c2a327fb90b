/** Lists the operations of an order experiment. It is a tool, so that it also sees the system calls that do not stop a thread. */
import { processor } from '../../arch/processor.ts';
import { SITE_FLAGS } from '../../binaries/sites.ts';
import type { CodePlace, Effect, Operation } from '../../client/order/protocol.ts';
import { isStop, stopSignal, SYSCALL_STOP } from '../../kernel/stops.ts';
import { isAtCallEntry } from '../../kernel/registers.ts';
import { REGISTER } from '../../kernel/tracee.ts';
import type { BusyThreadHandler, ThreadResumingTool } from '../../schedule/tool.ts';
import { MILLISECOND } from '../../world/clock.ts';
import type { Thread } from '../../world/thread.ts';
import type { World } from '../../world/world.ts';
import type { BreakpointHit } from '../breakpoints/probe.ts';
import { callEffect, isOrderedCall } from './call-effects.ts';
import { actorOf } from './go-runtime.ts';
import { atomicLoopEffect, instructionEffect, NO_EFFECT } from './instruction-effects.ts';
import type { Places } from './places.ts';

/** The scheduler notices a thread that spins only if the thread runs without stops. */
const MAX_STOPS_IN_STRETCH = 2000;
const MAX_OPERATIONS = 200_000;

interface PendingCall {
  readonly effect: (result?: number) => Effect;
  /** Set if the call began a step, and is listed already. */
  readonly operation?: Operation;
}

export class OperationLog implements ThreadResumingTool {
  isOpen = false;
  readonly #world: World;
  readonly #places: Places;
  readonly #located: ReadonlySet<number>;
  readonly #operations: Operation[] = [];
  readonly #lastOperations = new WeakMap<Thread, Operation>();
  readonly #calls = new WeakMap<Thread, PendingCall>();
  #stopsInStretch = 0;
  #locatedCount = 0;

  constructor(world: World, places: Places, located: readonly number[] = []) {
    this.#world = world;
    this.#places = places;
    this.#located = new Set(located);
  }

  /** Whether stacks were asked for, and all have been taken. */
  get hasLocatedAll(): boolean {
    return this.#located.size > 0 && this.#locatedCount === this.#located.size;
  }

  /** Call when a thread passes a point: a site, or else the system call that begins its step. */
  addPoint(thread: Thread, point: number, hit: BreakpointHit | undefined): void {
    if (hit === undefined) {
      const effect = callEffect(thread, thread.syscall);
      this.#calls.set(thread, { effect, operation: this.#add(thread, point, effect()) });
      return;
    }
    const last = this.#lastOperations.get(thread);
    // The callee has sites, which show what it really uses. In Go, this may instead be a deferred call after a panic.
    if (
      last?.kind === 'call' &&
      !hit.file.binary.isGo &&
      (hit.file.binary.sites.flags[hit.site]! & SITE_FLAGS.entry) !== 0
    )
      Object.assign(last, NO_EFFECT);
    this.#add(thread, point, instructionEffect(thread, hit));
  }

  /** Call when a thread passes a point at which it only continues. */
  addStart(thread: Thread, point: number): void {
    this.#add(thread, point, NO_EFFECT);
  }

  /** Call when a thread has run the instruction at a site. An atomic loop can have no site, so it belongs to the point before it. */
  addAtomicLoop(thread: Thread, hit: BreakpointHit): void {
    const effect = atomicLoopEffect(thread, hit);
    if (effect !== undefined) this.#add(thread, this.#lastOperations.get(thread)?.point ?? -1, effect);
  }

  beginStretch(thread: Thread): void {
    this.#stopsInStretch = 0;
    // The tracer has run the call itself, so the kernel reports no exit.
    if (this.isOpen && thread.position === 'after')
      this.#onReturn(thread, processor.readRegister(thread.tid, REGISTER.result));
  }

  resume(thread: Thread, signal: number, mayEnd: boolean, onBusy: BusyThreadHandler): number {
    for (let pending = signal; ; pending = 0) {
      const watches = this.isOpen && this.#stopsInStretch < MAX_STOPS_IN_STRETCH;
      if (!watches) this.#calls.delete(thread);
      const status = thread.resume(pending, mayEnd, onBusy, watches ? 'syscall' : 'cont');
      if (!isStop(status) || stopSignal(status) !== SYSCALL_STOP) return status;
      this.#stopsInStretch++;
      const syscall = processor.readRegister(thread.tid, REGISTER.call);
      const result = processor.readRegister(thread.tid, REGISTER.result);
      if (!isAtCallEntry(thread.tid)) this.#onReturn(thread, result);
      else if (isOrderedCall(syscall)) this.#calls.set(thread, { effect: callEffect(thread, syscall) });
      else this.#calls.delete(thread);
    }
  }

  close(places: ReadonlyMap<object, CodePlace>): Operation[] {
    return this.#operations.map((operation) => ({ ...operation, place: places.get(operation) }));
  }

  #onReturn(thread: Thread, result: number): void {
    const call = this.#calls.get(thread);
    this.#calls.delete(thread);
    if (call?.operation !== undefined) Object.assign(call.operation, call.effect(result));
    else if (call !== undefined)
      this.#add(thread, this.#lastOperations.get(thread)?.point ?? -1, call.effect(result));
  }

  #add(thread: Thread, point: number, effect: Effect): Operation {
    const { clock, log, breakpoints } = this.#world;
    const actor = actorOf(thread, breakpoints.getAddressSpace(thread.process));
    const operation = { ...effect, actor, point, time: clock.now / MILLISECOND, step: log.steps };
    const data = effect.objects.find(({ kind }) => kind === 'memory');
    if (this.#located.has(this.#operations.length)) {
      this.#places.take(operation, thread, effect.kind === 'syscall', data && Number(data.name));
      this.#locatedCount++;
    }
    if (this.#operations.length < MAX_OPERATIONS) this.#operations.push(operation);
    this.#lastOperations.set(thread, operation);
    return operation;
  }
}
