/** Hides the secrets of a plan and of the environment in messages, statuses and log lines, before they are stored or shown. */
import { overlapLength, secretsInLogs } from '../../hosts/programs/attached/secrets.ts';
import type { Plan } from '../index.ts';

const HIDDEN = '***';
const SECRET_NAME =
  /pass(?!ive)|pwd|secret|token|credential|auth(?!or(?!iz))|cookie|(?:api|access|private|[_-])key$/i;
/** Variables that describe the machine or the job. Their values are ordinary words, which messages may contain too. */
const PUBLIC_VARIABLE =
  /^(USER|LOGNAME|HOSTNAME|LANG|TZ|.*TERM|.*_ENV|(LC|XDG|CI|GITHUB|RUNNER|VITEST|npm)_.*)$/;
/** The minimum length of a value whose name suggests a secret, of any other variable's value, and of one of its lines. */
const MIN_LENGTH = { named: 4, other: 12, line: 20 } as const;
/** The minimum length of the part of a secret that is recognized at either end of a write. */
const MIN_PART_LENGTH = 5;
/** Values that a message may contain by chance, such as the password `postgres` or the queue name `shipped-orders`. */
const ORDINARY_TEXT = { named: /^([a-z]{1,11}|\d{1,7})$/i, other: /^([A-Z]?[a-z]+([-_. ]|$))+$/ } as const;
/** A setting in a command line or a configuration file, such as `--requirepass VALUE` or `TOKEN=VALUE`. */
const SETTING = /(?<![\w-])([\w-]+)(?=["']?(?:\s*[=:]\s*|[ \t]+)(?:"([^"]*)"|'([^']*)'|([^\s"'-][^\s"']*)))/g;
const URL_PASSWORD = /:\/\/[^\s:/@]*:([^\s/@]+)@/g;
const CREDENTIAL_HEADER = /^((?:proxy-)?authorization|(?:set-)?cookie):[^\r\n]+/gim;
const JSON_STRING = /"[^"\\]*(?:\\.[^"\\]*)*"/g;
/** The names without which a stored message or log line cannot be read. */
const ENVELOPE_NAME = /^"(dest|body|time|event|data)"$/;
/** Stands for one secret, as `***[DB_PASSWORD]` does. */
export const LABELLED_SECRET = /\*\*\*\[[\w.:-]+\]/g;

/** A value, and the name of the variable or setting that has it. */
type Secret = readonly [name: string, value: string];

export interface SecretOptions {
  /** Variables besides those of the environment. A name may occur several times. */
  readonly variables?: readonly Secret[];
  /** If true, a value such as `postgres` or `3600` is not treated as a secret, because errors contain such text by chance. */
  readonly keepsWords?: boolean;
}

export class MessageSecrets {
  readonly #forms: readonly string[];
  readonly #pattern: RegExp;
  readonly #labelByForm = new Map<string, string>();
  readonly #formByLabel = new Map<string, string>();

  constructor(system?: Plan['system'], env: NodeJS.ProcessEnv = process.env, options: SecretOptions = {}) {
    const isKept = (value: string, kind: keyof typeof ORDINARY_TEXT): boolean =>
      options.keepsWords === true && ORDINARY_TEXT[kind].test(value);
    const { PWD: _, OLDPWD: __, ...named } = env;
    const variables = [...Object.entries(named), ...(options.variables ?? [])]
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .flatMap(([name, value = '']): Secret[] => {
        const isOpaque =
          value.length >= MIN_LENGTH.other &&
          !PUBLIC_VARIABLE.test(name) &&
          !value.startsWith('/') &&
          !isKept(value, 'other');
        return [...(isOpaque ? [value] : []), ...namedSecrets(value, name)].map((secret) => [name, secret]);
      });
    const settings = namedSecrets(system).map((secret): Secret => ['plan', secret]);
    // Compose files often use the name of the user or of a service as the password, and logs are full of those names.
    const { kinds, login: account } = system?.described ?? {};
    const names = kinds === undefined ? [] : [account?.user, ...Object.keys(kinds)];
    const secrets = [...settings, ...variables].filter(
      ([, secret]) =>
        secret.length >= MIN_LENGTH.named &&
        !names.includes(secret) &&
        !isKept(secret, 'named') &&
        !/^(true|false|none|null)$/i.test(secret),
    );
    const login = secretsInLogs(system?.described ?? system?.extension ?? {}).filter(
      (form) => !isKept(form, 'named'),
    );

    const counts = new Map<string, number>();
    const forms = [
      ...secrets.flatMap(([name, secret]) => encodingsOf(secret).map((form): Secret => [name, form])),
      ...login.map((form): Secret => ['login', form]),
    ];
    for (const [source, form] of forms) {
      const name = source.replaceAll(/[^\w.-]/g, '_') || '_';
      const count = counts.get(name) ?? 0;
      const label = `${HIDDEN}[${name}${count === 0 ? '' : `:${count}`}]`;
      counts.set(name, count + 1);
      this.#formByLabel.set(label, form);
      if (!this.#labelByForm.has(form)) this.#labelByForm.set(form, label);
    }

    this.#forms = [...this.#labelByForm.keys()].sort((a, b) => b.length - a.length);
    const escaped = this.#forms.map((form) => form.replaceAll(/[\\^$.*+?()[\]{}|]/g, '\\$&'));
    this.#pattern = new RegExp(escaped.join('|') || '(?!)', 'g');
  }

  hide(text: string): string {
    return text.replace(this.#pattern, HIDDEN);
  }

  /** Returns a function that hides the secrets, and also each `change(secret)` that is long enough to identify its secret. */
  hiderAlsoOf(change: (secret: string) => string): (text: string) => string {
    const changed = this.#forms.map(change).filter(({ length }) => length >= MIN_LENGTH.other);
    return (text) => changed.reduce((rest, form) => rest.replaceAll(form, HIDDEN), this.hide(text));
  }

  occursIn(text: string): boolean {
    return text.search(this.#pattern) >= 0;
  }

  /** Hides each secret behind a label of its own, so that texts that differed still differ. */
  label(text: string): string {
    return text.replace(this.#pattern, (form) => this.#labelByForm.get(form)!);
  }

  /** Undoes `label`, for the secrets that this process knows. */
  reveal(text: string): string {
    return text.replace(LABELLED_SECRET, (label) => this.#formByLabel.get(label) ?? label);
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
    if (!this.occursIn(json) && !json.includes('\\')) return json;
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

const encodingsOf = (secret: string): readonly string[] => [
  secret,
  JSON.stringify(secret).slice(1, -1),
  encodeURIComponent(Buffer.from(secret).toString()),
  Buffer.from(secret).toString('base64').replace(/=+$/, ''),
  // A log stores the lines of a key one by one.
  ...(secret.includes('\n') ? secret.split(/\r?\n/).filter(({ length }) => length >= MIN_LENGTH.line) : []),
];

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
