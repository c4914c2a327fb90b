/** The filter for a file that users commit. Unlike the one for results, it hides a plain word wherever it stands. */
import { templateOf } from '../../checkers/run/crashes/log-template.ts';
import { anyOf, escapeRegExp } from '../../platform/text/escape.ts';
import { projectVariables } from './env-files.ts';
import { isCredentialName } from './names.ts';
import { secretsOf, secretsOfCommand } from './secrets.ts';
import type { SystemSettings } from './credentials.ts';

/** A switch such as `AUTH_ENABLED=true`, or a value so short that any text has it. */
const NO_SECRET = /^(true|false|yes|no|on|off|none|null|undefined|.{0,2}|\d{3})$/is;
/** A shorter value is hidden only as a whole word. */
const DISTINCT_LENGTH = 6;

/** Hides the value of each variable that is named like a secret: in the environment, in `.env` files, and in an `env` of `system`. */
export function committedTextFilter(system?: SystemSettings): (text: string) => string {
  const fields = system?.described ?? system?.extension;
  const variables = [
    ...Object.entries(process.env),
    ...[{ folder: process.cwd() }, ...(fields ? [fields] : [])].flatMap(projectVariables),
    ...variablesIn(system),
  ];
  const forms = variables
    .flatMap(([name, value = '']) =>
      isCredentialName(name) && !NO_SECRET.test(value.trim()) ? value.trim() : [],
    )
    // A signature has `#` in place of digits.
    .flatMap((value) => (/[a-z]{3}/i.test(value) ? [value, templateOf(value)] : value))
    .sort((a, b) => b.length - a.length);
  const patterns = forms.map((form) =>
    form.length < DISTINCT_LENGTH
      ? `(?<![A-Za-z\\d])${escapeRegExp(form)}(?![A-Za-z\\d])`
      : escapeRegExp(form),
  );
  const pattern = new RegExp(anyOf(patterns), 'g');
  const secrets = fields ? secretsOf({ system }) : secretsOfCommand(process.cwd());
  return (text) => secrets.hide(text).replace(pattern, '***');
}

function variablesIn(value: unknown, name = ''): readonly (readonly [string, string])[] {
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([member, inner]) =>
    name === 'env' ? [[member, String(inner)] as const] : variablesIn(inner, member),
  );
}
