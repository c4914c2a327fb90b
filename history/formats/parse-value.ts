/** Parses a single value that a user typed, in the notation that `formatValue` prints. */
import { unwrapTag } from '../json.ts';
import type { Json } from '../op.ts';
import { EdnReader } from './edn/edn-reader.ts';
import { exactJson } from './edn/edn-value.ts';
import { FormError } from './form-reader.ts';

/** Returns undefined if the text is neither JSON nor EDN. A bare word is rejected, since it is probably an unquoted string. */
export function parseValue(text: string): Json | undefined {
  const isWideInteger = /^\s*-?\d{16,}\s*$/.test(text);
  try {
    if (!isWideInteger) return JSON.parse(text) as Json;
  } catch {
    // Not JSON; try EDN below.
  }
  try {
    const reader = new EdnReader(text, 0, true);
    const value = exactJson(reader.form());
    const hasBareWord =
      JSON.stringify(value).includes('{"#symbol":') || unwrapTag(value, '#char') !== undefined;
    return reader.peekCharacter() === undefined && !hasBareWord ? value : undefined;
  } catch (error) {
    if (error instanceof FormError) return undefined;
    throw error;
  }
}
