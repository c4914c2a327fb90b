/** Carries out a debugger's orders. At a stop it blocks the tracer, so no thread runs and no virtual time passes. */
import {
  END_POSITION,
  type DebugCommand,
  type DebugQueries,
  type DebugReport,
  type StopReport,
  type Stretch,
  type Target,
} from '../../client/debug-protocol.ts';
import type { TracerEnd } from '../../client/protocol.ts';
import { PTRACE_EVENT, stopEvent } from '../../kernel/stops.ts';
import type { BusyThreadHandler, ThreadResumingTool } from '../../schedule/tool.ts';
import { MILLISECOND } from '../../world/clock.ts';
import { CRASH_SIGNALS } from '../../world/signals.ts';
import type { Thread } from '../../world/thread.ts';
import { UnsupportedError, type World } from '../../world/world.ts';
import { Channel } from './channel.ts';
import { ReplayNavigator } from './journey.ts';
import { Programs } from './programs.ts';
import { createQueries } from './queries.ts';
import { Stepper, type ThreadEvent, type WantedEvents } from './stepper.ts';
import { PositionTracker, type MoveKind } from './trail.ts';

const NO_EVENTS: WantedEvents = { breakpoints: new Set(), watches: [], isStepping: false };
const SIGNAL_MOVE: MoveKind = { kind: 'signal' };
/** Times in a history are rounded. A step lasts longer than this, in ns. */
const TIME_ROUNDING_NS = 1000;

type StopDetails = Pick<StopReport, 'signal' | 'watch' | 'end'>;

