/** Carries out `go to`: repeats the moves of a position, and lists the hits of a debugger's traps on the way. */
import {
  MAX_HITS,
  type TrapHit,
  type ThreadMove,
  type DebugCommand,
  type WatchedRange,
} from '../../client/debug-protocol.ts';
import type { Thread } from '../../world/thread.ts';
import type { ThreadEvent, WantedEvents } from './stepper.ts';
import { compareStretches, moveKindKey, type MoveKind, type PositionTracker } from './trail.ts';

/** A thread that hits a breakpoint this often in a row with the same registers waits in a loop. */
const MAX_REPEATED_HITS = 200;

export class ReplayNavigator {
  readonly hits: TrapHit[] = [];
  /** The instructions of the last move, if they are counted. */
  instructions = 0;
  readonly #command: DebugCommand & { readonly kind: 'go to' };
  readonly #positionTracker: PositionTracker;
  #moves: readonly ThreadMove[];
  #breakpoints = new Set<number>();
  #wantedEvents: WantedEvents | undefined;
  #isLastStretch = false;
  readonly #repeatedHits = new Map<number, { readonly registers: string; readonly count: number }>();

  constructor(order: DebugCommand & { readonly kind: 'go to' }, trail: PositionTracker) {
    this.#command = order;
    this.#positionTracker = trail;
    this.#moves = order.position.moves;
  }

  get hasArrived(): boolean {
    return this.#isLastStretch && this.#moves.length === 0;
  }

  get hasMissed(): boolean {
    return compareStretches(this.#positionTracker.stretch, this.#command.position) > 0;
  }

  get wantedEvents(): WantedEvents {
    const [move] = this.#isLastStretch ? this.#moves : [];
    const { traps, counts = false } = this.#command;
    const watches = [...(move?.kind === 'watch' ? [move.watch] : []), ...(traps?.watches ?? [])];
    return (this.#wantedEvents ??= {
      breakpoints: new Set([...this.#breakpoints, ...(move?.kind === 'address' ? [move.address] : [])]),
      watches: [...new Map(watches.map((watch) => [moveKindKey({ kind: 'watch', watch }), watch])).values()],
      isStepping: move?.kind === 'instruction' || (move !== undefined && counts && this.#moves.length === 1),
    });
  }

  /** Call at the start of each stretch of a debugged thread. */
  beginStretch(address: number): void {
    this.#isLastStretch = compareStretches(this.#positionTracker.stretch, this.#command.position) === 0;
    this.#breakpoints = new Set(this.#command.traps?.breakpoints);
    this.#wantedEvents = undefined;
    this.#repeatedHits.clear();
    if (!this.hasArrived && this.#breakpoints.has(address))
      this.#recordHit({ position: this.#positionTracker.position });
  }

  /** `events` are the ways to name what has happened, best first. The trail has counted them. */
  onEvent(
    thread: Thread,
    events: readonly MoveKind[],
    { address, isInstruction, watches }: ThreadEvent,
  ): void {
    const trail = this.#positionTracker;
    const [move] = this.#isLastStretch ? this.#moves : [];
    const isMoveOver = move !== undefined && trail.countOf(move) === move.count;
    const isLast = isMoveOver && this.#moves.length === 1;
    if (isInstruction && this.#moves.length === 1) this.instructions++;
    const watch = watches.find((range) => this.#isWatchRequested(range));
    // A write at the destination itself lies before it.
    if (watch !== undefined || (!isLast && this.#breakpoints.has(address ?? -1)))
      this.#recordHit({ position: trail.positionOf(events[0]!), watch });
    if (this.#breakpoints.has(address ?? -1)) this.#leaveIfSpinning(thread, address!);
    if (!isMoveOver) return;
    trail.endMove(move);
    this.#moves = this.#moves.slice(1);
    this.#wantedEvents = undefined;
  }

  #isWatchRequested({ address, length }: WatchedRange): boolean {
    return (
      this.#command.traps?.watches.some((range) => range.address === address && range.length === length) ===
      true
    );
  }

  #recordHit(hit: TrapHit): void {
    if (this.hits.push(hit) === 2 * MAX_HITS) this.hits.splice(0, MAX_HITS);
  }

  /** The scheduler interrupts such a loop only if the thread runs without stops. */
  #leaveIfSpinning(thread: Thread, address: number): void {
    const registers = thread.snapshotRegisters();
    const last = this.#repeatedHits.get(address);
    const count = registers === last?.registers ? last.count + 1 : 1;
    this.#repeatedHits.set(address, { registers, count });
    if (count < MAX_REPEATED_HITS) return;
    this.#breakpoints.delete(address);
    this.#wantedEvents = undefined;
  }
}
