/** Reads the JSON of etcd's robustness reports, whose types are in `tests/robustness/model` of etcd's source. */
import type { EtcdEntry, EtcdRange, EtcdRequest, EtcdResponse, EtcdResult, EtcdStep } from '../../etcd.ts';
import { isList, isObject } from '../../json.ts';
import { excerpt, formatValue } from '../../notation.ts';
import type { Json } from '../../op.ts';
import { FieldError } from '../field-error.ts';

type Fields = { readonly [name: string]: Json | undefined };

/** A request with its response, or with the error that left its outcome unknown. */
export type Exchange = { readonly request: EtcdRequest } & (
  | { readonly response: EtcdResponse; readonly error?: undefined }
  | { readonly response?: undefined; readonly error: string }
);

/** A put of `value`, or a deletion if there is no value. */
export interface Change {
  readonly key: string;
  readonly value: string | undefined;
  readonly revision: number;
}

/** Reports hold a value of this many bytes or more as a hash, except in the request of a transaction. */
const MIN_HASHED_BYTES = 20;

export function isEtcdRequest(input: Json | undefined): boolean {
  const { Type: type } = fields(input);
  return typeof type === 'string' && ['Range', 'Txn', 'LeaseGrant'].some((name) => name in fields(input));
}

/** Returns undefined for a request that has no effect on the store. Throws `FieldError`. */
export function exchangeOf(input: Json | undefined, output: Json | undefined): Exchange | undefined {
  const request = requestOf(fields(input));
  if (request === undefined) return undefined;
  const { Error: error, Persisted: persisted, PartialResponse: partial } = fields(output);
  if (typeof error === 'string' && error !== '') return { request, error };
  if (persisted === true || partial === true) return { request, error: 'persisted, but not answered' };
  if (!isObject(output)) return { request, error: 'not answered' };
  return { request, response: responseOf(request, output) };
}

function requestOf(input: Fields): EtcdRequest | undefined {
  const lease = (name: string) => ({ lease: formatValue(fields(input[name])['LeaseID'] ?? 0) });
  switch (input['Type']) {
    case 'range': {
      const revision = integer(fields(input['Range'])['Revision']);
      return { f: 'etcd.range', value: { ...rangeOf(input['Range']), ...(revision > 0 && { revision }) } };
    }
    case 'txn': {
      const txn = fields(input['Txn']);
      const conditions = listOf(txn['Conditions']).map((condition) => {
        const { Key: key, ExpectedRevision: revision, ExpectedVersion: version } = fields(condition);
        return integer(version) > 0
          ? { key: text(key), version: integer(version) }
          : { key: text(key), revision: integer(revision) };
      });
      const steps = (name: string): readonly EtcdStep[] => listOf(txn[name]).map(stepOf);
      const value = {
        if: conditions,
        then: steps('OperationsOnSuccess'),
        else: steps('OperationsOnFailure'),
      };
      return { f: 'etcd.txn', value };
    }
    case 'leaseGrant':
      // Without a response the client never learned the lease's ID, so nothing can use the lease.
      return lease('LeaseGrant').lease === '0' ? undefined : { f: 'etcd.grant', value: lease('LeaseGrant') };
    case 'leaseRevoke':
      return { f: 'etcd.revoke', value: lease('LeaseRevoke') };
    case 'compact':
      return { f: 'etcd.compact', value: { revision: integer(fields(input['Compact'])['Revision']) } };
    case 'defragment':
      return undefined;
    default:
      throw new FieldError(
        `expected an etcd request (range, txn, leaseGrant, leaseRevoke, compact or defragment), but found ${excerpt(input['Type'])}`,
      );
  }
}

function stepOf(operation: Json): EtcdStep {
  const { Type: type, Put: put, Delete: deletion, Range: range } = fields(operation);
  if (type === 'range-operation') return { get: rangeOf(range) };
  if (type === 'delete-operation') return { delete: text(fields(deletion)['Key']) };
  if (type !== 'put-operation')
    throw new FieldError(
      `expected a range, put or delete in an etcd transaction, but found ${excerpt(type)}`,
    );
  const { Key: key, LeaseID: lease = 0 } = fields(put);
  return { put: text(key), value: valueOf(put), ...(lease !== 0 && { lease: formatValue(lease) }) };
}

function rangeOf(range: Json | undefined): EtcdRange {
  const { Start: start, End: end, Limit: limit, KeysOnly: keysOnly } = fields(range);
  if (start === undefined)
    throw new FieldError(`expected Start, the first key of an etcd range, but found ${excerpt(range)}`);
  return {
    key: text(start),
    ...(text(end) !== '' && { end: text(end) }),
    ...(integer(limit) > 0 && { limit: integer(limit) }),
    ...(keysOnly === true && { keysOnly }),
  };
}

function responseOf(request: EtcdRequest, output: Fields): EtcdResponse {
  const { Failure: failed, Results: results } = fields(output['Txn']);
  const refusal = text(output['ClientError']);
  return {
    revision: integer(output['Revision']),
    ...(failed === true && { failed }),
    results: (request.f === 'etcd.range' ? [output['Range']] : listOf(results)).map(resultOf),
    ...(refusal !== '' && { refused: refusal.includes('future') ? 'future' : 'compacted' }),
  };
}

function resultOf(result: Json | undefined): EtcdResult {
  const { KVs: pairs, Count: count, Deleted: deleted } = fields(result);
  const entries = listOf(pairs).map((pair): EtcdEntry => {
    const { Key: key, ModRevision: revision, Version: version } = fields(pair);
    const entry = { key: text(key), value: valueOf(pair), revision: integer(revision) };
    return integer(version) > 0 ? { ...entry, version: integer(version) } : entry;
  });
  return { entries, count: integer(count) + integer(deleted) };
}

/** Returns the changes that one watch reported. */
export function changesIn(watch: Json): readonly Change[] {
  return listOf(fields(watch)['Responses'])
    .flatMap((response) => listOf(fields(response)['Events']))
    .map((event) => {
      const { Type: type, Key: key, Revision: revision } = fields(event);
      const value = type === 'put-operation' ? valueOf(event) : undefined;
      return { key: text(key), value, revision: integer(revision) };
    });
}

function valueOf(holder: Json | undefined): string {
  const { Value: value, Hash: hash } = fields(fields(holder)['Value']);
  if (integer(hash) !== 0) return `hash ${integer(hash)}`;
  const bytes = Buffer.from(text(value));
  if (bytes.length < MIN_HASHED_BYTES) return text(value);
  // 32-bit FNV-1a
  return `hash ${bytes.reduce((sum, byte) => Math.imul(sum ^ byte, 0x01000193) >>> 0, 0x811c9dc5)}`;
}

const fields = (value: Json | undefined): Fields => (isObject(value) ? value : {});
const listOf = (value: Json | undefined): readonly Json[] => (isList(value) ? value : []);
const text = (value: Json | undefined): string => (typeof value === 'string' ? value : '');
const integer = (value: Json | undefined): number => (typeof value === 'number' ? value : 0);
