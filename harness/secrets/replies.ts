/**
 * Hides the credentials that a service hands out, before its replies are recorded. Each gets a number, so that equal ones stay equal and
 * a later check reaches the same verdict. A number, unlike a hash, gives no weak password away.
 */
import { FRESH_NAME } from '../../checkers/races/names.ts';
import { instantOf } from '../../checkers/races/values.ts';
import { isList, isObject } from '../../history/json.ts';
import type { Json } from '../../history/op.ts';
import { isCredentialName, isPlainText, looksRandom } from './credentials.ts';

/** Names that begin like `password`, but are not credentials. */
const HARMLESS_NAME = /pass(enger|ed|age|ing)|(by|com)pass/i;
const SESSION_NAME = /^(session([_-]?id)?|sid|jwt|nonce|otp|bearer|csrf\w*|xsrf\w*)$/i;
const TOKEN = /[\w~+-]{16,}(?:[./][\w~+-]{8,})*={0,2}/g;
const UUID = /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/i;
/** A named value in a URL, a script or a form. */
const NAMED_VALUE =
  /([\w-]+)(["']?\s*[=:]\s*["']?|["'][^<>]{0,80}?\s(?:value|content)=["'])([^\s"'<>&;,]{6,})/g;
/** A shorter value may be an ID, which other texts contain by chance. */
const MIN_LENGTH = 6;
/** So many of the latest secrets are also looked for inside other strings. */
const MAX_RECENT = 32;

export const isSecretName = (name: string): boolean =>
  (isCredentialName(name) && !HARMLESS_NAME.test(name)) || SESSION_NAME.test(name);

export class ReplySecrets {
  readonly #numbers = new Map<string, number>();
  readonly #recent = new Set<string>();
  readonly #onSecret: (secret: string) => void;

  /** `onSecret` gets each value that is given a new number. */
  constructor(onSecret: (secret: string) => void) {
    this.#onSecret = onSecret;
  }

  /** Adds a value that the plan uses as a credential. It may be a `cookie` header. */
  add(value: Json): void {
    if (typeof value !== 'string') return;
    for (const secret of value.split('; ').map((part) => part.replace(/^[^=]+=(?=[^=])/, ''))) {
      if (secret.length < MIN_LENGTH || isPlainText(secret) || secret.search(FRESH_NAME) >= 0) continue;
      this.#numberOf(secret);
      this.#recent.delete(secret);
      this.#recent.add(secret);
      if (this.#recent.size > MAX_RECENT) this.#recent.delete(this.#recent.values().next().value!);
    }
  }

  hide(value: Json, name = ''): Json {
    if (typeof value === 'string') return this.#hideString(value, name);
    if (isList(value)) return value.map((item) => this.hide(item, name));
    if (!isObject(value)) return value;
    return Object.fromEntries(
      Object.entries(value).map(([key, item]) => [this.#hideString(key, ''), this.hide(item, key)]),
    );
  }

  #hideString(text: string, name: string): string {
    const isSecret = text !== '' && isSecretName(name) && instantOf(text) === undefined;
    if (isSecret || this.#numbers.has(text)) return this.#numberOf(text);
    if (text.length < MIN_LENGTH) return text;

    let shown = text;
    for (const secret of this.#recent)
      if (shown.includes(secret)) shown = shown.replaceAll(secret, this.#numberOf(secret));
    return shown
      .replace(TOKEN, (word) => (looksRandom(word) && !UUID.test(word) ? this.#numberOf(word) : word))
      .replace(NAMED_VALUE, (all, key: string, between: string, secret: string) =>
        isSecretName(key) && !secret.includes('***') ? key + between + this.#numberOf(secret) : all,
      );
  }

  /** A trial's name stays, because it tells whose item this is. */
  #numberOf(secret: string): string {
    const names = secret.match(FRESH_NAME) ?? [];
    const rest = secret.replace(FRESH_NAME, '');
    if (rest === '') return secret;

    if (!this.#numbers.has(rest)) {
      this.#numbers.set(rest, this.#numbers.size + 1);
      this.#onSecret(secret);
    }
    return `${names.join('')}***${this.#numbers.get(rest)}`;
  }
}
