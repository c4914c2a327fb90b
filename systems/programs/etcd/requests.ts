/** Requests to etcd's JSON gateway, which encodes keys and values as base64. */
import type { Json, NodeId } from '../../contract.ts';
import type { ProgramEnv } from '../../program.ts';
import { isAtLeast } from '../kit/version.ts';

export interface Request {
  readonly path: string;
  readonly body: Json;
}

export interface KeyValue {
  readonly key: string;
  readonly value: string;
  /** The store revision at which the key was last written. 0 stands for a missing key. */
  readonly revision: string;
}

/** A condition of a transaction. */
export type TxnCondition = Json;
/** An operation in a transaction. */
export type TxnStep = Json;

/** Returns `path` for the release that `node` runs. The gateway is at `/v3beta` in 3.3, and at `/v3alpha` before. */
export function gatewayPath(env: ProgramEnv, node: NodeId, path: string): string {
  const version = env.versionOf?.(node);
  if (isAtLeast(version, '3.4')) return path;
  return path.replace('/v3/', isAtLeast(version, '3.3') ? '/v3beta/' : '/v3alpha/');
}

export const toBase64 = (text: string): string => Buffer.from(text).toString('base64');
export const fromBase64 = (text: unknown): string =>
  typeof text === 'string' ? Buffer.from(text, 'base64').toString() : '';

/** Reads one key. If `serializable` is true, the contacted node answers from its local state. */
export function getRequest(key: string, serializable: boolean): Request {
  return { path: '/v3/kv/range', body: { key: toBase64(key), ...(serializable && { serializable }) } };
}

/** Reads the keys that begin with `prefix`, oldest first. */
export function listRequest(prefix: string, serializable: boolean, limit = 0): Request {
  const end = prefix.slice(0, -1) + String.fromCharCode(prefix.charCodeAt(prefix.length - 1) + 1);
  const order = { sort_order: 'ASCEND', sort_target: 'CREATE', limit };
  const range = { key: toBase64(prefix), range_end: toBase64(end), ...order };
  return { path: '/v3/kv/range', body: { ...range, ...(serializable && { serializable }) } };
}

export function putRequest(key: string, value: string): Request {
  return { path: '/v3/kv/put', body: { key: toBase64(key), value: toBase64(value) } };
}

export function deleteRequest(key: string): Request {
  return { path: '/v3/kv/deleterange', body: { key: toBase64(key) } };
}

/** Discards the history before `revision`. If `physical` is true, the server answers only after it has removed the old versions. */
export function compactionRequest(revision: number, physical = false): Request {
  return { path: '/v3/kv/compaction', body: { revision, ...(physical && { physical }) } };
}

/** A transaction that runs all of `success` if every condition in `compare` holds, and otherwise does nothing. */
export function transactionRequest(compare: readonly TxnCondition[], success: readonly TxnStep[]): Request {
  return { path: '/v3/kv/txn', body: { compare, success } };
}

export function valueEquals(key: string, value: string): TxnCondition {
  return { key: toBase64(key), target: 'VALUE', result: 'EQUAL', value: toBase64(value) };
}

/** Revision 0 means that the key does not exist. */
export function isUnchanged(key: string, revision: string): TxnCondition {
  return { key: toBase64(key), target: 'MOD', result: 'EQUAL', modRevision: revision };
}

export function putStep(key: string, value: string): TxnStep {
  return { requestPut: putRequest(key, value).body };
}

export function deleteStep(key: string): TxnStep {
  return { requestDeleteRange: deleteRequest(key).body };
}

export function keyValuesOf(answer: Json): readonly KeyValue[] {
  const kvs = fieldOf(answer, 'kvs');
  if (!Array.isArray(kvs)) return [];
  return kvs.map((kv: Json) => ({
    key: fromBase64(fieldOf(kv, 'key')),
    value: fromBase64(fieldOf(kv, 'value')),
    revision: String(fieldOf(kv, 'mod_revision')),
  }));
}

/** Returns whether a transaction's conditions held. The gateway omits fields that are false. */
export function transactionSucceeded(answer: Json): boolean {
  return fieldOf(answer, 'succeeded') === true;
}

/** Returns the store revision after the request. Each write gets a unique, increasing revision. */
export function revisionOf(answer: Json): Json {
  return fieldOf(fieldOf(answer, 'header'), 'revision');
}

/** Returns a field of a JSON object, or null if it is missing. */
export function fieldOf(value: Json | undefined, name: string): Json {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return null;
  return (value as { readonly [name: string]: Json })[name] ?? null;
}
