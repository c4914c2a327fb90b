/** Requests of etcd's JSON gateway, whose keys and values are base64. */
import type { Json } from '../../contract.ts';

export interface Request {
  readonly path: string;
  readonly body: Json;
}

export interface KeyValue {
  readonly key: string;
  readonly value: string;
  /** Of the whole store, when it was last written; 0 where it is not there. */
  readonly revision: string;
}

/** A condition of a transaction. */
export type Compare = Json;
/** What a transaction does. */
export type Step = Json;

const encoded = (text: string): string => Buffer.from(text).toString('base64');
const decoded = (text: unknown): string =>
  typeof text === 'string' ? Buffer.from(text, 'base64').toString() : '';

/** `serializable`: the node that is asked answers from what it has. */
export function get(key: string, serializable: boolean): Request {
  return { path: '/v3/kv/range', body: { key: encoded(key), ...(serializable && { serializable }) } };
}

/** All keys that begin with `prefix`, the oldest first. */
export function list(prefix: string, serializable: boolean, limit = 0): Request {
  const end = prefix.slice(0, -1) + String.fromCharCode(prefix.charCodeAt(prefix.length - 1) + 1);
  const order = { sort_order: 'ASCEND', sort_target: 'CREATE', limit };
  const range = { key: encoded(prefix), range_end: encoded(end), ...order };
  return { path: '/v3/kv/range', body: { ...range, ...(serializable && { serializable }) } };
}

export function put(key: string, value: string): Request {
  return { path: '/v3/kv/put', body: { key: encoded(key), value: encoded(value) } };
}

export function remove(key: string): Request {
  return { path: '/v3/kv/deleterange', body: { key: encoded(key) } };
}

/** All of `success` where all of `compare` hold, else nothing. */
export function transaction(compare: readonly Compare[], success: readonly Step[]): Request {
  return { path: '/v3/kv/txn', body: { compare, success } };
}

export function holds(key: string, value: string): Compare {
  return { key: encoded(key), target: 'VALUE', result: 'EQUAL', value: encoded(value) };
}

/** Revision 0 means that the key does not exist. */
export function isUnchanged(key: string, revision: string): Compare {
  return { key: encoded(key), target: 'MOD', result: 'EQUAL', modRevision: revision };
}

export function putting(key: string, value: string): Step {
  return { requestPut: put(key, value).body };
}

export function removing(key: string): Step {
  return { requestDeleteRange: remove(key).body };
}

export function found(answer: Json): readonly KeyValue[] {
  const kvs = fieldOf(answer, 'kvs');
  if (!Array.isArray(kvs)) return [];
  return kvs.map((kv: Json) => ({
    key: decoded(fieldOf(kv, 'key')),
    value: decoded(fieldOf(kv, 'value')),
    revision: String(fieldOf(kv, 'mod_revision')),
  }));
}

/** The gateway leaves out what is false. */
export function succeeded(answer: Json): boolean {
  return fieldOf(answer, 'succeeded') === true;
}

/** Of the store after the request; every write has its own, each greater than all before. */
export function revisionOf(answer: Json): Json {
  return fieldOf(fieldOf(answer, 'header'), 'revision');
}

/** Null where it is not there. */
export function fieldOf(value: Json | undefined, name: string): Json {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return null;
  return (value as { readonly [name: string]: Json })[name] ?? null;
}
