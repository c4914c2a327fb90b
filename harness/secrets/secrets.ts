/**
 * The filter for everything that a run stores or prints. A plan's recorders, checks and invariants see the original text,
 * so no verdict depends on which secrets a shell has.
 */
import { resolve, sep } from 'node:path';
import { templateOf } from '../../checkers/run/crashes/log-template.ts';
import { requestName } from '../../nemesis/moments/sends.ts';
import { anyOf, escapeRegExp } from '../../platform/text/escape.ts';
import {
  BEFORE_PASSWORD,
  findCredentials,
  findPlainPasswords,
  inSettings,
  isPlainText,
  keptCredentialsIn,
  looksRandom,
  type SystemSettings,
} from './credentials.ts';
import type { Variable } from './env-files.ts';
import { IssuedSecrets } from './issued.ts';
import { findCertainSecrets, replaceRanges } from './positions.ts';

const HIDDEN = '***';
/** So many characters identify a random secret. Beside the ellipsis of a shortened text, fewer identify any secret. */
const PART_LENGTH = { anywhere: 12, atEllipsis: 5 } as const;
const DIGITS = /^\d{6,}$/;
const ELLIPSIS = /( ?… ?)/;
/** Credentials that no list has, such as the token of a session. "Basic authentication" is none. */
const AUTHORIZATION = /(?<=\b(?:Bearer|Basic) )(?![A-Z]?[a-z-]+\b(?![+/=]|[.-]\w))[\w.~+/-]{8,}=*/g;
const CREDENTIAL_HEADER = /(?<=\r\n(?:(?:proxy-)?authorization|(?:set-)?cookie): ?)\S[^\r\n]*/gi;
/** Besides the secrets themselves, only text with one of these needs a closer look. An escape may disguise a secret. */
const SIGNS = ['…', 'Bearer ', 'Basic ', '\r\n', '\\'];
const ENDS_WITH_PASSWORD_NAME = new RegExp(`${BEFORE_PASSWORD}$`);
/** A killed process may have written half a line. */
const JSON_STRING = /"[^"\\\n]*(?:\\.[^"\\\n]*)*(?:"|\\?$)/g;

export interface HideOptions {
  /** Writes `***[DB_PASSWORD]`, so that texts that differed still differ, and a replay can tell where a secret was. */
  readonly hasLabels?: boolean;
  /** For a history, in which `ReplySecrets` has numbered them. A further change could alter its verdict. */
  readonly skipsIssued?: boolean;
}

export class Secrets {
  /** What the service has handed out during the run. */
  readonly issued = new IssuedSecrets();
  /** Each form in which a secret may appear. */
  readonly #labelByForm = new Map<string, string>();
  readonly #labelBySecret = new Map<string, string>();
  /** The forms that are hidden only where a password stands. */
  readonly #plainPasswords = new Set<string>();
  readonly #env: NodeJS.ProcessEnv;
  readonly #publicNames: readonly string[];
  /** Matches each form, or the start of a random one. */
  #pattern = new RegExp(anyOf([]), 'g');

  /** `publicNames` stay readable even if a password equals one. */
  constructor(
    system: SystemSettings = {},
    env: NodeJS.ProcessEnv = process.env,
    publicNames: readonly string[] = [],
  ) {
    this.#env = env;
    this.#publicNames = publicNames;
    this.add(system);
  }

  /** Adds the secrets of a system. Those of containers are known only once the run has read their files. */
  add(system: SystemSettings): void {
    this.#addPlain(findPlainPasswords(system, this.#env));
    this.#addAll(findCredentials(system, this.#env));
  }

  /** Adds the secrets to which the words of a command refer. */
  addKept(words: readonly string[]): void {
    this.#addAll(keptCredentialsIn(words));
  }

  /** Adds a value that the run has used under the name of a credential. */
  addNamed(name: string, value: string): void {
    this.#addPlain(findPlainPasswords({}, { password: value }).map(([, password]) => [name, password]));
    this.#addAll(inSettings(value, 'password').map((secret) => [name, secret]));
  }

  /** Adds the credentials that are written in a text, such as a script. */
  addWrittenIn(text: string): void {
    this.#addPlain(findPlainPasswords({}, { file: text }));
    this.#addAll(inSettings(text).map((secret) => ['file', secret]));
  }

  #addPlain(passwords: readonly Variable[]): void {
    for (const [name, password] of passwords) {
      if (this.#labelByForm.has(password)) continue;
      this.#plainPasswords.add(password);
      this.#labelByForm.set(password, labelOf(name));
    }
  }

  #addAll(credentials: readonly Variable[]): void {
    for (const [source, secret] of credentials) {
      if (this.#labelBySecret.has(secret) || this.#publicNames.includes(secret)) continue;
      const name = labelOf(source);
      const label = [...this.#labelBySecret.values()].includes(name)
        ? `${name}:${this.#labelBySecret.size}`
        : name;
      this.#labelBySecret.set(secret, label);
      this.#plainPasswords.delete(secret);
      for (const form of formsOf(secret)) this.#labelByForm.set(form, label);
    }

    const patterns = [...this.#labelByForm.keys()]
      .sort((a, b) => b.length - a.length)
      .map((form) => (this.#plainPasswords.has(form) ? patternOfPlainPassword(form) : patternOf(form)));
    this.#pattern = new RegExp(anyOf(patterns), 'g');
  }

  /** A quick test. If it is false, no method with these options changes the text or a part of it. */
  mayOccurIn(text: string, options?: HideOptions): boolean {
    return SIGNS.some((sign) => text.includes(sign)) || this.occursIn(text, options);
  }

  /** If true, data can be searched without decoding it, which is much faster. */
  get isAscii(): boolean {
    return Buffer.byteLength(this.#pattern.source) === this.#pattern.source.length;
  }

  /** For data, which cannot be changed. */
  occursIn(text: string, { skipsIssued = false }: HideOptions = {}): boolean {
    return (
      text.search(this.#pattern) >= 0 ||
      (!skipsIssued && this.issued.occursIn(text)) ||
      findCertainSecrets(text).length > 0
    );
  }

  /** For a program, whose libraries may have texts that only look like a URL with a password. */
  hasKnownSecret(bytes: Buffer): boolean {
    return bytes.toString(this.isAscii ? 'latin1' : 'utf8').search(this.#pattern) >= 0;
  }

  hide(text: string, { hasLabels = false, skipsIssued = false }: HideOptions = {}): string {
    // A lone word is more likely a role or a type than a weak password.
    if (!this.mayOccurIn(text, { skipsIssued }) || (isPlainText(text) && !DIGITS.test(text))) return text;
    const mark = (label: string): string => markOf(label, hasLabels);

    const known = this.#hideForms(this.#hideAtEllipses(text, mark), mark);
    const shown = replaceRanges(known, findCertainSecrets(known), () => mark('position'));
    return (skipsIssued ? shown : this.issued.hide(shown, mark('reply')))
      .replace(CREDENTIAL_HEADER, mark('header'))
      .replace(AUTHORIZATION, mark('header'));
  }

  /** Applies `hide` to the strings of a JSON text, which stays JSON. */
  hideInJson(json: string, options?: HideOptions): string {
    if (!this.mayOccurIn(json, options)) return json;
    return json.replace(JSON_STRING, (literal, at: number) => {
      try {
        const text = JSON.parse(literal) as string;
        // The name that marks a plain word as a password is in the string before it.
        const isNamed =
          this.#plainPasswords.has(text) &&
          ENDS_WITH_PASSWORD_NAME.test(json.slice(Math.max(0, at - 64), at));
        const shown = isNamed
          ? markOf(this.#labelByForm.get(text)!, options?.hasLabels)
          : this.hide(text, options);
        return shown === text ? literal : JSON.stringify(shown);
      } catch {
        return this.hide(literal, options);
      }
    });
  }

  /** Applies `hide` to the strings of a JSON value. */
  hideIn<Value extends object>(value: Value): Value {
    const json = JSON.stringify(value);
    const shown = this.hideInJson(json);
    return shown === json ? value : (JSON.parse(shown) as Value);
  }

  /** Changes an error and its cause in place, after applying `prepare` to each text. */
  hideInThrown(error: unknown, prepare = (text: string): string => text): void {
    for (const one of [error, (error as Error | undefined)?.cause])
      if (one instanceof Error)
        // The message of some errors is only a getter.
        for (const member of ['message', 'stack'] as const)
          Reflect.set(one, member, this.hide(prepare(String(one[member] ?? ''))));
  }

  #hideForms(text: string, mark: (label: string) => string): string {
    let shown = '';
    let end = 0;
    for (const { index } of text.matchAll(this.#pattern)) {
      if (index < end) continue;
      const { length, label } = this.#longestPart((form) => sharedLength(form, text, index));
      shown += text.slice(end, index) + mark(label);
      end = index + length;
    }
    return shown + text.slice(end);
  }

  #hideAtEllipses(text: string, mark: (label: string) => string): string {
    const parts = text.split(ELLIPSIS);
    const isSecret = (piece: string): boolean =>
      piece.length >= PART_LENGTH.atEllipsis && !isPlainText(piece);
    for (let at = 1; at < parts.length; at += 2) {
      const before = parts[at - 1]!;
      const start = this.#longestPart((form) => overlapLength(before, form));
      const cut = before.length - start.length;
      if (isSecret(before.slice(cut))) parts[at - 1] = before.slice(0, cut) + mark(start.label);

      const after = parts[at + 1]!;
      const rest = this.#longestPart((form) => overlapLength(form, after));
      if (isSecret(after.slice(0, rest.length))) parts[at + 1] = mark(rest.label) + after.slice(rest.length);
    }
    return parts.join('');
  }

  #longestPart(lengthOf: (form: string) => number): { readonly length: number; readonly label: string } {
    let longest = { length: 0, label: '' };
    for (const [form, label] of this.#labelByForm) {
      const length = lengthOf(form);
      if (length > longest.length) longest = { length, label };
    }
    return longest;
  }
}

/** Returns the filter for a plan, whose list of requests may have credentials too. */
export function secretsOf({
  system,
  workload,
}: {
  readonly system?: SystemSettings;
  readonly workload?: { readonly requests?: unknown };
}): Secrets {
  const settings = { ...system, listedRequests: workload?.requests };
  return new Secrets(settings);
}

/** Returns the filter for a command that runs in `folder`. */
export function secretsOfCommand(folder: string): Secrets {
  return new Secrets({ extension: { folder } });
}

/** Returns the filter for what is stored at `path`. Results refer to each other, so the names in that path stay readable. */
export function secretsOfResults(path: string): Secrets {
  return new Secrets({ extension: { folder: process.cwd() } }, process.env, resolve(path).split(sep));
}

/** For an error from outside any run, which may quote the command line, or what a module has thrown while it loaded. */
export function hideInError(text: string): string {
  const settings = { extension: { folder: process.cwd() }, words: process.argv.slice(2) };
  return new Secrets(settings).hide(text);
}

const markOf = (label: string, hasLabel = false): string => (hasLabel ? `${HIDDEN}[${label}]` : HIDDEN);
const labelOf = (source: string): string => source.replaceAll(/[^\w.-]/g, '_');

function formsOf(secret: string): readonly string[] {
  if (isPlainText(secret) || DIGITS.test(secret)) return [secret];
  const bytes = Buffer.from(secret);
  const template = templateOf(secret);
  const name = requestName(bytes);
  return [
    secret,
    secret.trim().replaceAll(/\s+/g, ' '),
    JSON.stringify(secret).slice(1, -1),
    encodeURIComponent(bytes.toString()),
    bytes.toString('base64').replace(/=+$/, ''),
    // Signatures replace digits, and the name of a request has only words.
    ...(template.length >= 7 && !isPlainText(template) ? [template] : []),
    ...(name.includes(' ') && !looksRandom(secret) ? [name] : []),
  ];
}

function patternOf(form: string): string {
  if (DIGITS.test(form)) return `(?<!\\w|\\d\\.)${form}(?!\\w)`;
  if (isPlainText(form)) return `(?<![\\w./-])${escapeRegExp(form)}(?![\\w/-])`;
  if (!looksRandom(form.replaceAll('#', '0'))) return escapeRegExp(form);

  // The words before the random part, as in `order-service-7d9f…`, identify nothing.
  const words = /^([A-Za-z][a-z]*[-_])*/.exec(form)![0];
  return escapeRegExp(form.slice(0, Math.max(PART_LENGTH.anywhere, words.length + 4)));
}

/** It starts with the word, because a search that looks behind at every position is slow. */
const patternOfPlainPassword = (word: string): string =>
  `${word}(?:(?<=${BEFORE_PASSWORD}${word})(?![\\w-]|://)|(?<=:${word})(?=@))`;

/** Returns how much of the start of `form` is in `text` at `index`. */
function sharedLength(form: string, text: string, index: number): number {
  let length = 0;
  while (length < form.length && form[length] === text[index + length]) length++;
  return length;
}

/** Returns the length of the longest end of `left` that is also the start of `right`. */
function overlapLength(left: string, right: string): number {
  let length = Math.min(left.length, right.length);
  while (length > 0 && !right.startsWith(left.slice(-length))) length--;
  return length;
}
