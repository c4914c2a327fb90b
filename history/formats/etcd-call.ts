/**
 * Requests as etcd's robustness tests report them (`client-N/operations.json`): a put is a transaction of one
 * step without conditions, a get a range of one key. Transactions of more, and whatever else changes keys,
 * keep their own names, so that no model takes them for something simpler.
 */
import { isList, isObject } from '../json.ts';
import type { Json } from '../op.ts';

type Fields = { readonly [name: string]: Json | undefined };

export interface EtcdCall {
  readonly f: string;
  readonly key: Json | undefined;
  readonly value: Json | undefined;
  readonly answer: Json | undefined;
  /** Set if the outcome is unknown. */
  readonly error: string | undefined;
}

export function isEtcdRequest(input: Json | undefined): boolean {
  const { Type: type } = fields(input);
  return typeof type === 'string' && ['Range', 'Txn', 'LeaseGrant'].some((name) => name in fields(input));
}

/** Undefined for what neither changes a key nor reads one as it is now. */
export function etcdCall(input: Json | undefined, output: Json | undefined): EtcdCall | undefined {
  const request = fields(input);
  const type = String(request['Type']);
  const { Error: failed, Persisted: persisted, Txn: done, Range: range } = fields(output);
  const lost = persisted === true ? 'persisted, but not answered' : undefined;
  const error = typeof failed === 'string' && failed !== '' ? failed : lost;
  const other: EtcdCall = { f: type, key: undefined, value: undefined, answer: undefined, error };
  if (type === 'range') {
    const { Start: key, End: end, Revision: revision } = fields(request['Range']);
    // An older revision tells nothing of the present.
    if (revision !== undefined && revision !== 0) return undefined;
    return end ? other : { ...other, f: 'get', key, answer: valueOf(listOf(fields(range)['KVs'])[0]) };
  }
  if (type !== 'txn') return type === 'leaseRevoke' ? other : undefined;
  const txn = fields(request['Txn']);
  const steps = listOf(txn['OperationsOnSuccess']);
  const isSimple = steps.length === 1 && listOf(txn['Conditions']).length === 0;
  const { Type: step, Put: put, Delete: deletion, Range: read } = fields(isSimple ? steps[0] : undefined);
  if (step === 'put-operation') return { ...other, f: 'put', key: fields(put)['Key'], value: valueOf(put) };
  if (step === 'delete-operation') return { ...other, f: 'delete', key: fields(deletion)['Key'] };
  if (step === 'range-operation' && !fields(read)['End']) {
    const [result] = listOf(fields(done)['Results']);
    return {
      ...other,
      f: 'get',
      key: fields(read)['Start'],
      answer: valueOf(listOf(fields(result)['KVs'])[0]),
    };
  }
  return { ...other, value: request['Txn'] };
}

/** Of long values there is only a hash. */
function valueOf(holder: Json | undefined): Json {
  if (holder === undefined) return null;
  const { Value: value, Hash: hash } = fields(fields(holder)['Value']);
  return hash === undefined || hash === 0 ? (value ?? '') : `hash ${String(hash)}`;
}

function fields(value: Json | undefined): Fields {
  return isObject(value) ? value : {};
}

function listOf(value: Json | undefined): readonly Json[] {
  return isList(value) ? value : [];
}
