/**
 * Completes a proof with the operations that a minimal counterexample omits, but that tell what went wrong with the blocked
 * operation: the latest updates of each kind, those that had its value but failed or came too late, and appends that it saw in
 * the wrong order.
 */
import type { Model, Operation } from 'porcupine-ts';
import { ETCD_MODEL, type EtcdRequest } from '../../history/etcd.ts';
import { isList } from '../../history/json.ts';
import type { Json, Op } from '../../history/op.ts';
import { findRevisionConflict } from './etcd/conflicts.ts';
import type { Input, Output } from './recorded-operations.ts';

type KeyOperation = Operation<Input, Output>;

/** The invocation of an update that was reported to have had no effect. */
export type FailedUpdate = Pick<Op, 'index' | 'f' | 'value'>;

interface Update extends FailedUpdate {
  readonly hasFailed: boolean;
}

/** A result with many impossible values needs only a few examples. */
const MAX_EXAMPLES = 16;

/** Returns invocation indices. `longest` is the linearization of the key up to the violation. */
export function relatedOperations(
  model: Model,
  operations: readonly KeyOperation[],
  failed: readonly FailedUpdate[],
  { blocked, longest = [] }: { readonly blocked: number; readonly longest: readonly number[] | undefined },
): readonly number[] {
  if (model.name === ETCD_MODEL) return conflictingExchange(operations, blocked);

  const observer = operations.find(({ id }) => id === blocked)!;
  const updates = operations.filter(
    ({ id, input, output }) =>
      id !== blocked &&
      model.pure?.(input, output) !== true &&
      model.effect?.(input, output)?.kind !== 'read',
  );
  const updateIds = new Set(updates.map(({ id }) => id));
  const acknowledged = updates
    .filter((update) => update.return < observer.call)
    .sort((a, b) => a.return - b.return);

  const asUpdate = ({ id, input: { f, value }, output }: KeyOperation): Update => ({
    index: id,
    f,
    value,
    hasFailed: output?.ok === false,
  });
  const attempts = [
    ...failed.map((update) => ({ ...update, hasFailed: true })),
    ...operations
      .filter(({ id, output }) => updateIds.has(id) || (id !== blocked && output?.ok === false))
      .map(asUpdate),
  ];

  const related = [
    longest.findLast((id) => updateIds.has(id)) ?? [],
    [...new Map(acknowledged.map(({ id, input }) => [input.f, id])).values()],
    model.collection?.kind === 'set' ? contradictedUpdates(observer, acknowledged) : [],
    missedUpdates(observer, attempts),
    invertedAppends(observer, updates),
  ];
  return [...new Set(related.flat())];
}

function conflictingExchange(operations: readonly KeyOperation[], blocked: number): readonly number[] {
  const exchanges = operations.map(({ call, return: end, input, output }) => ({
    call,
    return: end,
    request: input as EtcdRequest,
    result: output?.value,
  }));
  const conflict = findRevisionConflict(exchanges, blocked);
  return conflict ? [conflict.other.call] : [];
}

/** Returns the last acknowledged update of each element that a read of a set has although it was removed, or the reverse. */
function contradictedUpdates(
  { output }: KeyOperation,
  acknowledged: readonly KeyOperation[],
): readonly number[] {
  if (!isList(output?.value)) return [];
  const seen = new Set(output.value.map((element) => JSON.stringify(element)));
  const lastByElement = new Map(acknowledged.map((update) => [JSON.stringify(update.input.value), update]));

  return [...lastByElement]
    .filter(([element, { input }]) => seen.has(element) !== (input.f === 'add'))
    .map(([, { id }]) => id)
    .sort((a, b) => a - b)
    .slice(-MAX_EXAMPLES);
}

/** For each observed value that no update supplied in time, returns the first update that failed, and the first that was late. */
function missedUpdates(observer: KeyOperation, updates: readonly Update[]): readonly number[] {
  const seen = new Set(scalarsOf([observer.input.value ?? [], observer.output?.value ?? []]));
  const text = observer.output?.value;
  const isSeen = (scalar: Json): boolean =>
    seen.has(scalar) || (typeof text === 'string' && text.includes(String(scalar)));

  const updatesByValue = new Map<string, Update[]>();
  for (const update of updates) {
    const written = update.f === 'cas' && isList(update.value) ? update.value[1] : update.value;
    if (written === undefined || !scalarsOf(written).some(isSeen)) continue;
    const group = `${update.f === 'remove'} ${JSON.stringify(written)}`;
    if (!updatesByValue.get(group)?.push(update)) updatesByValue.set(group, [update]);
  }

  const missed = [...updatesByValue.values()].flatMap((group) => {
    group.sort((a, b) => a.index - b.index);
    const effective = group.find(({ hasFailed }) => !hasFailed);
    if (effective && effective.index < observer.return) return [];

    const failed = group.find(({ hasFailed, index }) => hasFailed && index < observer.return);
    return [failed, effective].flatMap((update) => update?.index ?? []);
  });
  return missed.sort((a, b) => a - b).slice(0, MAX_EXAMPLES);
}

/** Returns the first two appends that a text or list has in an order which real time forbids. */
function invertedAppends({ output }: KeyOperation, operations: readonly KeyOperation[]): readonly number[] {
  const seen = output?.value;
  const appends = operations.filter(({ input }) => input.f === 'append');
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

function scalarsOf(value: Json): readonly Json[] {
  return typeof value === 'object' && value !== null ? Object.values(value).flatMap(scalarsOf) : [value];
}
