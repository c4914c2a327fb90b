/** Keeps the `Position` of the running thread. */
import type { ThreadMove, Position, Stretch, WatchedRange } from '../../client/debug-protocol.ts';

/** A move without its count. */
export type MoveKind =
  | { readonly kind: 'instruction' | 'signal' }
  | { readonly kind: 'address'; readonly address: number }
  | { readonly kind: 'watch'; readonly watch: WatchedRange };

export function moveKindKey(move: MoveKind): string {
  if (move.kind === 'address') return String(move.address);
  return move.kind === 'watch' ? `watch ${Object.values(move.watch).join()}` : move.kind;
}

export const compareStretches = (one: Stretch, other: Stretch): number =>
  one.step - other.step || one.index - other.index;

export class PositionTracker {
  stretch: Stretch = { step: 0, index: 0 };
  #moves: readonly ThreadMove[] = [];
  /** The events since the last move. Only those that were wanted all that time have the right count. */
  readonly #counts = new Map<string, number>();

  /** The position at the end of the last move. */
  get position(): Position {
    return { ...this.stretch, moves: this.#moves };
  }

  beginStretch(step: number): void {
    this.stretch = { step, index: step === this.stretch.step ? this.stretch.index + 1 : 0 };
    this.#moves = [];
    this.#counts.clear();
  }

  count(event: MoveKind): void {
    this.#counts.set(moveKindKey(event), this.countOf(event) + 1);
  }

  countOf(event: MoveKind): number {
    return this.#counts.get(moveKindKey(event)) ?? 0;
  }

  /** Returns the position of an event that has just been counted. */
  positionOf(event: MoveKind): Position {
    const last = this.#moves.at(-1);
    const count = this.countOf(event);
    const isRepeated = last !== undefined && moveKindKey(last) === moveKindKey(event);
    const moves = isRepeated ? this.#moves.slice(0, -1) : this.#moves;
    return { ...this.stretch, moves: [...moves, { ...event, count: count + (isRepeated ? last.count : 0) }] };
  }

  /** Ends a move at an event that has just been counted. From then on, other events may be wanted. */
  endMove(event: MoveKind): void {
    this.#moves = this.positionOf(event).moves;
    this.#counts.clear();
  }
}
