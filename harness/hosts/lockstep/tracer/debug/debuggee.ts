/** Carries out a debugger's orders. At a stop it blocks the tracer, so no thread runs and no virtual time passes. */
import {
  END,
  type Order,
  type Queries,
  type Report,
  type Stop,
  type Stretch,
  type Target,
} from '../../debug-protocol.ts';
import type { TracerEnd } from '../../protocol.ts';
import { EVENT, stopEvent } from '../kernel/stops.ts';
import type { OnBusy, Tool } from '../schedule/tool.ts';
import { MILLISECOND } from '../world/clock.ts';
import { CRASH_SIGNALS } from '../world/signals.ts';
import type { Thread } from '../world/thread.ts';
import { Unsupported, type World } from '../world/world.ts';
import { Channel } from './channel.ts';
import { Journey } from './journey.ts';
import { Programs } from './programs.ts';
import { queriesOf } from './queries.ts';
import { Stepper, type ThreadEvent, type Wanted } from './stepper.ts';
import { Trail, type MoveKind } from './trail.ts';

const NOTHING: Wanted = { breakpoints: new Set(), watches: [], isStepping: false };
const SIGNAL: MoveKind = { kind: 'signal' };
/** Times in a history are rounded. A step lasts longer than this, in ns. */
const ROUNDING = 1000;

type Details = Pick<Stop, 'signal' | 'watch' | 'end'>;

