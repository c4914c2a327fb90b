/** Explains violations of the model `etcd` that follow from the revisions in the responses. */
import type { EtcdEntry, EtcdRange, EtcdRequest, EtcdResponse } from '../../../../history/etcd.ts';
import { describeExchange } from '../../../../checkers/linearizable/etcd/describe.ts';
import type { ViolationInput } from '../object-context.ts';
import { isBefore, lastCompleted, type ObservedOperation } from '../operation.ts';
import { describeProcess, type ViolationText } from '../phrases.ts';

const requestOf = (operation: ObservedOperation): EtcdRequest => operation as unknown as EtcdRequest;
const responseOf = (operation: ObservedOperation): EtcdResponse | undefined =>
  operation.outcome === 'ok' && operation.f !== 'etcd.compact'
    ? (operation.result as EtcdResponse)
    : undefined;

export function etcdResult(operation: ObservedOperation, at: string): string {
  return `process ${operation.process} got ${describeExchange(requestOf(operation), operation.result as EtcdResponse)}${at}`;
}

export function explainEtcd({ failingOperation, operations }: ViolationInput): ViolationText | undefined {
  const revision = responseOf(failingOperation)?.revision;
  if (revision === undefined) return undefined;
  const ahead = lastCompleted(
    operations.filter(
      (operation) =>
        isBefore(operation, failingOperation) && (responseOf(operation)?.revision ?? 0) > revision,
    ),
  );
  if (ahead !== undefined) {
    const sentence = `Before this request began, ${describeProcess(ahead)} had already seen revision ${responseOf(ahead)!.revision}.`;
    return { pattern: 'revision decreased', sentences: [sentence] };
  }
  const twin =
    revisionCreatedBy(failingOperation) &&
    operations.find(
      (operation) => operation !== failingOperation && revisionCreatedBy(operation) === revision,
    );
  if (twin) {
    const sentence = `The write of ${describeProcess(twin)} also created revision ${revision}, but each write creates its own.`;
    return { pattern: 'duplicate revision', sentences: [sentence] };
  }
  return failingOperation.f === 'etcd.range'
    ? (outdatedEntry(failingOperation, operations) ?? missingEntry(failingOperation, operations))
    : undefined;
}

/** Finds a key in a range's result that an answered write had changed by the revision that was read. */
function outdatedEntry(
  read: ObservedOperation,
  operations: readonly ObservedOperation[],
): ViolationText | undefined {
  const response = responseOf(read)!;
  const revision = (read.value as { readonly revision?: number }).revision ?? response.revision;
  for (const entry of response.results[0]?.entries ?? []) {
    const write = operations.find((operation) => replacesEntry(operation, entry, revision));
    if (write === undefined) continue;
    const sentence = `The result has ${entry.key} as of revision ${entry.revision}, but ${describeProcess(write)} changed that key at revision ${revisionCreatedBy(write)}, and the read is of revision ${revision}.`;
    return { pattern: 'stale read', sentences: [sentence] };
  }
  return undefined;
}

/** Finds a key that the result of a range lacks, although an answered write created it and nothing can have deleted it. */
function missingEntry(
  read: ObservedOperation,
  operations: readonly ObservedOperation[],
): ViolationText | undefined {
  const response = responseOf(read)!;
  const {
    key: start,
    end,
    limit,
    revision = response.revision,
  } = read.value as EtcdRange & { revision?: number };
  const keys = response.results[0]?.entries.map(({ key }) => key) ?? [];
  const isCovered = (key: string): boolean =>
    (end === undefined ? key === start : key >= start && (end === '\0' || key < end)) &&
    (keys.length !== limit || key < keys.at(-1)!);
  for (const write of operations.toReversed()) {
    const created = revisionCreatedBy(write) ?? Infinity;
    const key = changedKeys(write).find((key) => isCovered(key) && !keys.includes(key));
    if (created > revision || key === undefined) continue;
    if (operations.some((operation) => mayDelete(operation, key, created, revision))) continue;
    const sentence = `The result lacks ${key}, which ${describeProcess(write)} wrote at revision ${created}. No request can have deleted it by revision ${revision}.`;
    return { pattern: 'lost write', sentences: [sentence] };
  }
  return undefined;
}

function mayDelete(operation: ObservedOperation, key: string, from: number, until: number): boolean {
  const request = requestOf(operation);
  if (request.f !== 'etcd.txn') return request.f === 'etcd.revoke';
  const revision = responseOf(operation)?.revision;
  const steps = [...request.value.then, ...request.value.else];
  return (
    steps.some((step) => 'delete' in step && step.delete === key) &&
    (revision === undefined || (revision >= from && revision <= until))
  );
}

function replacesEntry(operation: ObservedOperation, { key, revision }: EtcdEntry, until: number): boolean {
  const created = revisionCreatedBy(operation);
  return (
    created !== undefined && created > revision && created <= until && changedKeys(operation).includes(key)
  );
}

function revisionCreatedBy(operation: ObservedOperation): number | undefined {
  return changedKeys(operation).length > 0 ? responseOf(operation)!.revision : undefined;
}

function changedKeys(operation: ObservedOperation): readonly string[] {
  const request = requestOf(operation);
  const response = responseOf(operation);
  if (request.f !== 'etcd.txn' || response === undefined) return [];
  return request.value[response.failed ? 'else' : 'then'].flatMap((step, at) =>
    'put' in step ? step.put : 'delete' in step && response.results[at]?.count ? step.delete : [],
  );
}
