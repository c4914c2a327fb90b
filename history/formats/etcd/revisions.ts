/**
 * Works out which revisions each write can have created. Under faults most writes of a report may time out, and a search
 * that tried each of them at each revision would not end. But responses and watches show what changed at a revision, so
 * a write can be ruled out wherever it would contradict them. etcd's own checker relies on the same evidence.
 */
import type { EtcdStep, EtcdTransaction } from '../../etcd.ts';
import type { KeyChange, RequestWithResponse } from './records.ts';

/** A longer list of possible revisions costs more than it saves. */
const MAX_REVISIONS = 1000;

/** Identifies a put of a value, or a deletion. */
const keyChangeId = (key: string, value: string | undefined): string => JSON.stringify([key, value]);

/** Returns the exchanges with `revisions` on their transactions. They must be in the order of their calls. */
export function inferRevisions(
  exchanges: readonly RequestWithResponse[],
  watchedChanges: readonly KeyChange[],
): readonly RequestWithResponse[] {
  const { changesAt, acknowledged, last } = collectRevisionEvidence(exchanges, watchedChanges);
  const revisionsOf = new Map<string, number[]>();
  for (const [revision, ids] of changesAt) for (const id of ids) addToList(revisionsOf, id, revision);
  const writers = new Map<string, RequestWithResponse[]>();
  for (const exchange of exchanges) for (const id of keyChangeIds(exchange)) addToList(writers, id, exchange);
  const unseen: number[] = [];
  for (let revision = 2; revision <= last && unseen.length <= MAX_REVISIONS; revision++)
    if (!changesAt.has(revision) && !acknowledged.has(revision)) unseen.push(revision);

  const possible = (exchange: RequestWithResponse): readonly number[] | undefined => {
    const ownChanges = keyChangeIds(exchange);
    if (exchange.response !== undefined) return isWrite(exchange) ? [exchange.response.revision] : [];
    const seen = [...new Set([...ownChanges].flatMap((id) => revisionsOf.get(id) ?? []))].filter(
      (revision) =>
        !acknowledged.has(revision) && [...changesAt.get(revision)!].every((id) => ownChanges.has(id)),
    );
    // If only this request writes a value that was seen, it took effect exactly there.
    const isSeen = [...ownChanges].some(
      (id) => !id.endsWith(',null]') && writers.get(id)!.length === 1 && revisionsOf.has(id),
    );
    if (isSeen || ownChanges.size === 0) return seen;
    return unseen.length > MAX_REVISIONS ? undefined : [...seen, ...unseen].sort((a, b) => a - b);
  };

  // A revision is created once, so of equal requests only as many as there are revisions are needed: the earliest.
  const repetitions = new Map<string, number>();
  return exchanges.map((exchange) => {
    const { request } = exchange;
    if (request.f !== 'etcd.txn') return exchange;
    let revisions = possible(exchange);
    if (revisions === undefined) return exchange;
    if (exchange.response === undefined) {
      const text = JSON.stringify(request.value);
      repetitions.set(text, (repetitions.get(text) ?? 0) + 1);
      if (repetitions.get(text)! > revisions.length) revisions = [];
    }
    return { ...exchange, request: { f: request.f, value: { ...request.value, revisions } } };
  });
}

/** `acknowledged` holds the revisions that answered writes created, and `last` is the highest one that matters. */
function collectRevisionEvidence(
  exchanges: readonly RequestWithResponse[],
  watchedChanges: readonly KeyChange[],
) {
  const changesAt = new Map<number, Set<string>>();
  const acknowledged = new Set<number>();
  const note = ({ key, value, revision }: KeyChange): void => {
    changesAt.getOrInsertComputed(revision, () => new Set<string>()).add(keyChangeId(key, value));
  };
  watchedChanges.forEach(note);
  let last = 1;
  for (const exchange of exchanges) {
    const { request, response } = exchange;
    if (response === undefined) continue;
    last = Math.max(
      last,
      request.f === 'etcd.compact' && !response.refused ? request.value.revision : response.revision,
    );
    if (isWrite(exchange)) acknowledged.add(response.revision);
    const steps = request.f === 'etcd.range' ? [{ get: request.value }] : possiblyExecutedSteps(exchange);
    for (const [at, step] of steps.entries())
      if ('get' in step && !step.get.keysOnly) response.results[at]?.entries.forEach(note);
  }
  return { changesAt, acknowledged, last };
}

/** Returns the steps that ran, or those of both branches if the outcome is unknown. */
function possiblyExecutedSteps({ request, response }: RequestWithResponse): readonly EtcdStep[] {
  if (request.f !== 'etcd.txn') return [];
  const { then, else: otherwise }: EtcdTransaction = request.value;
  return response === undefined ? [...then, ...otherwise] : response.failed ? otherwise : then;
}

function keyChangeIds(exchange: RequestWithResponse): ReadonlySet<string> {
  return new Set(
    possiblyExecutedSteps(exchange).flatMap((step) =>
      'put' in step
        ? keyChangeId(step.put, step.value)
        : 'delete' in step
          ? keyChangeId(step.delete, undefined)
          : [],
    ),
  );
}

/** Whether the response shows that the request changed a key. */
function isWrite(exchange: RequestWithResponse): boolean {
  const results = exchange.response?.results;
  return possiblyExecutedSteps(exchange).some(
    (step, at) => 'put' in step || ('delete' in step && (results?.[at]?.count ?? 0) > 0),
  );
}

function addToList<T>(lists: Map<string, T[]>, key: string, item: T): void {
  if (lists.has(key)) lists.get(key)!.push(item);
  else lists.set(key, [item]);
}