export class Debuggee implements Tool {
  readonly #world: World;
  readonly #channel: Channel;
  readonly #programs: Programs;
  readonly #queries: Queries;
  readonly #trail = new Trail();
  readonly #stepper = new Stepper({
    wanted: (thread) => this.#wanted(thread),
    onEvent: (...args) => this.#onEvent(...args),
  });
  readonly #stretches = new WeakMap<
    Thread,
    { readonly last: Stretch; readonly previous: Stretch | undefined }
  >();
  #order: Order = { kind: 'finish' };
  #journey: Journey | undefined;
  #traps = NOTHING;
  /** The thread of the current stretch, and the last one that was debugged. */
  #current: Thread | undefined;
  #lastDebugged: Thread | undefined;
  #hash = '';
  #isInterrupted = false;
  #isClosed = false;
  #hasEnded = false;

  constructor(world: World, socket: string) {
    this.#world = world;
    this.#channel = new Channel(socket);
    const { target = {} } = (this.#channel.receive() ?? {}) as { readonly target?: Target };
    this.#programs = new Programs(target, world.threads);
    this.#queries = queriesOf(world, this.#programs, (thread) => this.#previousOf(thread));
    this.#serve();
  }

  onStep(): void {
    this.#hash = this.#world.log.hash;
  }

  beginStretch(thread: Thread): void {
    this.#current = undefined;
    if (thread.isDriver) return;
    this.#poll();
    const [trail, order, journey] = [this.#trail, this.#order, this.#journey];
    trail.beginStretch(this.#world.log.steps + 1);
    this.#programs.note(thread, trail.position);
    const hasReached = order.kind === 'seek' && this.#hasReached(order);
    if (journey?.hasMissed === true || (hasReached && !this.#programs.choose())) return this.#miss();
    this.#stretches.set(thread, { last: trail.stretch, previous: this.#stretches.get(thread)?.last });
    if (!this.#programs.isDebugged(thread)) return;
    this.#current = this.#lastDebugged = thread;
    const address = this.#stepper.begin(thread);
    journey?.beginStretch(address);
    if (hasReached || journey?.hasArrived === true) this.#stop(thread, 'arrived');
    // An interrupt may arrive after the debugger has left, and must not stop the rest of the run.
    else if (order.kind !== 'resume') return;
    else if (this.#isInterrupted && this.#mayStop(thread)) this.#stop(thread, 'interrupt');
    else if (this.#wanted(thread).breakpoints.has(address)) this.#stop(thread, 'breakpoint');
  }

  beforeResume(thread: Thread): void {
    if (thread === this.#current) this.#stepper.beforeResume(thread);
  }

  resume(thread: Thread, signal: number, mayEnd: boolean, onBusy: OnBusy): number {
    const status =
      thread === this.#current
        ? this.#stepper.resume(thread, signal, mayEnd, onBusy)
        : thread.resume(signal, mayEnd, onBusy);
    if (stopEvent(status) === EVENT.exec) this.#programs.afterExec(thread.process);
    return status;
  }

  onSignal(thread: Thread, signal: number): void {
    if (thread.isDriver || !CRASH_SIGNALS.includes(signal)) return;
    this.#trail.count(SIGNAL);
    this.#programs.note(thread, this.#trail.positionOf(SIGNAL));
    if (thread !== this.#current) return;
    const order = this.#order;
    this.#journey?.onEvent(thread, [SIGNAL], { address: undefined, isInstruction: false, watches: [] });
    const isWanted = order.kind === 'resume' && !order.passed.includes(signal) && this.#mayStop(thread);
    if (isWanted) this.#trail.endMove(SIGNAL);
    if (isWanted || this.#journey?.hasArrived === true) this.#stop(thread, 'signal', { signal });
  }

  onEnd(end: TracerEnd): void {
    this.#hasEnded = true;
    this.#current = undefined;
    if (this.#isClosed) return;
    const order = this.#order;
    if (order.kind === 'go to' && order.position.step !== END.step) return this.#miss();
    // After a deadlock, a timeout or a spin, the threads show the failure.
    if (end.kind !== 'exited' && end.kind !== 'killed' && order.kind !== 'finish') {
      this.#programs.choose();
      const { threads } = this.#programs;
      const thread = threads.find((each) => each === this.#lastDebugged) ?? threads[0];
      if (thread !== undefined) this.#stop(thread, 'end', { end });
    }
    this.#channel.send({ kind: 'ended', end, programs: this.#programs.seen } satisfies Report);
  }

  #hasReached({ moment }: Order & { readonly kind: 'seek' }): boolean {
    if ('step' in moment) return this.#trail.stretch.step >= moment.step;
    return this.#world.clock.now > moment.time * MILLISECOND + ROUNDING;
  }

  #wanted(thread: Thread): Wanted {
    const order = this.#order;
    if (order.kind !== 'resume') return this.#journey?.wanted ?? NOTHING;
    if (!this.#mayStop(thread)) return NOTHING;
    return order.stepped === thread.tid ? { ...this.#traps, isStepping: true } : this.#traps;
  }

  #mayStop({ tid }: Thread): boolean {
    const only = this.#order.kind === 'resume' ? this.#order.only : undefined;
    return only === undefined || only === tid || this.#world.threads.find(only) === undefined;
  }

  #onEvent(thread: Thread, event: ThreadEvent): void {
    const { address, isInstruction, watches } = event;
    const kinds: MoveKind[] = [
      ...(isInstruction ? [{ kind: 'instruction' } as const] : []),
      ...watches.map((watch) => ({ kind: 'watch', watch }) as const),
      ...(address === undefined ? [] : [{ kind: 'address', address } as const]),
    ];
    for (const kind of kinds) this.#trail.count(kind);
    if (this.#journey !== undefined) {
      this.#journey.onEvent(thread, kinds, event);
      if (this.#journey.hasArrived) this.#stop(thread, 'arrived');
      else this.#poll();
      return;
    }
    const isHit = this.#wanted(thread).breakpoints.has(address ?? -1);
    if (!isInstruction && !isHit && watches.length === 0) return;
    this.#trail.endMove(kinds[0]!);
    this.#stop(thread, watches.length > 0 ? 'watch' : isInstruction ? 'instruction' : 'breakpoint', {
      watch: watches[0],
    });
  }

  #previousOf(thread: Thread): Stretch | undefined {
    const { last, previous } = this.#stretches.get(thread) ?? {};
    return thread === this.#current ? previous : last;
  }

  #stop(thread: Thread, reason: Stop['reason'], details: Details = {}): void {
    const { clock, log } = this.#world;
    this.#channel.send({
      kind: 'stop',
      reason,
      ...details,
      position: reason === 'end' ? END : this.#trail.position,
      pid: thread.process.pid,
      tid: thread.tid,
      executable: this.#programs.executable!,
      time: clock.now / MILLISECOND,
      steps: log.steps,
      hash: this.#hash,
      hits: this.#journey?.hits ?? [],
      instructions: this.#journey?.instructions ?? 0,
    } satisfies Report);
    if (reason === 'signal') this.#stepper.standStill(thread);
    this.#serve();
    this.#endIfClosed();
  }

  #miss(): void {
    const previous = this.#lastDebugged && this.#stretches.get(this.#lastDebugged)?.previous;
    this.#channel.send({
      kind: 'missed',
      instructions: this.#journey?.instructions ?? 0,
      previous,
    } satisfies Report);
    while (!this.#isClosed) this.#serve();
    this.#endIfClosed();
  }

  /** Answers queries until an order arrives. */
  #serve(): void {
    this.#isInterrupted = false;
    for (let request; (request = this.#channel.receive()) !== undefined;) {
      if ('query' in request)
        this.#channel.send(Reflect.apply(this.#queries[request.query], undefined, request.args));
      if (!('order' in request)) continue;
      const order = (this.#order = request.order);
      this.#journey = order.kind === 'go to' ? new Journey(order, this.#trail) : undefined;
      if (order.kind === 'resume')
        this.#traps = { ...NOTHING, ...order.traps, breakpoints: new Set(order.traps.breakpoints) };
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
    if (this.#isClosed && !this.#hasEnded) throw new Unsupported('was ended by the debugger');
  }
}
