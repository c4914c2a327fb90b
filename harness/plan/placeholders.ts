/** Validates the `{placeholders}` in the strings of a plan. */
import { FILTER_FORMS } from './system/steps/filters.ts';
import { findInvalidPlaceholderFilter, findPlaceholders } from './system/template-vars.ts';
import { didYouMean, inBackticks, type Diagnostic, type Path } from './fields/diagnostic.ts';

/** Reports unknown `{placeholders}` in a string, or recursively in a list or mapping. */
export function checkPlaceholders(path: Path, value: unknown, knownNames: readonly string[]): Diagnostic[] {
  if (typeof value === 'string') {
    const filter = findInvalidPlaceholderFilter(value, knownNames);
    if (filter !== undefined)
      return [
        { path, at: 'value', message: `invalid filter ${inBackticks(filter)}`, expected: FILTER_FORMS },
      ];
    const unknown = [...new Set(findPlaceholders(value))].filter((word) => !knownNames.includes(word));
    return unknown.slice(0, 1).map((word) => ({
      path,
      at: 'value',
      message: `unknown placeholder ${inBackticks(`{${word}}`)}`,
      expected: `one of ${knownNames.map((name) => `{${name}}`).join(', ')}, or {{${word}}} for literal braces`,
      ...didYouMean(word, knownNames),
      ...(path.includes('env') &&
        value.includes(`\${${word}}`) && {
          hint: `a program inherits \`${word}\` from your shell, so leave it out here; on \`proxies\`, list it in \`inherit\``,
        }),
      ...(path.includes('headers') &&
        value.includes(`\${${word}}`) && {
          hint: `headers do not read variables; set \`system.login: { token: '\${${word}}' }\`, with \`header\` unless it is a bearer token`,
        }),
    }));
  }
  if (Array.isArray(value))
    return value.flatMap((inner: unknown, index) => checkPlaceholders([...path, index], inner, knownNames));
  return mappingEntries(value).flatMap(([name, inner]) =>
    checkPlaceholders([...path, name], inner, knownNames),
  );
}

export function placeholdersIn(value: unknown): readonly string[] {
  if (typeof value === 'string') return findPlaceholders(value);
  return typeof value === 'object' && value !== null ? Object.values(value).flatMap(placeholdersIn) : [];
}

export function mappingEntries(value: unknown): [string, unknown][] {
  return typeof value === 'object' && value !== null && !Array.isArray(value) ? Object.entries(value) : [];
}
