/**
 * Translates invocations into the operations of a general-purpose store (etcd, Redis, SQL). `add` and `read` mean
 * different things for different object types. Values are stored as text and are read back with their JSON type.
 */
import type { Invocation, Json } from '../../contract.ts';
import { definePerRunState } from './run-state.ts';

/** For each function that depends on the object type: object type → store operation. */
const OPERATION_BY_OBJECT = {
  add: { set: 'set-add', counter: 'counter-add' },
  read: { set: 'set-read', counter: 'counter-read', bank: 'bank-read', kv: 'get', text: 'get' },
} as const;

/** The value of `SystemTraits.objects` for a store. */
export const STORE_OBJECTS = {
  add: Object.keys(OPERATION_BY_OBJECT.add),
  read: Object.keys(OPERATION_BY_OBJECT.read),
};

export type StoreOperation = { readonly key: string } & (
  | { readonly name: 'get'; readonly absent: Json }
  | { readonly name: 'delete' | 'set-read' | 'counter-read' | 'bank-read' | 'dequeue' | 'generate' }
  | { readonly name: 'put' | 'append' | 'set-add' | 'enqueue' | 'acquire' | 'release'; readonly text: string }
  /** `expected` is undefined if the key must not exist. */
  | { readonly name: 'cas'; readonly expected: string | undefined; readonly text: string }
  | { readonly name: 'counter-add'; readonly amount: number }
  | { readonly name: 'transfer'; readonly from: string; readonly to: string; readonly amount: number }
);

const clientCounter = definePerRunState(() => ({ count: 0 }));

/** Returns a name that is unique in this run. The name holds a lock if the workload names no holder. */
export function newClientName(): string {
  return `c${++clientCounter().count}`;
}

/** Throws if a store has no such operation, or if the value has the wrong shape. */
export function parseStoreOperation(
  { f, key = 'k1', value = null, object }: Invocation,
  client: string,
): StoreOperation {
  const name =
    f === 'add' || f === 'read' ? (OPERATION_BY_OBJECT[f] as Record<string, string>)[object ?? 'set'] : f;
  switch (name) {
    case 'get':
      return { name, key, absent: object === 'text' ? '' : null };
    case 'delete':
    case 'set-read':
    case 'counter-read':
    case 'bank-read':
    case 'dequeue':
    case 'generate':
      return { name, key };
    case 'put':
      return value === null ? { name: 'delete', key } : { name, key, text: encodeValue(value) };
    case 'append':
      return { name, key, text: typeof value === 'string' ? value : JSON.stringify(value) };
    case 'set-add':
    case 'enqueue':
      return { name, key, text: JSON.stringify(value) };
    case 'acquire':
    case 'release':
      return { name, key, text: encodeValue(value ?? client) };
    case 'cas': {
      if (!Array.isArray(value) || value.length !== 2)
        throw new Error('the value of cas must be [expected, new]');
      const [expected, next] = value as [Json, Json];
      return {
        name,
        key,
        expected: expected === null ? undefined : encodeValue(expected),
        text: encodeValue(next),
      };
    }
    case 'counter-add':
      if (!Number.isSafeInteger(value)) throw new Error('the value added to a counter must be an integer');
      return { name, key, amount: value as number };
    case 'transfer': {
      const { from, to, amount } = (value ?? {}) as { from?: Json; to?: Json; amount?: Json };
      if (from === undefined || to === undefined || !Number.isSafeInteger(amount))
        throw new Error('the value of transfer must be { from, to, amount }');
      return { name, key, from: String(from), to: String(to), amount: amount as number };
    }
    default:
      throw new Error(`this client has no operation ${f}${object === undefined ? '' : ` for a ${object}`}`);
  }
}

/** Strings are stored as they are, so that the store can append to them. Other values get this prefix. */
const JSON_PREFIX = 'json:';

function encodeValue(value: Json): string {
  return typeof value === 'string' && !value.startsWith(JSON_PREFIX)
    ? value
    : JSON_PREFIX + JSON.stringify(value);
}

export function decodeValue(text: string): Json {
  return text.startsWith(JSON_PREFIX) ? decodeElement(text.slice(JSON_PREFIX.length)) : text;
}

/** Decodes an element of a set or a queue. Damaged text is returned as it is, for the checker to report. */
export function decodeElement(text: string): Json {
  try {
    return JSON.parse(text) as Json;
  } catch {
    return text;
  }
}

/** Decodes a counter or a balance; a missing one is 0. Damaged text is returned as it is. */
export function decodeNumber(stored: unknown): Json {
  const number = Number(stored ?? 0);
  return Number.isFinite(number) ? number : String(stored);
}
