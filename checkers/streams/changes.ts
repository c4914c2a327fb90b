/**
 * The changes of a store that are known to have happened, indexed by their position in the store's change log. A change
 * is known if its write was acknowledged or a watcher received it. Only known changes can show a violation, so the check
 * tolerates gaps between positions and writes that timed out.
 */
import { isList } from '../../history/json.ts';
import { formatValue } from '../../history/notation.ts';
import type { Json, Op } from '../../history/op.ts';
import type { RuleViolation } from '../breaches.ts';
import { MalformedOpError } from '../objects/objects.ts';
import { parsePosition, type ChangeEvent } from './items.ts';

type Change = Omit<ChangeEvent, 'position'>;

interface WriteOperation {
  readonly op: number;
  readonly changes: readonly Change[];
  outcome: 'ok' | 'fail' | 'unknown';
  /** The write's position, and the op that showed it. */
  placed?: { readonly position: number; readonly op: number };
}

export interface KnownPosition {
  readonly position: number;
  readonly changes: readonly Change[];
  /** The acknowledged write, or else the first poll that returned the change. */
  readonly op: number;
  readonly write: WriteOperation;
}

const idOf = ({ key, value }: Change): string => JSON.stringify([key, value]);

export const changeText = ({ key, value }: Change): string =>
  value === null ? `the deletion of ${key}` : `${key}=${formatValue(value)}`;

export class Changes {
  readonly knownPositions = new Map<number, KnownPosition>();
  /** The acknowledged write with the highest position so far. */
  highestAcknowledged: KnownPosition | undefined;
  readonly #onBreach: (breach: RuleViolation) => void;
  readonly #putsById = new Map<string, WriteOperation>();
  /** The deletions of each key that are pending or have an unknown outcome, oldest first. */
  readonly #unsettledDeletes = new Map<string, Set<WriteOperation>>();
  readonly #pending = new Map<
    number,
    { readonly write: WriteOperation; readonly floor: KnownPosition | undefined }
  >();

  constructor(onBreach: (breach: RuleViolation) => void) {
    this.#onBreach = onBreach;
  }

  /** Records the invocation of a `put`, `delete` or `batch`. */
  invoked(invocation: Op): void {
    const write: WriteOperation = {
      op: invocation.index,
      changes: changesOf(invocation),
      outcome: 'unknown',
    };
    for (const change of write.changes) {
      if (change.value === null) {
        const deletes = this.#unsettledDeletes.get(change.key) ?? new Set();
        this.#unsettledDeletes.set(change.key, deletes.add(write));
      } else if (this.#putsById.has(idOf(change)))
        throw new MalformedOpError(invocation, 'expected a unique value');
      else this.#putsById.set(idOf(change), write);
    }
    this.#pending.set(write.op, { write, floor: this.highestAcknowledged });
  }

  completed(invocation: Op, completion: Op): void {
    const { write, floor } = this.#pending.get(invocation.index)!;
    this.#pending.delete(write.op);
    if (completion.type === 'info') return;
    write.outcome = completion.type === 'ok' ? 'ok' : 'fail';
    this.#unsettledDeletes.get(invocation.key ?? '')?.delete(write);
    // Deleting a missing key changes nothing.
    if (write.outcome === 'fail' || (invocation.f === 'delete' && completion.value == null)) return;
    const position = parsePosition(completion.value);
    if (position === undefined) throw new MalformedOpError(completion, 'expected a position, as an integer');
    const other = this.knownPositions.get(position);
    if (floor !== undefined && position <= floor.position) {
      const what = `op ${write.op} got position ${position}, although op ${floor.op} had already got ${floor.position}`;
      this.#onBreach({ kind: 'position went back', what, ops: [floor.op, write.op] });
    } else if (other !== undefined) {
      const what = `op ${other.op} and op ${write.op} both got position ${position}`;
      this.#onBreach({ kind: 'position reused', what, ops: [other.op, write.op] });
    }
    const known = this.#recordPosition(position, write.op, write);
    if (position > (this.highestAcknowledged?.position ?? -Infinity)) this.highestAcknowledged = known;
  }

  /**
   * Records a change event that a poll returned. `poll` and `end` are the op indices of the poll's invocation and
   * completion. Call only after all writes have been recorded, and in the order of `end`.
   */
  received(event: ChangeEvent, poll: number, end: number): void {
    const { position, key, value } = event;
    const got = `op ${poll} received ${changeText(event)} at position ${position}`;
    const breach = (kind: string, why: string, other?: number): void =>
      this.#onBreach({ kind, what: `${got}, ${why}`, ops: other === undefined ? [poll] : [other, poll] });
    const known = this.knownPositions.get(position);
    if (known !== undefined && !known.changes.some((change) => idOf(change) === idOf(event)))
      return breach(
        'conflicting event',
        `where op ${known.op} has ${changeText(known.changes[0]!)}`,
        known.op,
      );
    const write =
      value === null
        ? (known?.write ?? this.#unsettledDeletes.get(key)?.values().next().value)
        : this.#putsById.get(idOf(event));
    if (write === undefined) return breach('phantom event', 'which no operation can have written there');
    if (write.outcome === 'fail') return breach('phantom event', `although op ${write.op} failed`, write.op);
    if (write.op > end) return breach('phantom event', `before op ${write.op} was invoked`, write.op);
    if (known !== undefined) return;
    // A deletion takes effect at most once, so it cannot account for another position.
    if (value === null) this.#unsettledDeletes.get(key)!.delete(write);
    if (write.placed === undefined) return void this.#recordPosition(position, poll, write);
    const { op } = write.placed;
    breach('conflicting event', `which op ${op} has at position ${write.placed.position}`, op);
  }

  /**
   * Returns the known changes that nothing can have overwritten, in ascending order of position. Call only after all
   * events have been recorded.
   */
  latest(): readonly KnownPosition[] {
    const deletes = [...this.#unsettledDeletes.values()].flatMap((writes) => [...writes]);
    // A write that has neither failed nor been seen may have any position.
    const unplaced = [...this.#putsById.values(), ...deletes].filter(
      ({ outcome, placed }) => outcome === 'unknown' && placed === undefined,
    );
    const overwritten = new Set(unplaced.flatMap(({ changes }) => changes.map(({ key }) => key)));
    return [...this.knownPositions.values()]
      .sort((a, b) => b.position - a.position)
      .flatMap((known) => {
        const changes = known.changes.filter(({ key }) => !overwritten.has(key));
        for (const { key } of changes) overwritten.add(key);
        return changes.length > 0 ? [{ ...known, changes }] : [];
      })
      .reverse();
  }

  #recordPosition(position: number, op: number, write: WriteOperation): KnownPosition {
    write.placed = { position, op };
    const known = { position, changes: write.changes, op, write };
    if (!this.knownPositions.has(position)) this.knownPositions.set(position, known);
    return known;
  }
}

function changesOf(invocation: Op): readonly Change[] {
  const { f, key, value = null } = invocation;
  const isPair = (pair: Json): boolean => isList(pair) && typeof pair[0] === 'string' && pair[1] != null;
  if (f === 'batch') {
    if (!isList(value) || value.length === 0 || !value.every(isPair))
      throw new MalformedOpError(invocation, 'expected a list of [key, value] pairs');
    return (value as readonly (readonly [string, Json])[]).map(([key, value]) => ({ key, value }));
  }
  if (key === undefined || (f === 'put' && value === null))
    throw new MalformedOpError(invocation, f === 'put' ? 'expected a key and a value' : 'expected a key');
  return [{ key, value: f === 'put' ? value : null }];
}