export class Debuggee implements ThreadResumingTool {
  readonly #world: World;
  readonly #channel: Channel;
  readonly #programs: Programs;
  readonly #queries: DebugQueries;
  readonly #positionTracker = new PositionTracker();
  readonly #stepper = new Stepper({
    wantedEvents: (thread) => this.#wantedEvents(thread),
    onEvent: (...args) => this.#onEvent(...args),
  });
  readonly #recentStretchesByThread = new WeakMap<
    Thread,
    { readonly last: Stretch; readonly previous: Stretch | undefined }
  >();
  #debugCommand: DebugCommand = { kind: 'finish' };
  #navigator: ReplayNavigator | undefined;
  #traps = NO_EVENTS;
  /** The thread of the current stretch, and the last one that was debugged. */
  #currentThread: Thread | undefined;
  #lastDebuggedThread: Thread | undefined;
  #hash = '';
  #isInterrupted = false;
  #isClosed = false;
  #hasEnded = false;

  constructor(world: World, socket: string) {
    this.#world = world;
    this.#channel = new Channel(socket);
    const { target = {} } = (this.#channel.receive() ?? {}) as { readonly target?: Target };
    this.#programs = new Programs(target, world.threads);
    this.#queries = createQueries(world, this.#programs, (thread) => this.#previousStretchOf(thread));
    this.#answerQueries();
  }

  onStep(): void {
    this.#hash = this.#world.log.hash;
  }

  beginStretch(thread: Thread): void {
    this.#currentThread = undefined;
    if (thread.isDriver) return;
    this.#poll();
    const trail = this.#positionTracker;
    const order = this.#debugCommand;
    const journey = this.#navigator;
    trail.beginStretch(this.#world.log.steps + 1);
    this.#programs.recordPosition(thread, trail.position);
    const hasReached = order.kind === 'seek' && this.#hasReachedSeekTarget(order);
    if (journey?.hasMissed === true || (hasReached && !this.#programs.chooseBusiest()))
      return this.#reportMissed();
    this.#recentStretchesByThread.set(thread, {
      last: trail.stretch,
      previous: this.#recentStretchesByThread.get(thread)?.last,
    });
    if (!this.#programs.isDebugged(thread)) return;
    this.#currentThread = this.#lastDebuggedThread = thread;
    const address = this.#stepper.begin(thread);
    journey?.beginStretch(address);
    if (hasReached || journey?.hasArrived === true) this.#stop(thread, 'arrived');
    // An interrupt may arrive after the debugger has left, and must not stop the rest of the run.
    else if (order.kind !== 'resume') return;
    else if (this.#isInterrupted && this.#mayStop(thread)) this.#stop(thread, 'interrupt');
    else if (this.#wantedEvents(thread).breakpoints.has(address)) this.#stop(thread, 'breakpoint');
  }

  beforeResume(thread: Thread): void {
    if (thread === this.#currentThread) this.#stepper.beforeResume(thread);
  }

  resume(thread: Thread, signal: number, mayEnd: boolean, onBusy: BusyThreadHandler): number {
    const status =
      thread === this.#currentThread
        ? this.#stepper.resume(thread, signal, mayEnd, onBusy)
        : thread.resume(signal, mayEnd, onBusy);
    if (stopEvent(status) === PTRACE_EVENT.exec) this.#programs.afterExec(thread.process);
    return status;
  }

  onSignal(thread: Thread, signal: number): void {
    if (thread.isDriver || !CRASH_SIGNALS.includes(signal)) return;
    this.#positionTracker.count(SIGNAL_MOVE);
    this.#programs.recordPosition(thread, this.#positionTracker.positionOf(SIGNAL_MOVE));
    if (thread !== this.#currentThread) return;
    const order = this.#debugCommand;
    this.#navigator?.onEvent(thread, [SIGNAL_MOVE], {
      address: undefined,
      isInstruction: false,
      watches: [],
    });
    const isWanted = order.kind === 'resume' && !order.passed.includes(signal) && this.#mayStop(thread);
    if (isWanted) this.#positionTracker.endMove(SIGNAL_MOVE);
    if (isWanted || this.#navigator?.hasArrived === true) this.#stop(thread, 'signal', { signal });
  }

  onEnd(end: TracerEnd): void {
    this.#hasEnded = true;
    this.#currentThread = undefined;
    if (this.#isClosed) return;
    const order = this.#debugCommand;
    if (order.kind === 'go to' && order.position.step !== END_POSITION.step) return this.#reportMissed();
    // After a deadlock, a timeout or a spin, the threads show the failure.
    if (end.kind !== 'exited' && end.kind !== 'killed' && order.kind !== 'finish') this.#stopAtEnd(end);
    this.#channel.send({ kind: 'ended', end, programs: this.#programs.seenPrograms } satisfies DebugReport);
  }

  onStuckSystem(): void {
    const order = this.#debugCommand;
    const goal = order.kind === 'seek' ? order.moment : order.kind === 'go to' ? order.position : undefined;
    if (!this.#isClosed && goal !== undefined && 'step' in goal && goal.step === END_POSITION.step)
      this.#stopAtEnd({ kind: 'timeout' });
  }

  #stopAtEnd(end: TracerEnd): void {
    this.#programs.chooseBusiest();
    const { threads } = this.#programs;
    const thread = threads.find((candidate) => candidate === this.#lastDebuggedThread) ?? threads[0];
    if (thread !== undefined) this.#stop(thread, 'end', { end });
  }

  #hasReachedSeekTarget({ moment }: DebugCommand & { readonly kind: 'seek' }): boolean {
    if ('step' in moment) return this.#positionTracker.stretch.step >= moment.step;
    return this.#world.clock.now > moment.time * MILLISECOND + TIME_ROUNDING_NS;
  }

  #wantedEvents(thread: Thread): WantedEvents {
    const order = this.#debugCommand;
    if (order.kind !== 'resume') return this.#navigator?.wantedEvents ?? NO_EVENTS;
    if (!this.#mayStop(thread)) return NO_EVENTS;
    return order.stepped === thread.id ? { ...this.#traps, isStepping: true } : this.#traps;
  }

  #mayStop({ id }: Thread): boolean {
    const onlyThread = this.#debugCommand.kind === 'resume' ? this.#debugCommand.only : undefined;
    return (
      onlyThread === undefined || onlyThread === id || this.#world.threads.findById(onlyThread) === undefined
    );
  }

  #onEvent(thread: Thread, event: ThreadEvent): void {
    const { address, isInstruction, watches } = event;
    const kinds: MoveKind[] = [
      ...(isInstruction ? [{ kind: 'instruction' } as const] : []),
      ...watches.map((watch) => ({ kind: 'watch', watch }) as const),
      ...(address === undefined ? [] : [{ kind: 'address', address } as const]),
    ];
    for (const kind of kinds) this.#positionTracker.count(kind);
    if (this.#navigator !== undefined) {
      this.#navigator.onEvent(thread, kinds, event);
      if (this.#navigator.hasArrived) this.#stop(thread, 'arrived');
      else this.#poll();
      return;
    }
    const isHit = this.#wantedEvents(thread).breakpoints.has(address ?? -1);
    if (!isInstruction && !isHit && watches.length === 0) return;
    this.#positionTracker.endMove(kinds[0]!);
    this.#stop(thread, watches.length > 0 ? 'watch' : isInstruction ? 'instruction' : 'breakpoint', {
      watch: watches[0],
    });
  }

  #previousStretchOf(thread: Thread): Stretch | undefined {
    const { last, previous } = this.#recentStretchesByThread.get(thread) ?? {};
    return thread === this.#currentThread ? previous : last;
  }

  #stop(thread: Thread, reason: StopReport['reason'], details: StopDetails = {}): void {
    const { clock, log } = this.#world;
    this.#channel.send({
      kind: 'stop',
      reason,
      ...details,
      position: reason === 'end' ? END_POSITION : this.#positionTracker.position,
      pid: thread.process.id,
      tid: thread.id,
      executable: this.#programs.executable!,
      time: clock.now / MILLISECOND,
      steps: log.steps,
      hash: this.#hash,
      hits: this.#navigator?.hits ?? [],
      instructions: this.#navigator?.instructions ?? 0,
    } satisfies DebugReport);
    if (reason === 'signal') this.#stepper.recordStopAddress(thread);
    this.#answerQueries();
    this.#endIfClosed();
  }

  #reportMissed(): void {
    const previous =
      this.#lastDebuggedThread && this.#recentStretchesByThread.get(this.#lastDebuggedThread)?.previous;
    this.#channel.send({
      kind: 'missed',
      instructions: this.#navigator?.instructions ?? 0,
      previous,
    } satisfies DebugReport);
    while (!this.#isClosed) this.#answerQueries();
    this.#endIfClosed();
  }

  /** Answers queries until an order arrives. */
  #answerQueries(): void {
    this.#isInterrupted = false;
    for (let request; (request = this.#channel.receive()) !== undefined;) {
      if ('query' in request)
        this.#channel.send(Reflect.apply(this.#queries[request.query], undefined, request.args));
      if (!('order' in request)) continue;
      const order = (this.#debugCommand = request.order);
      this.#navigator =
        order.kind === 'go to' ? new ReplayNavigator(order, this.#positionTracker) : undefined;
      if (order.kind === 'resume')
        this.#traps = { ...NO_EVENTS, ...order.traps, breakpoints: new Set(order.traps.breakpoints) };
      return;
    }
    this.#isClosed = true;
  }

  /** Takes what has arrived while the run continues: an interrupt, or the end of the socket. */
  #poll(): void {
    while (!this.#isClosed && this.#channel.isReady) {
      this.#isInterrupted = true;
      this.#isClosed = this.#channel.receive() === undefined;
    }
    this.#endIfClosed();
  }

  #endIfClosed(): void {
    if (this.#isClosed && !this.#hasEnded) throw new UnsupportedError('was ended by the debugger');
  }
}
