/**
 * Runs a session backwards. One replay finds the point to return to, on its way to where the session stands, and
 * another stops there.
 */
import {
  END_POSITION,
  MAX_HITS,
  type DebugReport,
  type Position,
  type StopReport,
  type Stretch,
  type ThreadMove,
  type TrapHit,
  type Traps,
  type WatchedRange,
} from '../../../tracer/index.ts';
import { ReplayClosed } from './replay.ts';
import { START_MOMENT, type Session } from './session.ts';

/** A reverse step single-steps a replay to count the instructions before it. More than these take too long. */
const MAX_INSTRUCTIONS = 500_000;

export interface ReverseStop {
  /** `start`: nothing lies further back. `too far`: the previous instruction is out of reach. */
  readonly reason: 'breakpoint' | 'watch' | 'instruction' | 'start' | 'too far' | 'interrupt';
  readonly watch?: WatchedRange | undefined;
}

/** The hits before a stop, which save the first replay of the next `rewindToPreviousHit`. */
interface KnownHits {
  readonly stop: StopReport;
  readonly traps: string;
  readonly hits: readonly TrapHit[];
  readonly isComplete: boolean;
}

export class ReverseExecutor {
  readonly #session: Session;
  #knownHits: KnownHits | undefined;
  #state: 'idle' | 'searching' | 'interrupted' = 'idle';

  constructor(session: Session) {
    this.#session = session;
  }

  /** Returns whether a search is under way. The session then returns to where it stood. */
  interrupt(): boolean {
    if (this.#state !== 'searching') return this.#state === 'interrupted';
    this.#state = 'interrupted';
    void this.#session.replay.close();
    return true;
  }

  rewindToPreviousHit(traps: Traps): Promise<ReverseStop> {
    return this.#interruptibly(async () => {
      const { hits, ...knownHits } = await this.#hitsBefore(traps);
      const hit = hits.at(-1);
      if (hit === undefined) return this.#goToStart();
      // A debugger that runs backwards expects to stop before the access, where the memory has its old value.
      if (hit.watch !== undefined)
        return { ...(await this.#goToInstructionBefore(hit.position)), reason: 'watch', watch: hit.watch };
      this.#knownHits = { ...knownHits, stop: await this.#goTo(hit.position), hits: hits.slice(0, -1) };
      return { reason: 'breakpoint' };
    });
  }

  rewindToPreviousInstruction(tid: number): Promise<ReverseStop> {
    return this.#interruptibly(async () => {
      const { stop } = this.#session;
      const isCurrent = tid === stop.tid && stop.position.step !== END_POSITION.step;
      const position = isCurrent ? stop.position : { ...stop.position, moves: [] };
      const result = await this.#goToInstructionBefore(position, await this.#previousTimeSliceOf(tid));
      if (result.reason === 'too far' || this.#session.stop === stop) await this.#goTo(stop.position);
      return result;
    });
  }

  async #hitsBefore(traps: Traps): Promise<KnownHits> {
    const { stop } = this.#session;
    const knownHits = this.#knownHits;
    const key = JSON.stringify(traps);
    if (
      knownHits?.stop === stop &&
      knownHits.traps === key &&
      (knownHits.isComplete || knownHits.hits.length > 0)
    )
      return knownHits;
    const isEmpty = traps.breakpoints.length + traps.watches.length === 0;
    const { hits } = isEmpty
      ? { hits: [] }
      : this.#session.applyReport(await this.#search(stop.position, { traps }));
    return { stop, traps: key, hits, isComplete: hits.length < MAX_HITS };
  }

  /** Goes to the instruction before `position`. `previous` is the thread's stretch before that of the position. */
  async #goToInstructionBefore(position: Position, previous?: Stretch): Promise<ReverseStop> {
    const last = position.moves.at(-1);
    const base = last === undefined ? previous && { ...previous, moves: [] } : oneEventEarlier(position);
    if (base === undefined) return { reason: 'start' };
    if (last?.kind === 'instruction') return this.#goTo(base).then(() => ({ reason: 'instruction' }));
    const move: ThreadMove =
      last === undefined ? { kind: 'instruction', count: MAX_INSTRUCTIONS } : { ...last, count: 1 };
    const report = await this.#search({ ...base, moves: [...base.moves, move] }, { counts: true });
    if (report.kind === 'ended' || (report.kind === 'stop' && last === undefined))
      return { reason: 'too far' };
    if (report.instructions > 0)
      return this.#goToInstructionBefore({
        ...base,
        moves: [...base.moves, { kind: 'instruction', count: report.instructions }],
      });
    return this.#goToInstructionBefore(
      base,
      report.kind === 'missed' ? report.previous : await this.#previousTimeSliceOf(report.tid),
    );
  }

  async #previousTimeSliceOf(tid: number): Promise<Stretch | undefined> {
    return (await this.#session.replay.query('threads')).find((thread) => thread.tid === tid)?.previous;
  }

  async #goToStart(): Promise<ReverseStop> {
    this.#session.applyReport(await this.#session.restart({ kind: 'seek', moment: START_MOMENT }));
    return { reason: 'start' };
  }

  async #goTo(position: Position): Promise<StopReport> {
    return this.#session.applyReport(await this.#session.restart({ kind: 'go to', position }));
  }

  #search(
    position: Position,
    searchOptions: { readonly traps: Traps } | { readonly counts: true },
  ): Promise<DebugReport> {
    if (this.#state === 'interrupted') throw new ReplayClosed('the search was interrupted');
    return this.#session.restart({ kind: 'go to', position, ...searchOptions });
  }

  async #interruptibly(search: () => Promise<ReverseStop>): Promise<ReverseStop> {
    const { position } = this.#session.stop;
    this.#state = 'searching';
    try {
      return await search();
    } catch (error) {
      if (!(error instanceof ReplayClosed)) throw error;
      this.#state = 'interrupted';
      await this.#goTo(position);
      return { reason: 'interrupt' };
    } finally {
      this.#state = 'idle';
    }
  }
}

/** Returns the position at which the last move's event has occurred once less. */
function oneEventEarlier({ moves, ...stretch }: Position): Position {
  const last = moves.at(-1)!;
  return {
    ...stretch,
    moves: [...moves.slice(0, -1), ...(last.count > 1 ? [{ ...last, count: last.count - 1 }] : [])],
  };
}
