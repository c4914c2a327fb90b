/** The conventional fields of a status, which a plan maps to a program's response, and their conversion from JSON. */
import { getOwnProperty, isObject } from '../../../history/json.ts';
import type { Json } from '../../../history/op.ts';
import type { ProgramStatus } from '../../../systems/contract.ts';
import { mapWideIntegers } from './exact-numbers.ts';

export const NUMBER_FIELDS = [
  'term',
  'logEnd',
  'commit',
  'applied',
  'commitTerm',
  'snapshot',
  'lastTerm',
] as const;
export const TEXT_FIELDS = ['commitHash', 'group', 'vote', 'stateHash'] as const;
export const PEER_FIELDS = ['matchIndex', 'nextIndex'] as const;

export type NumberField = (typeof NUMBER_FIELDS)[number];
export type PeerField = (typeof PEER_FIELDS)[number];
export type ConventionalField = NumberField | PeerField | (typeof TEXT_FIELDS)[number];

/** Returns the conventional fields that have the right type in `json`, which holds them as a history does. */
export function conventionalFieldsOf(
  json: Json | undefined,
): Pick<ProgramStatus, ConventionalField | 'exact'> {
  const fields: Record<string, unknown> = {};
  const exact: Record<string, Json> = {};
  const take = (name: string, isValid: (rounded: unknown) => boolean): void => {
    const value = getOwnProperty(json, name);
    if (value === undefined) return;
    let isWide = false;
    const rounded = mapWideIntegers(value, (integer) => ((isWide = true), Number(integer)));
    if (!isValid(rounded)) return;
    fields[name] = rounded;
    if (isWide) exact[name] = value;
  };
  const isNumber = (value: unknown): boolean => typeof value === 'number';
  for (const name of NUMBER_FIELDS) take(name, isNumber);
  for (const name of TEXT_FIELDS) take(name, (value) => typeof value === 'string');
  for (const name of PEER_FIELDS)
    take(name, (value) => isObject(value) && Object.values(value).every(isNumber));
  return { ...fields, ...(Object.keys(exact).length > 0 && { exact }) };
}
