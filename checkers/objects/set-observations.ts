/** Records which node acknowledged, returned or lacked each element of a set, and when. Positions are op indices. */
import { isList } from '../../history/json.ts';
import { isClientOp, type Json, type Op, type ProcessId } from '../../history/op.ts';
import { identityKey } from '../identity.ts';
import type { ElementLoss } from './set.ts';

/** Undefined if the history does not name the node, which may then be any node. */
export type NodeName = string | undefined;

/** An add that is known to have taken effect, by its own success or by a read that returned the element. */
export interface Acknowledgement {
  readonly invocationIndex: number;
  /** When the add became known, in ns. */
  readonly time: number;
  /** Whether a read that completed before `index` shows that the acknowledging node had lost the element permanently. */
  wasMissingBefore(index: number): boolean;
  wasReturnedAfter(index: number, node: NodeName): boolean;
  isSetServedBy(node: NodeName): boolean;
}

/** A successful operation. */
interface SuccessfulOperation {
  readonly invocationIndex: number;
  readonly completionIndex: number;
  readonly time: number;
  readonly node: NodeName;
}

interface ObservedSet {
  readonly elements: Map<number | string, ObservedElement>;
  readonly reads: SuccessfulOperation[];
  readonly servers: Set<NodeName>;
}

interface ObservedElement {
  readonly set: ObservedSet;
  readonly adds: SuccessfulOperation[];
  /** By node: the invocation of the last read that returned the element. */
  readonly lastReturned: Map<NodeName, number>;
}

export class SetObservations {
  readonly #pendingInvocations = new Map<ProcessId, Op>();
  readonly #sets = new Map<string | undefined, ObservedSet>();
  /** By the index of the invocation and of the completion. */
  readonly #successes = new Map<number, SuccessfulOperation>();
  /** By the invocation of each add. */
  readonly #elements = new Map<number, ObservedElement>();

  push(op: Op): void {
    if (!isClientOp(op)) return;
    const invocation = this.#pendingInvocations.get(op.process);
    this.#pendingInvocations.delete(op.process);
    if (op.type === 'invoke') {
      this.#pendingInvocations.set(op.process, op);
      if (op.f === 'add')
        this.#elements.set(op.index, elementOf(this.#getOrCreateSet(op.key), op.value ?? null));
    }
    if (op.type !== 'ok' || invocation === undefined) return;
    const success = {
      invocationIndex: invocation.index,
      completionIndex: op.index,
      time: op.time,
      node: op.node,
    };
    this.#successes.set(invocation.index, success).set(op.index, success);
    this.#elements.get(invocation.index)?.adds.push(success);
    const set = this.#getOrCreateSet(invocation.key);
    set.servers.add(op.node);
    if (op.f !== 'read' || !isList(op.value)) return;
    set.reads.push(success);
    for (const value of op.value) {
      const { lastReturned } = elementOf(set, value);
      lastReturned.set(op.node, Math.max(invocation.index, lastReturned.get(op.node) ?? 0));
    }
  }

  /** `index` is the invocation or the completion of a successful operation. */
  completionOf(index: number): number {
    return this.#successes.get(index)!.completionIndex;
  }

  /** Returns the first acknowledgement of a lost element, and one for each later add that preceded the read. */
  acknowledgementsOf({ added, known, missed }: ElementLoss): readonly Acknowledgement[] {
    const { set, adds, lastReturned } = this.#elements.get(added)!;
    const read = this.#successes.get(missed)!;
    const later = adds.filter(
      ({ invocationIndex, completionIndex }) =>
        invocationIndex > known && completionIndex < read.invocationIndex,
    );
    const lastReturnedBy = (node: NodeName): number =>
      Math.max(
        -1,
        ...[...lastReturned].flatMap(([other, index]) => (mayBeSameNode(node, other) ? [index] : [])),
      );
    return [{ ...this.#successes.get(known)!, invocationIndex: added }, ...later].map(
      ({ invocationIndex, completionIndex, time, node }, at) => ({
        invocationIndex,
        time,
        wasMissingBefore(index) {
          const since = Math.max(completionIndex, lastReturnedBy(node));
          return set.reads.some(
            (one) =>
              one.invocationIndex > since && one.completionIndex < index && mayBeSameNode(node, one.node),
          );
        },
        // Once the element has been added again, a read no longer shows that this add survived.
        wasReturnedAfter: (index, other) => at === later.length && lastReturnedBy(other) > index,
        isSetServedBy: (other) => [...set.servers].some((server) => mayBeSameNode(other, server)),
      }),
    );
  }

  #getOrCreateSet(key: string | undefined): ObservedSet {
    return this.#sets.getOrInsertComputed(key, () => ({
      elements: new Map(),
      reads: [],
      servers: new Set(),
    }));
  }
}

function elementOf(set: ObservedSet, value: Json): ObservedElement {
  const id = identityKey(value);
  return set.elements.getOrInsertComputed(id, () => ({ set, adds: [], lastReturned: new Map() }));
}

function mayBeSameNode(a: NodeName, b: NodeName): boolean {
  return a === undefined || b === undefined || a === b;
}
