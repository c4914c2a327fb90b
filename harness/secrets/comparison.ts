/** Compares what was stored by shells that knew different secrets. */
import { templateOf } from '../../checkers/run/crashes/log-template.ts';
import { anyOf, escapeRegExp } from '../../platform/text/escape.ts';
import { isPlainText } from './credentials.ts';
import { projectVariables } from './env-files.ts';
import { findCertainSecrets, replaceRanges } from './positions.ts';

const LABEL = /\*\*\*\[[\w.:-]+\]/;
/** A word of a signature, where `#` stands for digits. */
const SIGNATURE_WORD = /[\w#+*-]{12,}/g;
/** Letters and digits that alternate as in no name, except a mangled one. */
const RANDOM_WORD = /^(?!_[ZR]).*#[A-Za-z]+#[A-Za-z]+#/;

/** Compares two lines of histories. */
export function isSameButForSecrets(one: string, other: string): boolean {
  return one === other || fillsLabels(one, other) || fillsLabels(other, one);
}

/** Whether `text` is `template` with any texts in place of its labels. */
function fillsLabels(template: string, text: string): boolean {
  const [first = '', ...parts] = template.split(LABEL);
  const last = parts.pop();
  if (last === undefined || !text.startsWith(first) || !text.endsWith(last)) return false;

  let at = first.length;
  for (const part of parts) {
    const found = text.indexOf(part, at);
    if (found < 0) return false;
    at = found + part.length;
  }
  return at <= text.length - last.length;
}

/** Hides the random words in the template of a log line. It is then the same whether or not a shell knew them as secrets. */
export function withoutRandomWords(template: string): string {
  return template.replace(SIGNATURE_WORD, (word) => (RANDOM_WORD.test(word) ? '***' : word));
}

/**
 * Whether two signatures differ only where one has `***`. In a listed signature, that
 * stands for any word, or for the several words of a variable. In a finding, it stands for a credential, which is no plain word.
 */
export function matchesButForSecrets(listed: string, found: string): boolean {
  return (
    replaceRanges(listed, findCertainSecrets(listed), () => '***') === found ||
    // Without its variable, the word may be empty.
    hiddenTexts(listed, found, '\\S*') !== undefined ||
    hiddenTexts(found, listed, '\\S+')?.some(isPlainText) === false ||
    (hiddenTexts(listed, found, '.+') !== undefined &&
      hiddenTexts(listed, found, `${patternOfVariables()}|\\S+`) !== undefined)
  );
}

function patternOfVariables(): string {
  const variables = [...Object.entries(process.env), ...projectVariables({ folder: process.cwd() })];
  const phrases = variables.map(([, value = '']) => templateOf(value)).filter((text) => text.includes(' '));
  return anyOf(phrases.map(escapeRegExp));
}

/** Matches `text` against `template`, in which each `***` is a wildcard for the regular expression `pattern`. Returns what the wildcards matched. */
function hiddenTexts(template: string, text: string, pattern: string): readonly string[] | undefined {
  if (!template.includes('***')) return undefined;
  const parts = template.split(/\*{3,}/).map(escapeRegExp);
  return new RegExp(`^${parts.join(`(${pattern})`)}$`).exec(text)?.slice(1);
}
