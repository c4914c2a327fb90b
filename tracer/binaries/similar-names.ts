/** Suggests functions for a name that matches none. */
import { findClosestWord } from '../../platform/text/nearest.ts';
import { normalizeName, plainName, shortName } from './function-names.ts';

const MAX_SUGGESTIONS = 5;

/** Says that `name` is none of `symbols`. */
export function noFunctionText(name: string, symbols: Iterable<string>): string {
  const similar = similarNames(name, symbols);
  const hint =
    similar.length > 0
      ? `did you mean ${similar.join(', ')}?`
      : 'a function has no name if it was inlined, or if it is not exported and its file is stripped';
  return `no function "${name}" in the executables and libraries of the nodes; ${hint}`;
}

export function similarNames(name: string, symbols: Iterable<string>): string[] {
  const nameParts = normalizeName(name).split(/[./]/);
  const names = [...symbols].map((symbol) => shortName(plainName(symbol)));
  const suggestions = new Set<string>();
  // First compare as many qualifiers as the name has, and then none, in case the qualifiers are wrong.
  for (const length of new Set([nameParts.length, 1])) {
    const byEnding = new Map<string, string[]>();
    for (const candidateName of names) {
      const ending = normalizeName(candidateName).split('.').slice(-length).join('.');
      byEnding.set(ending, [...(byEnding.get(ending) ?? []).slice(0, MAX_SUGGESTIONS), candidateName]);
    }
    while (suggestions.size < MAX_SUGGESTIONS) {
      const found = findClosestWord(nameParts.slice(-length).join('.'), [...byEnding.keys()]);
      if (found === undefined) break;
      for (const candidateName of byEnding.get(found)!) suggestions.add(candidateName);
      byEnding.delete(found);
    }
    if (suggestions.size > 0) break;
  }
  return [...suggestions].slice(0, MAX_SUGGESTIONS);
}
