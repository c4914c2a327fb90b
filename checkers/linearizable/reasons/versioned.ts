/** Finds why a versioned register or etcd cannot have had the version or revision that a result claims. */
import type { EtcdRequest } from '../../../history/etcd.ts';
import { isList } from '../../../history/json.ts';
import { isBefore, lastCompleted, mayPrecede, type ObservedOperation } from '../../observed.ts';
import { findRevisionConflict } from '../etcd/conflicts.ts';
import { argument, type Argument, type Subject } from './reason.ts';

export function ofVersion({ failing, operations }: Subject): Argument | undefined {
  const version = versionOf(failing);
  if (version === undefined) return undefined;
  const updates = operations.filter((one) => one.f !== 'read' && mayPrecede(one, failing));
  const isUpdate = failing.f !== 'read';
  const twin = updates.find((one) => versionOf(one) === version);
  if (isUpdate && twin) return argument('duplicate version', { is: 'same version', version, by: twin.op });

  const found = version - Number(isUpdate);
  const newer = lastCompleted(
    operations.filter((one) => isBefore(one, failing) && (versionOf(one) ?? -Infinity) > found),
  );
  const pattern = isUpdate ? 'stale update' : 'stale read';
  if (newer) return argument(pattern, { is: 'newer version', version: versionOf(newer)!, by: newer.op });
  const count = updates.length;
  return found > count ? argument('skipped version', { is: 'few updates', count }) : undefined;
}

function versionOf({ outcome, result }: ObservedOperation): number | undefined {
  return outcome === 'ok' && isList(result) && typeof result[0] === 'number' ? result[0] : undefined;
}

export function ofRevision({ failing, operations }: Subject): Argument | undefined {
  const exchanges = operations.map((operation) => ({
    call: operation.op,
    return: operation.end,
    request: operation as unknown as EtcdRequest,
    result: operation.outcome === 'ok' ? operation.result : undefined,
  }));
  const conflict = findRevisionConflict(exchanges, failing.op);
  if (conflict === undefined) return undefined;

  const fields = { by: conflict.other.call, revision: conflict.revision, created: conflict.created };
  switch (conflict.kind) {
    case 'decreased':
      return argument('revision decreased', { is: 'higher revision', ...fields });
    case 'duplicate':
      return argument('duplicate revision', { is: 'same revision', ...fields });
    case 'outdated': {
      const { key, revision: had } = conflict.entry;
      return argument('stale read', { is: 'key changed', key, had, ...fields });
    }
    case 'missing':
      return argument('lost write', { is: 'key missing', key: conflict.key, ...fields });
  }
}
