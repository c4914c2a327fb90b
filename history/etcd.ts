/**
 * The operations of an etcd robustness report that uses revisions, ranges or leases. `formats/etcd/` produces them, and
 * the model `etcd` checks them. The request is the invocation's value, and the response is the completion's.
 */

export const ETCD_MODEL = 'etcd';

export type EtcdRange = {
  readonly key: string;
  /** The first key after the range. Absent for a single key; `\0` for all keys from `key` on. */
  readonly end?: string;
  readonly limit?: number;
  readonly keysOnly?: true;
};

export type EtcdStep =
  | { readonly get: EtcdRange }
  | { readonly put: string; readonly value: string; readonly lease?: string }
  | { readonly delete: string };

/** A revision of 0 means that the key does not exist. */
export type EtcdCondition = { readonly key: string } & (
  | { readonly revision: number }
  | { readonly version: number }
);

export type EtcdTransaction = {
  readonly if: readonly EtcdCondition[];
  readonly then: readonly EtcdStep[];
  readonly else: readonly EtcdStep[];
  /**
   * The only revisions that the transaction can have created, given what all clients saw. This limits the search if
   * the outcome is unknown. Absent if there are too many.
   */
  readonly revisions?: readonly number[];
};

export type EtcdRequest =
  | { readonly f: 'etcd.txn'; readonly value: EtcdTransaction }
  | { readonly f: 'etcd.range'; readonly value: EtcdRange & { readonly revision?: number } }
  | { readonly f: 'etcd.grant' | 'etcd.revoke'; readonly value: { readonly lease: string } }
  | { readonly f: 'etcd.compact'; readonly value: { readonly revision: number } };

export type EtcdEntry = {
  readonly key: string;
  readonly value: string;
  /** The revision of the last change. */
  readonly revision: number;
  /** The number of puts since the key was created. Older reports omit it. */
  readonly version?: number;
};

/** `count` is the number of keys in a range, regardless of its limit, or the number of deleted keys. */
export type EtcdResult = { readonly entries: readonly EtcdEntry[]; readonly count: number };

export type EtcdResponse = {
  /** The store's revision after the request. Meaningless for a compaction. */
  readonly revision: number;
  /** Set if a condition of the transaction was false. */
  readonly failed?: true;
  /** One result for a range, and one for each step of a transaction. */
  readonly results: readonly EtcdResult[];
  /** Why etcd refused a compaction. */
  readonly refused?: 'compacted' | 'future';
};

export function isEtcdFunction(f: string): boolean {
  return /^etcd\.(?:txn|range|grant|revoke|compact)$/.test(f);
}
