/**
 * Converts requests from etcd's robustness reports (`client-N/operations.json`). A put is an unconditional single-step
 * transaction, and a get is a single-key range. Larger transactions and other requests that change keys keep their own
 * names, so that no model mistakes them for simpler operations.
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

/** Returns undefined for a request that neither changes a key nor reads its current value. */
export function etcdCall(input: Json | undefined, output: Json | undefined): EtcdCall | undefined {
  const request = fields(input);
  const type = String(request['Type']);
  const { Error: failed, Persisted: persisted, Txn: done, Range: range } = fields(output);
  const lost = persisted === true ? 'persisted, but not answered' : undefined;
  const error = typeof failed === 'string' && failed !== '' ? failed : lost;
  const other: EtcdCall = { f: type, key: undefined, value: undefined, answer: undefined, error };
  if (type === 'range') {
    const { Start: key, End: end, Revision: revision } = fields(request['Range']);
    // A read at an older revision does not observe the current state.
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

/** Long values are reported only as a hash. */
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
