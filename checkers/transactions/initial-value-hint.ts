/** Suggests `--init` for a history whose reads show values that no transaction wrote. */
import { isList } from '../../history/json.ts';
import type { Json } from '../../history/op.ts';
import { isPerKey } from './initial-values.ts';
import type { Recording } from './recording.ts';
import { shellWord } from '../../history/shell-word.ts';
import { plural } from '../../history/wording.ts';

/** A longer option is described instead of quoted. */
const MAX_OPTION_LENGTH = 200;

/** Returns advice if initial values would explain every read of a value that no transaction wrote. */
export function initialValueHint(recording: Recording): string | undefined {
  const found = recording.isRegisterHistory ? unwrittenValues(recording) : unwrittenPrefixes(recording);
  const needed = [...(found ?? [])].filter(([, value]) => value !== null);
  if (found === undefined || needed.length === 0) return undefined;
  const [, first] = needed[0]!;
  const isUniform =
    !isPerKey(first) && new Set([...found.values()].map((value) => JSON.stringify(value))).size === 1;
  const text = JSON.stringify(
    isUniform ? first : Object.fromEntries(needed.map(([key, value]) => [recording.keys[key]!.name, value])),
  );
  if (text.length > MAX_OPTION_LENGTH)
    return `If ${plural(needed.length, 'key')} had values before the first transaction, pass them as --init '{"KEY": VALUE, …}'.`;
  return `If ${isUniform ? 'every key had that value' : 'these keys had values'} before the first transaction, pass --init ${shellWord(text)}.`;
}

/** By key: the one value that was read but never written. Undefined if a key has several. */
function unwrittenValues(recording: Recording): ReadonlyMap<number, Json> | undefined {
  const { stepKeys, stepValues, reads, writers, values, committedTransactions, firstSteps } = recording;
  const elements = new Map<number, number>();
  for (const one of committedTransactions.toArray()) {
    for (let step = firstSteps.at(one); stepKeys.at(step) >= 0; step++) {
      if (stepValues.at(step) >= 0) continue;
      const element = reads.at(-1 - stepValues.at(step)) - 1;
      if (element >= 0 && writers.at(element) >= 0) continue;
      if ((elements.get(stepKeys.at(step)) ?? element) !== element) return undefined;
      elements.set(stepKeys.at(step), element);
    }
  }
  return new Map([...elements].map(([key, element]) => [key, values[element] ?? null]));
}

/** By key: the list prefix that no transaction appended. Undefined if the reads do not agree on such a prefix. */
function unwrittenPrefixes(recording: Recording): ReadonlyMap<number, Json> | undefined {
  const { stepKeys, stepValues, reads, writers, values, committedTransactions, firstSteps, keys } = recording;
  const prefixes = new Map<number, Json>();
  for (const one of committedTransactions.toArray()) {
    for (let step = firstSteps.at(one); stepKeys.at(step) >= 0; step++) {
      if (stepValues.at(step) >= 0) continue;
      const key = stepKeys.at(step);
      if (!prefixes.has(key)) {
        const unwritten = keys[key]!.longestElements.filter((element) => writers.at(element) < 0);
        if (unwritten.some((element, at) => keys[key]!.longestElements[at] !== element)) return undefined;
        prefixes.set(key, unwritten.length === 0 ? null : unwritten.map((element) => values[element]!));
      }
      const prefix = prefixes.get(key)!;
      if (isList(prefix) && reads.at(-1 - stepValues.at(step)) < prefix.length) return undefined;
    }
  }
  return prefixes;
}
