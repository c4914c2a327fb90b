/**
 * Copies messages. The result equals `JSON.parse(JSON.stringify(message))` plus a copy of any binary data, but is much
 * faster to make. Nodes never share an object, so one cannot observe another's mutations.
 */
import type { Json, Message } from '../../../../systems/contract.ts';

/** A copied message and its approximate encoded size in bytes. */
export interface SerialisedMessage {
  readonly json: Message;
  readonly size: number;
}

/** Empty message that represents a connection close travelling over a link. */
export const CLOSE_MESSAGE: SerialisedMessage = { json: null, size: 0 };

/** Running size of the message being copied. */
let copiedSize = 0;

export function serialise(message: Message): SerialisedMessage {
  copiedSize = 0;
  const json = copyOf(message, true) ?? null;
  return { json, size: copiedSize };
}

/**
 * Copies a value, returning undefined if JSON would omit it. Only the top-level message can have binary data. Values
 * with `toJSON` or cycles are not supported.
 */
function copyOf(value: unknown, isMessage = false): Json | undefined {
  switch (typeof value) {
    case 'string':
      copiedSize += value.length + 2;
      return value;
    case 'number':
      copiedSize += 4;
      if (!Number.isFinite(value)) return null;
      return value === 0 ? 0 : value; // JSON turns -0 into 0
    case 'boolean':
      copiedSize += 5;
      return value;
    case 'object':
      break;
    default:
      return undefined;
  }
  if (value === null) {
    copiedSize += 4;
    return null;
  }
  return Array.isArray(value) ? copyList(value) : copyObject(value, isMessage);
}

/**
 * Makes a shallow copy, which preserves V8's layout, then fixes the elements that need it. This is twice as fast as
 * building the copy element by element.
 */
function copyList(list: readonly unknown[]): Json {
  const copy = list.slice() as Json[];
  let size = 2 + copy.length;
  for (let at = 0; at < copy.length; at++) {
    const inner: unknown = copy[at];
    if (typeof inner === 'string') size += inner.length + 2;
    // Fast path for finite numbers other than 0. Zero takes the slow path, because it may be -0.
    else if (typeof inner === 'number' && inner - inner === 0 && inner !== 0) size += 4;
    else copy[at] = (Array.isArray(inner) ? copyList(inner) : copyOf(inner)) ?? null;
  }
  copiedSize += size;
  return copy;
}

function copyObject(value: object, isMessage: boolean): Json {
  const copy = { ...value } as { [key: string]: Json };
  let size = 2;
  for (const key in copy) {
    const inner: unknown = copy[key];
    size += key.length + 4;
    if (typeof inner === 'string') {
      size += inner.length + 2;
      continue;
    }
    if (typeof inner === 'number' && inner - inner === 0 && inner !== 0) {
      size += 4;
      continue;
    }
    if (isMessage && key === 'bytes' && inner instanceof Uint8Array) {
      size += 4 + inner.length;
      setOwnProperty(copy, key, inner.slice());
      continue;
    }
    const carried = Array.isArray(inner) ? copyList(inner) : copyOf(inner);
    if (carried === undefined) Reflect.deleteProperty(copy, key);
    else if (key === '__proto__') setOwnProperty(copy, key, carried);
    else if (carried !== inner || carried === 0) copy[key] = carried;
  }
  copiedSize += size;
  return copy;
}

/** Sets an own property, even if `key` is `__proto__`. */
function setOwnProperty(
  copy: { [key: string]: Json | Uint8Array },
  key: string,
  value: Json | Uint8Array,
): void {
  if (key === '__proto__') {
    Object.defineProperty(copy, key, { value, enumerable: true, configurable: true, writable: true });
  } else copy[key] = value;
}
