/** Hides the secrets of a plan and of the environment in messages, before they are stored or shown. */
import { overlapLength, secretsInLogs } from '../../../hosts/programs/attached/secrets.ts';
import type { Plan } from '../../../plan/index.ts';

const HIDDEN = '***';
const SECRET_NAME =
  /pass(?!ive)|pwd|secret|token|credential|auth(?!or(?!iz))|cookie|(?:api|access|private|[_-])key$/i;
/** Variables that describe the machine or the job. Their values are ordinary words, which messages may contain too. */
const PUBLIC_VARIABLE =
  /^(USER|LOGNAME|HOSTNAME|LANG|TZ|.*TERM|.*_ENV|(LC|XDG|CI|GITHUB|RUNNER|VITEST|npm)_.*)$/;
/** The minimum length of a value whose name suggests a secret, and of any other variable's value. */
const MIN_LENGTH = { named: 4, other: 12 } as const;
/** The minimum length of the part of a secret that is recognized at either end of a write. */
const MIN_PART_LENGTH = 5;
/** A setting in a command line or a configuration file, such as `--requirepass VALUE` or `TOKEN=VALUE`. */
const SETTING = /(?<![\w-])([\w-]+)(?=["']?(?:\s*[=:]\s*|[ \t]+)(?:"([^"]*)"|'([^']*)'|([^\s"'-][^\s"']*)))/g;
const URL_PASSWORD = /:\/\/[^\s:/@]*:([^\s/@]+)@/g;
const CREDENTIAL_HEADER = /^((?:proxy-)?authorization|(?:set-)?cookie):[^\r\n]+/gim;
const JSON_STRING = /"[^"\\]*(?:\\.[^"\\]*)*"/g;
/** The names without which a stored message cannot be read. */
const ENVELOPE_NAME = /^"(dest|body)"$/;

export class MessageSecrets {
  readonly #forms: readonly string[];
  readonly #pattern: RegExp;

  constructor(system?: Plan['system'], env: NodeJS.ProcessEnv = process.env) {
    const variables = Object.entries(env).flatMap(([name, value = '']) =>
      value.length >= MIN_LENGTH.other && !PUBLIC_VARIABLE.test(name) && !value.startsWith('/') ? value : [],
    );
    const { PWD: _, OLDPWD: __, ...named } = env;
    const forms = [...variables, ...namedSecrets(named), ...namedSecrets(system)]
      .filter((secret) => secret.length >= MIN_LENGTH.named && !/^(true|false|none|null)$/i.test(secret))
      .flatMap((secret) => [
        secret,
        JSON.stringify(secret).slice(1, -1),
        encodeURIComponent(Buffer.from(secret).toString()),
        Buffer.from(secret).toString('base64').replace(/=+$/, ''),
      ]);
    const login = secretsInLogs(system?.described ?? system?.extension ?? {});
    this.#forms = [...new Set([...forms, ...login])].sort((a, b) => b.length - a.length);
    const escaped = this.#forms.map((form) => form.replaceAll(/[\\^$.*+?()[\]{}|]/g, '\\$&'));
    this.#pattern = new RegExp(escaped.join('|') || '(?!)', 'g');
  }

  hide(text: string): string {
    return text.replace(this.#pattern, HIDDEN);
  }

  /** Returns whether a secret has one of `words`, as `correct-horse` has `horse`. */
  hasAnyWord(words: readonly string[]): boolean {
    return this.#forms.some((form) =>
      form.split(/\W/).some((part) => words.some((word) => isPartOf(word, part) || isPartOf(part, word))),
    );
  }

  /** Changes only strings, so the result is still JSON. */
  hideInJson(json: string): string {
    // Some encoders escape more characters than JavaScript does.
    if (json.search(this.#pattern) < 0 && !json.includes('\\')) return json;
    return json.replace(JSON_STRING, (literal) => {
      const text = JSON.parse(literal) as string;
      const hidden = this.hide(text);
      return hidden === text || ENVELOPE_NAME.test(literal) ? literal : JSON.stringify(hidden);
    });
  }

  /** For a piece of a stream, which may begin or end within a secret. */
  hideInWrite(text: string): string {
    let rest = this.hide(text).replace(CREDENTIAL_HEADER, `$1: ${HIDDEN}`);
    for (const form of this.#forms) {
      const head = form.includes(rest.slice(0, MIN_PART_LENGTH)) ? overlapLength(form, rest) : 0;
      if (head >= MIN_PART_LENGTH) rest = HIDDEN + rest.slice(head);
      const tail = form.includes(rest.slice(-MIN_PART_LENGTH)) ? overlapLength(rest, form) : 0;
      if (tail >= MIN_PART_LENGTH) rest = rest.slice(0, -tail) + HIDDEN;
    }
    return rest;
  }
}

/** A word may be cut off, or begin with the byte of a length. */
const isPartOf = (part: string, whole: string): boolean =>
  part === whole || (part.length >= MIN_PART_LENGTH && whole.includes(part));

/** Returns the values of the fields and settings whose names suggest a secret, at any depth. */
function namedSecrets(value: unknown, name = ''): string[] {
  if (typeof value === 'string') {
    const settings = [...value.matchAll(SETTING)].filter(([, setting]) => SECRET_NAME.test(setting!));
    return [
      ...(SECRET_NAME.test(name) ? [value] : []),
      ...settings.map((match) => match[2] ?? match[3] ?? match[4]!),
      ...[...value.matchAll(URL_PASSWORD)].map((match) => match[1]!),
    ];
  }
  // In a list of arguments, an option names the next item.
  if (Array.isArray(value))
    return value.flatMap((item, at) => namedSecrets(item, /^-[\w-]+$/.exec(String(value[at - 1]))?.[0]));
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([field, inner]) => namedSecrets(inner, field));
}
