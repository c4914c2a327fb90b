/** Replaces the secrets on a command line by references (`kept.ts`), before anything can store or print them. */
import { existsSync } from 'node:fs';
import { parse } from 'yaml';
import { escapeRegExp } from '../../platform/text/escape.ts';
import { findCredentials, inRequests, inSettings, inVariable } from './credentials.ts';
import type { Variable } from './env-files.ts';
import { keepSecret, mapStrings, referenceToVariable } from './kept.ts';
import { findCertainSecrets, replaceRanges } from './positions.ts';

/** With a number, the variable for a secret that has no name. */
const DEFAULT_NAME = 'FAULTLINE_SECRET';

const unnamed: string[] = [];

/** For `path=value` of `--set`. One that is not valid is left for the plan's loader to report. */
export function settingWithReferences(setting: string): string {
  const [, path = '', text = ''] = /^([^=]*)=(.*)$/s.exec(setting) ?? [];
  if (path === 'name') return setting;
  const value = parseOrUndefined(text);
  const steps = path.trim().split('.');
  const nested = steps.reduceRight((inner, step) => ({ [step]: inner }), value as object);
  const name = typeof value === 'string' && steps.at(-2) === 'env' ? steps.at(-1)! : DEFAULT_NAME;

  const hidden = withReferences(value, nested, /^\w+$/.test(name) ? name : DEFAULT_NAME);
  if (hidden === value) return setting;
  return `${path}=${typeof hidden === 'string' && /^[\w.]+$/.test(hidden) ? hidden : JSON.stringify(hidden)}`;
}

export const wordsWithReferences = (words: readonly string[]): readonly string[] =>
  withReferences(words, words, DEFAULT_NAME);

function parseOrUndefined(text: string): unknown {
  try {
    const value: unknown = parse(text, { logLevel: 'error' });
    JSON.stringify(value); // an alias can make it circular
    return value;
  } catch {
    return undefined;
  }
}

/** `context` is `value` with the names that lead to it. */
function withReferences<Value>(value: Value, context: unknown, name: string): Value {
  const variables = Object.entries(process.env).filter(
    ([variable, text = '']) => /^\w+$/.test(variable) && inVariable(variable, text).length > 0,
  ) as Variable[];
  const secrets = [
    ...variables.map(([, text]) => text),
    ...findCredentials({ extension: { folder: process.cwd() } }, process.env).map(([, secret]) => secret),
    ...inSettings(context),
    ...inRequests(context),
  ];
  const pattern = new RegExp(
    ['__hidden\\.[\\w.]+', ...secrets.sort((a, b) => b.length - a.length).map(escapeRegExp)].join('|'),
    'g',
  );

  const references = new Map(variables.map(([variable, text]) => [text, referenceToVariable(variable)]));
  // Each secret of a command line needs a variable of its own.
  const nameFor = (secret: string): string => {
    if (secret === value && name !== DEFAULT_NAME) return name;
    if (!unnamed.includes(secret)) unnamed.push(secret);
    return `${DEFAULT_NAME}_${unnamed.indexOf(secret) + 1}`;
  };
  const referenceTo = (secret: string): string => {
    if (secret.startsWith('__hidden.')) return secret;
    return references.getOrInsertComputed(secret, () => keepSecret(nameFor(secret), secret));
  };
  return mapStrings(value, (text) => {
    // Faultline itself may need a path, and the ID of a build in it only looks like a secret.
    if (existsSync(text)) return text;
    const known = text.replace(pattern, referenceTo);
    return replaceRanges(known, findCertainSecrets(known), referenceTo);
  });
}
