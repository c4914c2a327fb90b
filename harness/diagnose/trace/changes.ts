/** Turns the status that a simulated node has after each handler into events, with little work outside the spans of detail. */
import type { Json } from '../../../history/op.ts';
import type { NodeStatus } from '../../../systems/contract.ts';
import type { DetailSpans } from './detail-spans.ts';
import type { StateTracker, StatusEvent } from './states.ts';

export interface Change {
  readonly node: string;
  readonly state: string;
  readonly status: NodeStatus | undefined;
  /** In ns. */
  readonly time: number;
  readonly order: number;
}

export class ChangeFilter {
  readonly #states: StateTracker;
  readonly #spans: DetailSpans | undefined;
  readonly #onEvent: (event: StatusEvent) => void;
  readonly #latest = new Map<string, Change>();
  /** The nodes whose latest change has no event yet. */
  readonly #skipped = new Set<string>();
  #time = 0;

  constructor(states: StateTracker, spans: DetailSpans | undefined, onEvent: (event: StatusEvent) => void) {
    this.#states = states;
    this.#spans = spans;
    this.#onEvent = onEvent;
  }

  push(change: Change): void {
    const { node, time } = change;
    const before = this.#latest.get(node);
    const isTurn = before === undefined || !hasSameRole(before, change);
    if (isTurn) this.#spans?.addTurn(time);

    // The states must be exact from the start of a span, even if no node ran during it.
    if (this.#skipped.size > 0 && this.#spans!.overlaps(this.#time, time)) this.flush();
    this.#time = time;
    this.#latest.set(node, change);

    // A band shows its node's task.
    const isShown = isTurn || before.status?.details?.['task'] !== change.status?.details?.['task'];
    if (isShown || (this.#spans?.overlaps(time) ?? true)) this.#emit(change);
    else this.#skipped.add(node);
  }

  /** Lists the last skipped change of each node. */
  flush(): void {
    for (const node of this.#skipped) this.#emit(this.#latest.get(node)!);
  }

  #emit({ node, state, status, time, order }: Change): void {
    this.#skipped.delete(node);
    this.#onEvent(this.#states.next(time, node, { state, ...status } as Json, order));
  }
}

function hasSameRole({ state, status: one }: Change, { state: otherState, status: other }: Change): boolean {
  return (
    state === otherState &&
    one?.role === other?.role &&
    one?.term === other?.term &&
    one?.details?.['role'] === other?.details?.['role'] &&
    one?.details?.['epoch'] === other?.details?.['epoch']
  );
}
