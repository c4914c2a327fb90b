/** Reads the JSON of etcd's robustness reports, whose types are in `tests/robustness/model` of etcd's source. */
import type { EtcdEntry, EtcdRange, EtcdRequest, EtcdResponse, EtcdResult, EtcdStep } from '../../etcd.ts';
import { isList, isObject } from '../../json.ts';
import { excerpt, formatValue } from '../../notation.ts';
import type { Json } from '../../op.ts';
import { FieldError } from '../field-error.ts';

type JsonFields = { readonly [name: string]: Json | undefined };

/** A request with its response, or with the error that left its outcome unknown. */
export type RequestWithResponse = { readonly request: EtcdRequest } & (
  | { readonly response: EtcdResponse; readonly error?: undefined }
  | { readonly response?: undefined; readonly error: string }
);

/** A put of `value`, or a deletion if there is no value. */
export interface KeyChange {
  readonly key: string;
  readonly value: string | undefined;
  readonly revision: number;
}

/** Reports hold a value of this many bytes or more as a hash, except in the request of a transaction. */
const MIN_HASHED_BYTES = 20;

export function isEtcdRequest(input: Json | undefined): boolean {
  const { Type: type } = asObject(input);
  return typeof type === 'string' && ['Range', 'Txn', 'LeaseGrant'].some((name) => name in asObject(input));
}

/** Returns undefined for a request that has no effect on the store. Throws `FieldError`. */
export function parseExchange(
  input: Json | undefined,
  output: Json | undefined,
): RequestWithResponse | undefined {
  const request = parseRequest(asObject(input));
  if (request === undefined) return undefined;
  const { Error: error, Persisted: persisted, PartialResponse: partial } = asObject(output);
  if (typeof error === 'string' && error !== '') return { request, error };
  if (persisted === true || partial === true) return { request, error: 'persisted, but not answered' };
  if (!isObject(output)) return { request, error: 'not answered' };
  return { request, response: parseResponse(request, output) };
}

function parseRequest(input: JsonFields): EtcdRequest | undefined {
  const lease = (name: string) => ({ lease: formatValue(asObject(input[name])['LeaseID'] ?? 0) });
  switch (input['Type']) {
    case 'range': {
      const revision = asInteger(asObject(input['Range'])['Revision']);
      return {
        f: 'etcd.range',
        value: { ...parseKeyRange(input['Range']), ...(revision > 0 && { revision }) },
      };
    }
    case 'txn': {
      const txn = asObject(input['Txn']);
      const conditions = asList(txn['Conditions']).map((condition) => {
        const { Key: key, ExpectedRevision: revision, ExpectedVersion: version } = asObject(condition);
        return asInteger(version) > 0
          ? { key: asString(key), version: asInteger(version) }
          : { key: asString(key), revision: asInteger(revision) };
      });
      const steps = (name: string): readonly EtcdStep[] => asList(txn[name]).map(parseTransactionStep);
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
      return { f: 'etcd.compact', value: { revision: asInteger(asObject(input['Compact'])['Revision']) } };
    case 'defragment':
      return undefined;
    default:
      throw new FieldError(
        `expected an etcd request (range, txn, leaseGrant, leaseRevoke, compact or defragment), but found ${excerpt(input['Type'])}`,
      );
  }
}

function parseTransactionStep(operation: Json): EtcdStep {
  const { Type: type, Put: put, Delete: deletion, Range: range } = asObject(operation);
  if (type === 'range-operation') return { get: parseKeyRange(range) };
  if (type === 'delete-operation') return { delete: asString(asObject(deletion)['Key']) };
  if (type !== 'put-operation')
    throw new FieldError(
      `expected a range, put or delete in an etcd transaction, but found ${excerpt(type)}`,
    );
  const { Key: key, LeaseID: lease = 0 } = asObject(put);
  return {
    put: asString(key),
    value: parseValueOrHash(put),
    ...(lease !== 0 && { lease: formatValue(lease) }),
  };
}

function parseKeyRange(range: Json | undefined): EtcdRange {
  const { Start: start, End: end, Limit: limit, KeysOnly: keysOnly } = asObject(range);
  if (start === undefined)
    throw new FieldError(`expected Start, the first key of an etcd range, but found ${excerpt(range)}`);
  return {
    key: asString(start),
    ...(asString(end) !== '' && { end: asString(end) }),
    ...(asInteger(limit) > 0 && { limit: asInteger(limit) }),
    ...(keysOnly === true && { keysOnly }),
  };
}

function parseResponse(request: EtcdRequest, output: JsonFields): EtcdResponse {
  const { Failure: failed, Results: results } = asObject(output['Txn']);
  const refusal = asString(output['ClientError']);
  return {
    revision: asInteger(output['Revision']),
    ...(failed === true && { failed }),
    results: (request.f === 'etcd.range' ? [output['Range']] : asList(results)).map(parseResult),
    ...(refusal !== '' && { refused: refusal.includes('future') ? 'future' : 'compacted' }),
  };
}

function parseResult(result: Json | undefined): EtcdResult {
  const { KVs: pairs, Count: count, Deleted: deleted } = asObject(result);
  const entries = asList(pairs).map((pair): EtcdEntry => {
    const { Key: key, ModRevision: revision, Version: version } = asObject(pair);
    const entry = { key: asString(key), value: parseValueOrHash(pair), revision: asInteger(revision) };
    return asInteger(version) > 0 ? { ...entry, version: asInteger(version) } : entry;
  });
  return { entries, count: asInteger(count) + asInteger(deleted) };
}

/** Returns the changes that one watch reported. */
export function parseWatchChanges(watch: Json): readonly KeyChange[] {
  return asList(asObject(watch)['Responses'])
    .flatMap((response) => asList(asObject(response)['Events']))
    .map((event) => {
      const { Type: type, Key: key, Revision: revision } = asObject(event);
      const value = type === 'put-operation' ? parseValueOrHash(event) : undefined;
      return { key: asString(key), value, revision: asInteger(revision) };
    });
}

function parseValueOrHash(holder: Json | undefined): string {
  const { Value: value, Hash: hash } = asObject(asObject(holder)['Value']);
  if (asInteger(hash) !== 0) return `hash ${asInteger(hash)}`;
  const bytes = Buffer.from(asString(value));
  if (bytes.length < MIN_HASHED_BYTES) return asString(value);
  // 32-bit FNV-1a
  return `hash ${bytes.reduce((sum, byte) => Math.imul(sum ^ byte, 0x01000193) >>> 0, 0x811c9dc5)}`;
}

const asObject = (value: Json | undefined): JsonFields => (isObject(value) ? value : {});
const asList = (value: Json | undefined): readonly Json[] => (isList(value) ? value : []);
const asString = (value: Json | undefined): string => (typeof value === 'string' ? value : '');
const asInteger = (value: Json | undefined): number => (typeof value === 'number' ? value : 0);
