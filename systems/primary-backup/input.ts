/**
 * Service inputs and log entries. An entry holds an input, the epoch of the primary that logged it, and any
 * nondeterministic value that the primary used, so that a backup replays the entry with the same result (VM-FT, §2.1:
 * non-deterministic events are logged).
 */
import type { Json } from '../contract.ts';
import { isCount, isList, isText } from '../../history/json.ts';
import type { EntryTraits } from '../kit/log.ts';
import type { SessionId } from '../kit/sessions.ts';

export type Input =
  | readonly ['register']
  | readonly [f: 'get', key: string]
  | readonly [f: 'tick']
  | readonly [f: 'put' | 'append', session: SessionId, seq: number, key: string, value: string]
  | readonly [f: 'cas', session: SessionId, seq: number, key: string, expected: string, value: string]
  | readonly [f: 'delete' | 'draw', session: SessionId, seq: number, key: string];

/** A random token, a time in µs, or null for a deterministic input. */
export type NondeterministicValue = string | number | null;

export type Entry = readonly [epoch: number, input: Input, chance: NondeterministicValue];

/** Length limits for a key and for a value in one input. Appends can grow a value beyond the limit. */
const MAX_KEY_LENGTH = 1024;
const MAX_VALUE_LENGTH = 262_144;
const MAX_TOKEN_LENGTH = 64;

export function isInput(json: Json | undefined): json is Input {
  if (!isList(json)) return false;
  const [f, ...rest] = json;
  if (f === 'register' || f === 'tick') return rest.length === 0;
  if (f === 'get') return rest.length === 1 && isText(rest[0], MAX_KEY_LENGTH);
  const [session, seq, key, ...values] = rest;
  if (!isCount(session) || !isCount(seq) || !isText(key, MAX_KEY_LENGTH)) return false;
  if (!values.every((value) => isText(value, MAX_VALUE_LENGTH))) return false;
  switch (f) {
    case 'put':
    case 'append':
      return values.length === 1;
    case 'cas':
      return values.length === 2;
    case 'delete':
    case 'draw':
      return values.length === 0;
    default:
      return false;
  }
}

function isEntry(json: Json): json is Entry {
  if (!isList(json) || json.length !== 3) return false;
  const [epoch, input, chance] = json;
  const isChance = chance === null || Number.isSafeInteger(chance) || isText(chance, MAX_TOKEN_LENGTH);
  return isCount(epoch) && isInput(input) && isChance;
}

function sizeOf([, input]: Entry): number {
  let size = 0;
  for (const part of input) if (typeof part === 'string') size += part.length;
  return size;
}

/** Entry validation and sizing, for `Log`. */
export const logEntryTraits: EntryTraits<Entry> = { isEntry, size: sizeOf };
