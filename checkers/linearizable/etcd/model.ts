/**
 * The model `etcd`: one store whose revision counts its changes. It follows `tests/robustness/model/deterministic.go` in
 * etcd's source, and also checks the results of reads at older revisions. Leases do not expire.
 */
import { ILLEGAL, type Illegal, type Model } from 'porcupine-ts';
import {
  ETCD_MODEL,
  type EtcdRequest,
  type EtcdResponse,
  type EtcdResult,
  type EtcdTransaction,
} from '../../../history/etcd.ts';
import { describeExchange } from './describe.ts';
import {
  nextSnapshot,
  EMPTY_SNAPSHOT,
  readRange,
  sameSnapshots,
  snapshotAt,
  upsertEntry,
  type Snapshot,
} from './snapshot.ts';

interface State {
  readonly snapshot: Snapshot;
  /** Revisions below this one cannot be read. It starts at -1, because etcd accepts a compaction of revision 0. */
  readonly compacted: number;
  /** The IDs of the leases that exist, sorted. */
  readonly leases: readonly string[];
}

type EtcdOutput = { readonly value?: EtcdResponse };

const NO_RESULT: EtcdResult = { entries: [], count: 0 };

export function etcdModel(): Model<State, EtcdRequest, EtcdOutput> {
  return {
    name: ETCD_MODEL,
    init: () => ({ snapshot: EMPTY_SNAPSHOT, compacted: -1, leases: [] }),
    step: (state, request, output) => applyRequest(state, request, output?.value),
    equal: (a, b) =>
      a.compacted === b.compacted &&
      sameSnapshots(a.snapshot, b.snapshot) &&
      a.leases.join() === b.leases.join(),
    hash: ({ snapshot }) => snapshot.hash,
    pure: isReadOnly,
    describeOperation: (request, output) => describeExchange(request, output?.value),
    describeState: ({ snapshot: { revision, entries } }) =>
      `revision ${revision}: {${entries.map((entry) => `${entry.key}=${entry.value}@${entry.revision}`).join(', ')}}`,
  };
}

function isReadOnly(request: EtcdRequest, output: EtcdOutput | undefined): boolean {
  if (request.f !== 'etcd.txn') return request.f === 'etcd.range';
  const response = output?.value;
  if (response === undefined) return request.value.revisions?.length === 0;
  return request.value[response.failed ? 'else' : 'then'].every((one) => 'get' in one);
}

function applyRequest(
  state: State,
  request: EtcdRequest,
  response: EtcdResponse | undefined,
): State | Illegal {
  const { snapshot, compacted, leases } = state;
  const answering = (next: State, results: readonly EtcdResult[] = []): State | Illegal =>
    response === undefined ||
    (response.revision === next.snapshot.revision && sameResults(results, response.results))
      ? next
      : ILLEGAL;
  switch (request.f) {
    case 'etcd.range': {
      if (response === undefined) return state;
      const { revision = snapshot.revision } = request.value;
      if (response.revision !== snapshot.revision) return ILLEGAL;
      if (revision > snapshot.revision || revision < compacted)
        return response.refused === (revision < compacted ? 'compacted' : 'future') ? state : ILLEGAL;
      return answering(state, [readRange(snapshotAt(snapshot, revision).entries, request.value)]);
    }
    case 'etcd.txn': {
      const { revisions } = request.value;
      if (response === undefined && revisions?.includes(snapshot.revision + 1) === false) return state;
      const { next, failed, results } = applyTransaction(state, request.value);
      return response !== undefined && failed !== (response.failed === true)
        ? ILLEGAL
        : answering(next, results);
    }
    case 'etcd.grant':
      return answering({ ...state, leases: [...new Set([...leases, request.value.lease])].sort() });
    case 'etcd.revoke': {
      const { lease } = request.value;
      const remainingEntries = snapshot.entries.filter((entry) => entry.lease !== lease);
      return answering({
        snapshot:
          remainingEntries.length < snapshot.entries.length
            ? nextSnapshot(snapshot, remainingEntries)
            : snapshot,
        compacted,
        leases: leases.filter((other) => other !== lease),
      });
    }
    case 'etcd.compact': {
      const { revision } = request.value;
      const refused =
        revision <= compacted ? 'compacted' : revision > snapshot.revision ? 'future' : undefined;
      if (response !== undefined && response.refused !== refused) return ILLEGAL;
      return refused === undefined ? { ...state, compacted: revision } : state;
    }
  }
}

function applyTransaction(state: State, request: EtcdTransaction) {
  const { snapshot, leases } = state;
  let { entries } = snapshot;
  const entryOf = (key: string) => entries.find((entry) => entry.key === key);
  const failed = request.if.some((condition) =>
    'version' in condition
      ? condition.version !== entryOf(condition.key)?.version
      : condition.revision !== (entryOf(condition.key)?.revision ?? 0),
  );
  const results = request[failed ? 'else' : 'then'].map((one): EtcdResult => {
    if ('get' in one) return readRange(entries, one.get);
    if ('delete' in one) {
      if (entryOf(one.delete) === undefined) return NO_RESULT;
      entries = entries.filter(({ key }) => key !== one.delete);
      return { entries: [], count: 1 };
    }
    const { put: key, value, lease } = one;
    const version = (entryOf(key)?.version ?? 0) + 1;
    if (lease === undefined || leases.includes(lease))
      entries = upsertEntry(entries, { key, value, revision: snapshot.revision + 1, version, lease });
    return NO_RESULT;
  });
  const next = entries === snapshot.entries ? state : { ...state, snapshot: nextSnapshot(snapshot, entries) };
  return { next, failed, results };
}

function sameResults(expected: readonly EtcdResult[], actual: readonly EtcdResult[]): boolean {
  return sameLists(
    expected,
    actual,
    (a, b) =>
      a.count === b.count &&
      sameLists(
        a.entries,
        b.entries,
        (stored, read) =>
          stored.key === read.key &&
          stored.value === read.value &&
          stored.revision === read.revision &&
          stored.version === (read.version ?? stored.version),
      ),
  );
}

function sameLists<T>(a: readonly T[], b: readonly T[], areEqual: (a: T, b: T) => boolean): boolean {
  return a.length === b.length && a.every((item, at) => areEqual(item, b[at]!));
}
