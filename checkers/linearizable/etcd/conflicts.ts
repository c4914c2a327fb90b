/** Finds the operation whose revision contradicts a response of etcd. A counterexample often has only that response. */
import type { EtcdEntry, EtcdRange, EtcdRequest, EtcdResponse } from '../../../history/etcd.ts';

interface Exchange {
  /** The indices of the invocation and the completion. */
  readonly call: number;
  readonly return: number;
  readonly request: EtcdRequest;
  /** Undefined if the outcome is unknown, and for a compaction. */
  readonly response: EtcdResponse | undefined;
}

/** `revision` is that of the wrong response, and `created` that of `other`. */
type RevisionConflict = { readonly other: Exchange; readonly revision: number; readonly created: number } & (
  | { readonly kind: 'decreased' | 'duplicate' }
  | { readonly kind: 'outdated'; readonly entry: EtcdEntry }
  | { readonly kind: 'missing'; readonly key: string }
);

/** `blocked` is the invocation index of the wrong response. */
export function findRevisionConflict(
  answered: readonly (Omit<Exchange, 'response'> & { readonly result: unknown })[],
  blocked: number,
): RevisionConflict | undefined {
  const operations = answered
    .map(({ result, ...exchange }): Exchange => ({
      ...exchange,
      response: exchange.request.f === 'etcd.compact' ? undefined : (result as EtcdResponse | undefined),
    }))
    .sort((a, b) => a.call - b.call);
  const wrong = operations.find(({ call }) => call === blocked)!;
  const revision = wrong.response?.revision;
  if (revision === undefined) return undefined;

  const ahead = operations
    .filter((operation) => operation.return < wrong.call && (operation.response?.revision ?? 0) > revision)
    .sort((a, b) => a.return - b.return)
    .at(-1);
  if (ahead) return { kind: 'decreased', other: ahead, revision, created: ahead.response!.revision };

  const twin =
    revisionCreatedBy(wrong) &&
    operations.find((operation) => operation !== wrong && revisionCreatedBy(operation) === revision);
  if (twin) return { kind: 'duplicate', other: twin, revision, created: revision };

  return wrong.request.f === 'etcd.range'
    ? (outdatedEntry(wrong, operations) ?? missingEntry(wrong, operations))
    : undefined;
}

/** Finds a key in a range's result that an answered write had changed by the revision that was read. */
function outdatedEntry(read: Exchange, operations: readonly Exchange[]): RevisionConflict | undefined {
  const response = read.response!;
  const revision = (read.request.value as { readonly revision?: number }).revision ?? response.revision;
  for (const entry of response.results[0]?.entries ?? []) {
    const write = operations.find((operation) => replacesEntry(operation, entry, revision));
    if (write === undefined) continue;
    return { kind: 'outdated', other: write, entry, created: revisionCreatedBy(write)!, revision };
  }
  return undefined;
}

/** Finds a key that the result of a range lacks, although an answered write created it and nothing can have deleted it. */
function missingEntry(read: Exchange, operations: readonly Exchange[]): RevisionConflict | undefined {
  const response = read.response!;
  const {
    key: start,
    end,
    limit,
    revision = response.revision,
  } = read.request.value as EtcdRange & { revision?: number };
  const keys = response.results[0]?.entries.map(({ key }) => key) ?? [];
  const isCovered = (key: string): boolean =>
    (end === undefined ? key === start : key >= start && (end === '\0' || key < end)) &&
    (keys.length !== limit || key < keys.at(-1)!);
  for (const write of operations.toReversed()) {
    const created = revisionCreatedBy(write) ?? Infinity;
    const key = changedKeys(write).find((key) => isCovered(key) && !keys.includes(key));
    if (created > revision || key === undefined) continue;
    if (operations.some((operation) => mayDelete(operation, key, created, revision))) continue;
    return { kind: 'missing', other: write, key, created, revision };
  }
  return undefined;
}

function mayDelete(operation: Exchange, key: string, from: number, until: number): boolean {
  const { request } = operation;
  if (request.f !== 'etcd.txn') return request.f === 'etcd.revoke';
  const revision = operation.response?.revision;
  const steps = [...request.value.then, ...request.value.else];
  return (
    steps.some((step) => 'delete' in step && step.delete === key) &&
    (revision === undefined || (revision >= from && revision <= until))
  );
}

function replacesEntry(operation: Exchange, { key, revision }: EtcdEntry, until: number): boolean {
  const created = revisionCreatedBy(operation);
  return (
    created !== undefined && created > revision && created <= until && changedKeys(operation).includes(key)
  );
}

function revisionCreatedBy(operation: Exchange): number | undefined {
  return changedKeys(operation).length > 0 ? operation.response!.revision : undefined;
}

function changedKeys(operation: Exchange): readonly string[] {
  const { request, response } = operation;
  if (request.f !== 'etcd.txn' || response === undefined) return [];
  return request.value[response.failed ? 'else' : 'then'].flatMap((step, at) =>
    'put' in step ? step.put : 'delete' in step && response.results[at]?.count ? step.delete : [],
  );
}
