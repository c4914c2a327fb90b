/** Calls that cannot wait do not end the step, and frequent ones do not even stop the thread. See README.md in this folder. */
import type { Observer } from '../../schedule/observer.ts';
import { STEP_NS } from '../../world/clock.ts';
import type { Process, Thread } from '../../world/thread.ts';
import type { World } from '../../world/world.ts';
import { addDetour } from './detours.ts';
import { BUDGET, CallPage, hashOfBytes, type RecordListener } from './page.ts';
import { budgetOfCall, kindOfCall } from './rules.ts';

/** The budgets of one step. A thread that makes more of these calls may be waiting for another one. */
const CALLS_PER_STEP = { read: 24, poll: 12, quiet: 2048, driver: 4096 } as const;
/** Finding the detours of a binary takes as long as thousands of stops, but only once for each binary. */
const STOPS_BEFORE_DETOUR = 24;

export class InProcessCalls implements RecordListener<Process> {
  /** If false, every call stops its thread, so that tools can see it. The run is the same. */
  usesDetours = true;
  readonly #world: World;
  readonly #observers: readonly Observer[];
  readonly #page: CallPage;

  constructor(world: World, observers: readonly Observer[]) {
    this.#observers = observers;
    this.#world = world;
    this.#page = new CallPage(world.clock.callPage);
  }

  beginTurn(thread: Thread): void {
    const page = this.#page;
    const { isDriver } = thread;
    // A step that begins with a poll continues a series, which `busy-poll.ts` must count.
    const polls = thread.position === 'before' && kindOfCall(thread) === 'poll' ? 0 : CALLS_PER_STEP.poll;
    page.setBudget(BUDGET.step, isDriver ? 0 : thread.callsBeforeSwitch, STEP_NS);
    page.setBudget(
      BUDGET.read,
      isDriver ? CALLS_PER_STEP.driver : CALLS_PER_STEP.read,
      isDriver ? 0 : STEP_NS,
    );
    page.setBudget(BUDGET.poll, isDriver ? CALLS_PER_STEP.driver : polls, 0);
    // A thread that `turn.ts` has found polling gets no more.
    page.setBudget(BUDGET.quiet, thread.quietCallsLeft === undefined ? CALLS_PER_STEP.quiet : 0, 0);
    if (!this.#world.threads.ids.areReal) page.setIds(thread.id, thread.process.id);
  }

  endTurn(thread: Thread): void {
    thread.callsBeforeSwitch = Math.min(thread.callsBeforeSwitch, this.#page.callsLeft(BUDGET.step));
  }

  beforeResume({ process, isDriver }: Thread): void {
    this.#page.setDescriptors(process.descriptors.budgets);
    if (!isDriver && process.memory.code.hasHadDetours)
      this.#page.setWaiters(this.#world.futexes.waitersIn(process));
  }

  /** Call at each stop, before the clock is read from the shared page. */
  afterStop({ process }: Thread): void {
    this.#world.clock.now += this.#page.takeRecords(this, process);
  }

  /** Call when a thread has stopped before a call. If it is an in-process call, does what the machine code would. */
  serve(thread: Thread): boolean {
    const kind = kindOfCall(thread);
    const budget = kind === undefined ? BUDGET.none : budgetOfCall(thread, kind, this.#world);
    if (this.#page.callsLeft(budget) <= 0) return false;
    if (!this.usesDetours) for (const observer of this.#observers) observer.onCall?.(thread);
    const { process, memory } = thread;
    this.#world.clock.advance(this.#page.charge(budget));
    if (kind === 'wake')
      thread.finishSyscall(this.onWake(process, thread.arg(0), Math.max(1, thread.intArg(2))));
    else if ((kind === 'threadId' || kind === 'processId') && !this.#world.threads.ids.areReal)
      thread.finishSyscall((kind === 'threadId' ? thread : process).id);
    else if (kind === 'write' && budget === BUDGET.step) thread.finishSyscall(this.#write(thread));
    if (this.usesDetours && memory.code.countStop(thread.callSite) === STOPS_BEFORE_DETOUR)
      addDetour(thread, this.#world.breakpoints);
    return true;
  }

  #write(thread: Thread): number {
    const lateLength = this.#sendLate(thread);
    const length = lateLength ?? thread.execute();
    if (length <= 0) return length;
    const bytes = thread.memory.read(thread.arg(1), length);
    const hash = hashOfBytes(bytes);
    const target = thread.descriptor(0);
    if (lateLength === undefined && target?.kind === 'socket')
      this.#world.network.reportSent(target, bytes, length);
    if (lateLength === undefined) this.onWrite(thread.process, thread.intArg(0), length, hash);
    else this.#world.log.hashChecksum(hash);
    return length;
  }

  /** Returns the result of a write whose data is late, or follows late data. */
  #sendLate(thread: Thread): number | undefined {
    const { holds, network } = this.#world;
    const lateCalls = holds?.lateCalls;
    const socket = lateCalls?.delaysSends === true ? thread.descriptor(0) : undefined;
    if (socket?.kind !== 'socket') return undefined;
    const bytes = thread.memory.loadReadablePrefix(thread.arg(1), thread.arg(2));
    if (bytes.length === 0) return undefined;
    if (network.lateSends.has(socket)) return network.lateSends.send(socket, bytes);
    return lateCalls!.sendLate(thread, socket, bytes) ? bytes.length : undefined;
  }

  onWrite({ descriptors }: Process, fd: number, length: number, hash: number): void {
    const target = descriptors.get(fd)!;
    this.#world.log.hashChecksum(hash);
    if (target.kind === 'socket') this.#world.network.onSentDirectly(target, length);
  }

  onWake(process: Process, address: number, count: number): number {
    return this.#world.futexes.wake({ process, address, isPrivate: true }, count);
  }
}
