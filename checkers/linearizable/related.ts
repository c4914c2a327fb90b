/**
 * Completes a proof with the operations that a minimal counterexample omits, but that tell what went wrong with the blocked
 * operation: the latest updates of each kind, those that had its value but failed or came too late, the latest append that it
 * lacks, and appends that it saw in the wrong order.
 */
import type { Model, Operation, Operations } from 'porcupine-ts';
import { ETCD_MODEL, type EtcdRequest } from '../../history/etcd.ts';
import { isList } from '../../history/json.ts';
import type { Json, Op } from '../../history/op.ts';
import { identityKey } from '../identity.ts';
import { findRevisionConflict } from './etcd/conflicts.ts';
import type { Input, Output } from './recorded-operations.ts';

type KeyOperation = Operation<Input, Output>;

/** The invocation of an update that was reported to have had no effect. */
type FailedUpdate = Pick<Op, 'index' | 'f' | 'value'>;

interface Update extends FailedUpdate {
  readonly hasFailed: boolean;
}

/** A result with many impossible values needs only a few examples. */
const MAX_EXAMPLES = 16;
/** How far back the linearization is searched for its last update. */
const LAST_LINEARIZED = 4096;

/** Returns invocation indices. `longest` is the linearization of the key up to the violation. */
export function relatedOperations(
  model: Model,
  operations: Operations<Input, Output>,
  failed: readonly FailedUpdate[],
  observer: KeyOperation,
  longest: readonly number[] = [],
): readonly number[] {
  if (model.name === ETCD_MODEL) return conflictingExchange(operations, observer.id);

  const mayBeSeen = sightOf(observer);
  const isSet = model.collection?.kind === 'set';
  const lastLinearized = new Map(longest.slice(-LAST_LINEARIZED).map((id, at) => [id, at]));
  let lastUpdate: number | undefined;
  let lastMissedAppend: number | undefined;
  const lastAcknowledged = new Map<string, KeyOperation>();
  const acknowledgedOfSet: KeyOperation[] = [];
  const appends: KeyOperation[] = [];
  const attempts = failed
    .filter(mayBeSeen)
    .map(({ index, f, value }): Update => ({ index, f, value, hasFailed: true }));
  for (let at = 0; at < operations.length; at++) {
    const operation = operations.at(at)!;
    const { id, input, output } = operation;
    if (id === observer.id) continue;
    const isUpdate = model.pure?.(input, output) !== true && model.effect?.(input, output)?.kind !== 'read';
    const hasFailed = output?.ok === false;
    const isSeen = (isUpdate || hasFailed) && mayBeSeen(input);
    if (isSeen) {
      attempts.push({ index: id, f: input.f, value: input.value, hasFailed });
      if (input.f === 'append') appends.push(operation);
    }
    if (!isUpdate) continue;

    if ((lastLinearized.get(id) ?? -1) > (lastLinearized.get(lastUpdate ?? -1) ?? -1)) lastUpdate = id;
    if (operation.return >= observer.call) continue;
    if (operation.return > (lastAcknowledged.get(input.f)?.return ?? -1))
      lastAcknowledged.set(input.f, operation);
    if (input.f === 'append' && !isSeen) lastMissedAppend = Math.max(id, lastMissedAppend ?? id);
    if (isSet) acknowledgedOfSet.push(operation);
  }

  const related = [
    lastUpdate ?? [],
    lastMissedAppend ?? [],
    Array.from(lastAcknowledged.values(), ({ id }) => id),
    contradictedUpdates(observer, acknowledgedOfSet),
    missedUpdates(observer, attempts),
    invertedAppends(observer, appends),
  ];
  return [...new Set(related.flat())];
}

type Request = Pick<Update, 'f' | 'value'>;

const writtenBy = ({ f, value }: Request): Json | undefined =>
  f === 'cas' && isList(value) ? value[1] : value;

/** Returns whether the observer's result has a value of an update, whole or as a piece of a text. */
function sightOf({ input, output }: KeyOperation): (update: Request) => boolean {
  const argument = input.f === 'cas' && isList(input.value) ? input.value[0] : input.value;
  const seen = new Set(scalarsOf([argument ?? [], output?.value ?? []]));
  const text = output?.value;
  return (update) => {
    const written = writtenBy(update);
    if (written === undefined) return false;
    if (typeof written === 'object') return scalarsOf(written).some((scalar) => seen.has(scalar));
    return seen.has(written) || (typeof text === 'string' && placesIn(text, update).length > 0);
  };
}

/** Returns the ranges of `text` that an update may have written. Only an append can be anywhere but at the start. */
function placesIn(text: string, update: Request): readonly (readonly [from: number, until: number])[] {
  const piece = String(writtenBy(update));
  if (update.f !== 'append' || piece === '') return text.startsWith(piece) ? [[0, piece.length]] : [];
  const places: [number, number][] = [];
  for (let at = text.indexOf(piece); at >= 0; at = text.indexOf(piece, at + 1))
    places.push([at, at + piece.length]);
  return places;
}

