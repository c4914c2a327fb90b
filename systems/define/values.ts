/**
 * Converts the values of messages and storage to JSON and back. What JSON lacks becomes an object with one key, such as
 * `{ "$bytes": "AQI=" }`, so that messages stay readable in the cluster view. As with `structuredClone`, an instance of a class
 * arrives as a plain object.
 */
import type { Json } from '../contract.ts';
import { UsageError } from './errors.ts';

const MAX_DEPTH = 500;

export function encodeValue(value: unknown, depth = 0): Json {
  if (typeof value === 'string' || typeof value === 'boolean' || value === null) return value;
  if (typeof value === 'number') return Number.isFinite(value) ? value : { $number: String(value) };
  if (value === undefined) return { $undefined: true };
  if (typeof value === 'bigint') return { $bigint: String(value) };
  if (typeof value !== 'object') throw new UsageError(`a ${typeof value} cannot be sent or stored`);
  if (depth > MAX_DEPTH) throw new UsageError('a value that contains itself cannot be sent or stored');

  if (Object.getPrototypeOf(value) === Object.prototype) return encodeObject(value, depth);
  if (Array.isArray(value)) {
    const elements: Json[] = [];
    for (const element of value) elements.push(encodeValue(element, depth + 1));
    return elements;
  }

  const encode = (part: unknown): Json => encodeValue(part, depth + 1);
  if (value instanceof Uint8Array)
    return { [Buffer.isBuffer(value) ? '$buffer' : '$bytes']: base64Of(value) };
  if (value instanceof ArrayBuffer) return { $arrayBuffer: base64Of(new Uint8Array(value)) };
  if (value instanceof Map) return { $map: encode([...value]) };
  if (value instanceof Set) return { $set: encode([...value]) };
  if (value instanceof Date) return { $date: encode(value.getTime()) };
  if (value instanceof Error) return { $error: [value.name, value.message] };

  const type = Object.prototype.toString.call(value).slice('[object '.length, -1);
  if (type !== 'Object') {
    const hint = type === 'Promise' ? '; is an `await` missing?' : '';
    throw new UsageError(`an instance of ${type} cannot be sent or stored${hint}`);
  }
  return encodeObject(value, depth);
}

function encodeObject(object: object, depth: number): Json {
  const keys = Object.keys(object);
  const fields: Record<string, Json> = {};
  for (const key of keys) setField(fields, key, encodeValue(Reflect.get(object, key), depth + 1));
  return isTag(keys) ? { $object: Object.entries(fields) } : fields;
}

const isTag = (keys: readonly string[]): boolean => keys.length === 1 && keys[0]!.startsWith('$');

/** Assigning to `__proto__` would set the prototype. */
function setField(object: Record<string, unknown>, key: string, value: unknown): void {
  if (key !== '__proto__') object[key] = value;
  else Object.defineProperty(object, key, { value, enumerable: true, writable: true, configurable: true });
}

export function decodeValue(json: Json): unknown {
  if (typeof json !== 'object' || json === null) return json;
  if (Array.isArray(json)) return json.map(decodeValue);

  const fields = json as Record<string, Json>;
  const keys = Object.keys(fields);
  if (isTag(keys)) return DECODERS[keys[0]!]!(fields[keys[0]!] as never);

  const object = {};
  for (const key of keys) setField(object, key, decodeValue(fields[key]!));
  return object;
}

const DECODERS: { readonly [tag: string]: (content: never) => unknown } = {
  $number: Number,
  $undefined: () => undefined,
  $bigint: BigInt,
  $bytes: bytesOf,
  $buffer: (text: string) => Buffer.from(bytesOf(text).buffer),
  $arrayBuffer: (text: string) => bytesOf(text).buffer,
  $map: (entries: Json) => new Map(decodeValue(entries) as [unknown, unknown][]),
  $set: (elements: Json) => new Set(decodeValue(elements) as unknown[]),
  $date: (time: Json) => new Date(decodeValue(time) as number),
  $error: ([name, message]: [string, string]) => Object.assign(new Error(message), { name }),
  $object: (entries: Json) => Object.fromEntries(decodeValue(entries) as [string, unknown][]),
};

function base64Of({ buffer, byteOffset, byteLength }: Uint8Array): string {
  return Buffer.from(buffer, byteOffset, byteLength).toString('base64');
}

/** Copies the bytes out of Node.js's shared pool, which libraries that read `buffer` do not expect. */
function bytesOf(base64: string): Uint8Array {
  return new Uint8Array(Buffer.from(base64, 'base64'));
}
