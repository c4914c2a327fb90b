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
  knownPosition?: { readonly position: number; readonly op: number };
}

export interface KnownPosition {
  readonly position: number;
  readonly changes: readonly Change[];
  /** The acknowledged write, or else the first poll that returned the change. */
  readonly op: number;
  readonly write: WriteOperation;
}

const getChangeId = ({ key, value }: Change): string => JSON.stringify([key, value]);

export const describeChange = ({ key, value }: Change): string =>
  value === null ? `the deletion of ${key}` : `${key}=${formatValue(value)}`;

export class ChangeTracker {
  readonly knownPositions = new Map<number, KnownPosition>();
  /** The acknowledged write with the highest position so far. */
  highestAcknowledged: KnownPosition | undefined;
  readonly #onBreach: (breach: RuleViolation) => void;
  readonly #putsById = new Map<string, WriteOperation>();
  /** The deletions of each key that are pending or have an unknown outcome, oldest first. */
  readonly #unsettledDeletes = new Map<string, Set<WriteOperation>>();
  readonly #pendingWrites = new Map<
    number,
    { readonly write: WriteOperation; readonly floor: KnownPosition | undefined }
  >();

  constructor(onBreach: (breach: RuleViolation) => void) {
    this.#onBreach = onBreach;
  }

  /** Records the invocation of a `put`, `delete` or `batch`. */
  onInvocation(invocation: Op): void {
    const write: WriteOperation = {
      op: invocation.index,
      changes: parseRequestedChanges(invocation),
      outcome: 'unknown',
    };
    for (const change of write.changes) {
      if (change.value === null) {
        const deletes = this.#unsettledDeletes.get(change.key) ?? new Set();
        this.#unsettledDeletes.set(change.key, deletes.add(write));
      } else if (this.#putsById.has(getChangeId(change)))
        throw new MalformedOpError(invocation, 'expected a unique value');
      else this.#putsById.set(getChangeId(change), write);
    }
    this.#pendingWrites.set(write.op, { write, floor: this.highestAcknowledged });
  }

  onCompletion(invocation: Op, completion: Op): void {
    const { write, floor } = this.#pendingWrites.get(invocation.index)!;
    this.#pendingWrites.delete(write.op);
    if (completion.type === 'info') return;
    write.outcome = completion.type === 'ok' ? 'ok' : 'fail';
    this.#unsettledDeletes.get(invocation.key ?? '')?.delete(write);
    // Deleting a missing key changes nothing.
    if (write.outcome === 'fail' || (invocation.f === 'delete' && completion.value == null)) return;
    const position = parsePosition(completion.value);
    if (position === undefined) throw new MalformedOpError(completion, 'expected a position, as an integer');
    const other = this.knownPositions.get(position);
    if (floor !== undefined && position <= floor.position) {
      const description = `op ${write.op} got position ${position}, although op ${floor.op} had already got ${floor.position}`;
      this.#onBreach({ kind: 'position went back', what: description, ops: [floor.op, write.op] });
    } else if (other !== undefined) {
      const description = `op ${other.op} and op ${write.op} both got position ${position}`;
      this.#onBreach({ kind: 'position reused', what: description, ops: [other.op, write.op] });
    }
    const knownPosition = this.#recordPosition(position, write.op, write);
    if (position > (this.highestAcknowledged?.position ?? -Infinity))
      this.highestAcknowledged = knownPosition;
  }

  /**
   * Records a change event that a poll returned. `poll` and `end` are the op indices of the poll's invocation and
   * completion. Call only after all writes have been recorded, and in the order of `end`.
   */
  recordEvent(event: ChangeEvent, poll: number, end: number): void {
    const { position, key, value } = event;
    const receivedText = `op ${poll} received ${describeChange(event)} at position ${position}`;
    const breach = (kind: string, reason: string, other?: number): void =>
      this.#onBreach({
        kind,
        what: `${receivedText}, ${reason}`,
        ops: other === undefined ? [poll] : [other, poll],
      });
    const knownPosition = this.knownPositions.get(position);
    if (
      knownPosition !== undefined &&
      !knownPosition.changes.some((change) => getChangeId(change) === getChangeId(event))
    )
      return breach(
        'conflicting event',
        `where op ${knownPosition.op} has ${describeChange(knownPosition.changes[0]!)}`,
        knownPosition.op,
      );
    const write =
      value === null
        ? (knownPosition?.write ?? this.#unsettledDeletes.get(key)?.values().next().value)
        : this.#putsById.get(getChangeId(event));
    if (write === undefined) return breach('phantom event', 'which no operation can have written there');
    if (write.outcome === 'fail') return breach('phantom event', `although op ${write.op} failed`, write.op);
    if (write.op > end) return breach('phantom event', `before op ${write.op} was invoked`, write.op);
    if (knownPosition !== undefined) return;
    // A deletion takes effect at most once, so it cannot account for another position.
    if (value === null) this.#unsettledDeletes.get(key)!.delete(write);
    if (write.knownPosition === undefined) return void this.#recordPosition(position, poll, write);
    const { op } = write.knownPosition;
    breach('conflicting event', `which op ${op} has at position ${write.knownPosition.position}`, op);
  }

  /**
   * Returns the known changes that nothing can have overwritten, in ascending order of position. Call only after all
   * events have been recorded.
   */
  latestChanges(): readonly KnownPosition[] {
    const deletes = [...this.#unsettledDeletes.values()].flatMap((writes) => [...writes]);
    // A write that has neither failed nor been seen may have any position.
    const unplaced = [...this.#putsById.values(), ...deletes].filter(
      ({ outcome, knownPosition }) => outcome === 'unknown' && knownPosition === undefined,
    );
    const overwritten = new Set(unplaced.flatMap(({ changes }) => changes.map(({ key }) => key)));
    return [...this.knownPositions.values()]
      .sort((a, b) => b.position - a.position)
      .flatMap((knownPosition) => {
        const changes = knownPosition.changes.filter(({ key }) => !overwritten.has(key));
        for (const { key } of changes) overwritten.add(key);
        return changes.length > 0 ? [{ ...knownPosition, changes }] : [];
      })
      .reverse();
  }

  #recordPosition(position: number, op: number, write: WriteOperation): KnownPosition {
    write.knownPosition = { position, op };
    const knownPosition = { position, changes: write.changes, op, write };
    if (!this.knownPositions.has(position)) this.knownPositions.set(position, knownPosition);
    return knownPosition;
  }
}

function parseRequestedChanges(invocation: Op): readonly Change[] {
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
