/** Carries out the pauses of an order experiment. Times are in ns. */
import type { Pause, PauseRecord } from '../../client/order/protocol.ts';
import { MILLISECOND } from '../../world/clock.ts';
import type { Thread, Wait } from '../../world/thread.ts';
import type { World } from '../../world/world.ts';
import { actorOf } from './go-runtime.ts';

/** Other threads may never come to rest, so they extend a pause by at most this much. */
const MAX_EXTENSION = 10 * MILLISECOND;

interface StartedPause {
  readonly thread: Thread;
  readonly wait: Wait;
  readonly quiet: number;
  readonly latestEnd: number;
  /** The thread that runs first during the pause. */
  readonly preferred: Thread | undefined;
  record: PauseRecord;
}

export class Pauses {
  /** The time at which the last pause ends or has ended. */
  end = -Infinity;
  readonly #world: World;
  readonly #planned: readonly Pause[];
  readonly #started: StartedPause[] = [];

  constructor(world: World, planned: readonly Pause[]) {
    this.#world = world;
    this.#planned = planned;
  }

  get records(): PauseRecord[] {
    return this.#started.map(({ record }) => record);
  }

  /** Whether there were pauses, and all their threads have continued. */
  get areOver(): boolean {
    return (
      this.#started[this.#planned.length - 1] !== undefined &&
      this.#started.every(({ record }) => record.resumedAt !== undefined)
    );
  }

  /** Whether all planned pauses have begun, and nothing that other threads do can make one last longer. */
  get areFixed(): boolean {
    return this.#planned.length === 0 || this.#started[this.#planned.length - 1]?.quiet === 0;
  }

  /** Call when a thread has reached a point. Returns whether it was paused before it. */
  onPoint(thread: Thread, point: number): boolean {
    const { now } = this.#world.clock;
    for (const pause of this.#started)
      if (pause.thread === thread && pause.record.resumedAt === undefined)
        pause.record = { ...pause.record, resumedAt: point };
    const active = this.#active;
    const next = this.#planned[this.#started.length];
    if (next?.point === point) {
      this.#start(thread, next, active?.thread ?? this.#heldThread(next));
      return true;
    }
    const end = active === undefined ? 0 : Math.min(active.latestEnd, now + active.quiet);
    if (active !== undefined && end > this.end) active.thread.park(active.wait, (this.end = end));
    return false;
  }

  afterStep(): void {
    const preferred = this.#active?.preferred;
    if (preferred !== undefined && preferred.wait === undefined && !preferred.hasEnded)
      preferred.isUrgent = true;
  }

  get #active(): StartedPause | undefined {
    const last = this.#started.at(-1);
    return last !== undefined && last.thread.wait === last.wait && !last.thread.hasEnded ? last : undefined;
  }

  #start(thread: Thread, pause: Pause, preferred: Thread | undefined): void {
    const { clock, breakpoints } = this.#world;
    const quiet = Math.round(pause.quiet * MILLISECOND);
    this.end = Math.max(clock.now + quiet, Math.round((pause.until ?? 0) * MILLISECOND));
    const wait = { deadline: this.end, ignoresSignals: true, keepsWakeup: true };
    const record = {
      actor: actorOf(thread, breakpoints.getAddressSpace(thread.process)),
      time: clock.now / MILLISECOND,
    };
    this.#started.push({ thread, wait, quiet, latestEnd: this.end + MAX_EXTENSION, preferred, record });
    thread.park(wait, this.end);
    if (
      preferred?.wait?.ignoresSignals === true &&
      preferred.wait.deadline !== undefined &&
      preferred !== thread
    )
      preferred.wake('timeout');
  }

  #heldThread({ releases }: Pause): Thread | undefined {
    return this.#world.threads.allThreads.find(
      ({ process, number }) => process.id === releases?.pid && number === releases.thread,
    );
  }
}