function conflictingExchange(operations: Operations<Input, Output>, blocked: number): readonly number[] {
  const exchanges = Array.from({ length: operations.length }, (_, at) => operations.at(at)!).map(
    ({ call, return: end, input, output }) => ({
      call,
      return: end,
      request: input as EtcdRequest,
      result: output?.value,
    }),
  );
  const conflict = findRevisionConflict(exchanges, blocked);
  return conflict ? [conflict.other.call] : [];
}

/** Returns the last acknowledged update of each element that a read of a set has although it was removed, or the reverse. */
function contradictedUpdates(
  { output }: KeyOperation,
  acknowledged: readonly KeyOperation[],
): readonly number[] {
  if (!isList(output?.value)) return [];
  const seen = new Set(output.value.map(identityKey));
  const elementOf = ({ input }: KeyOperation): number | string => identityKey(input.value ?? null);
  const isContradicted = (update: KeyOperation): boolean =>
    seen.has(elementOf(update)) !== (update.input.f === 'add');
  const suspected = new Set(acknowledged.filter(isContradicted).map(elementOf));
  const lastByElement = new Map(
    acknowledged
      .filter((update) => suspected.has(elementOf(update)))
      .sort((a, b) => a.return - b.return)
      .map((update) => [elementOf(update), update]),
  );

  return [...lastByElement.values()]
    .filter(isContradicted)
    .map(({ id }) => id)
    .sort((a, b) => a - b)
    .slice(-MAX_EXAMPLES);
}

/** For each observed value that no update supplied in time, returns the first update that failed, and the first that was late. */
function missedUpdates(observer: KeyOperation, updates: readonly Update[]): readonly number[] {
  const text = observer.output?.value;
  const isInTime = ({ index, hasFailed }: Update): boolean => !hasFailed && index < observer.return;
  let suspected = updates;
  if (typeof text === 'string') {
    // A piece is suspected only if the updates that came in time leave some of its place unexplained.
    const isExplained = new Uint8Array(text.length);
    for (const update of updates.filter(isInTime))
      for (const [from, until] of placesIn(text, update)) isExplained.fill(1, from, until);
    const canBePieces = updates.some(({ f }) => f === 'append');
    suspected = updates.filter(
      (update) =>
        isInTime(update) ||
        writtenBy(update) === text ||
        (canBePieces && placesIn(text, update).some((place) => isExplained.subarray(...place).includes(0))),
    );
  }

  const groupOf = (update: Update): string => `${update.f === 'remove'} ${JSON.stringify(writtenBy(update))}`;
  const updatesByValue = Map.groupBy(
    suspected.filter((update) => !isInTime(update)),
    groupOf,
  );
  for (const update of suspected)
    if (updatesByValue.size > 0 && isInTime(update)) updatesByValue.delete(groupOf(update));

  const missed = [...updatesByValue.values()].flatMap((group) => {
    group.sort((a, b) => a.index - b.index);
    const effective = group.find(({ hasFailed }) => !hasFailed);
    const failed = group.find(({ hasFailed, index }) => hasFailed && index < observer.return);
    return [failed, effective].flatMap((update) => update?.index ?? []);
  });
  return missed.sort((a, b) => a - b).slice(0, MAX_EXAMPLES);
}

/** Returns the first two appends that a text or list has in an order which real time forbids. */
function invertedAppends({ output }: KeyOperation, appends: readonly KeyOperation[]): readonly number[] {
  const seen = output?.value;
  if (appends.length === 0 || (typeof seen !== 'string' && !isList(seen))) return [];

  const positions = new Map(isList(seen) ? seen.map((piece, at) => [JSON.stringify(piece), at]) : []);
  const positionOf = (piece: Json = null): number =>
    isList(seen) ? (positions.get(JSON.stringify(piece)) ?? -1) : seen.indexOf(String(piece));
  const inOrderSeen = appends
    .map((append) => ({ append, position: positionOf(append.input.value) }))
    .filter(({ position }) => position >= 0)
    .sort((a, b) => a.position - b.position);

  let newest: KeyOperation | undefined;
  for (const { append } of inOrderSeen) {
    if (newest && append.return < newest.call) return [append.id, newest.id];
    if (newest === undefined || append.call > newest.call) newest = append;
  }
  return [];
}

function scalarsOf(value: Json, found: Json[] = []): readonly Json[] {
  if (typeof value !== 'object' || value === null) found.push(value);
  else for (const part of isList(value) ? value : Object.values(value)) scalarsOf(part, found);
  return found;
}
