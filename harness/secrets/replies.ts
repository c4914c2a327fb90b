/**
 * Hides the credentials that a service hands out, before its replies are recorded. Each gets a number, so that equal ones stay equal and
 * a later check reaches the same verdict. A number, unlike a hash, gives no weak password away.
 */
import { FRESH_NAME } from '../../checkers/races/names.ts';
import { instantOf } from '../../checkers/races/values.ts';
import { escapeRegExp } from '../../platform/text/escape.ts';
import { isList, isObject } from '../../history/json.ts';
import type { Json } from '../../history/op.ts';
import { isPlainText, looksRandom } from './credentials.ts';
import { isSecretField, isSecretName, namesOfMember, scalarTextOf, secretFieldsOf } from './names.ts';
import { findSecretsByPosition } from './positions.ts';

const TOKEN = /[\w~+-]{16,}(?:[./][\w~+-]{8,})*={0,2}/g;
const UUID = /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/i;
/** A shorter value may be an ID, which other texts contain by chance. */
const MIN_LENGTH = 6;
/** So many of the latest secrets are also looked for inside other strings. */
const MAX_RECENT = 32;

export class ReplySecrets {
  readonly #numbers = new Map<string, number>();
  /** The secrets that are hidden only where a name says so, because the same text may be an ordinary value elsewhere. */
  readonly #ordinary = new Set<string>();
  /** The credentials that the plan's requests contain. */
  readonly #given: readonly string[];
  readonly #recent = new Set<string>();
  readonly #onSecret: (secret: string) => void;

  /** `onSecret` gets each value that is given a new number. */
  constructor(onSecret: (secret: string) => void, given: readonly string[] = []) {
    this.#given = given;
    this.#onSecret = onSecret;
  }

  /** Adds a value that the plan uses as a credential. It may be a `cookie` header. */
  add(value: Json): void {
    const parts = scalarTextOf(value)?.split('; ') ?? [];
    for (const secret of parts.map((part) => part.replace(/^[^=]+=(?=[^=])/, ''))) {
      if (
        secret.length < MIN_LENGTH ||
        (isPlainText(secret) && !/^\d+$/.test(secret)) ||
        secret.search(FRESH_NAME) >= 0
      )
        continue;
      this.#numberOf(secret);
      this.#recent.delete(secret);
      this.#recent.add(secret);
      if (this.#recent.size > MAX_RECENT) this.#recent.delete(this.#recent.values().next().value!);
    }
  }

  hide(reply: Json): Json {
    // A reply may repeat a credential where no name marks it, even before the field that has it.
    const named = secretFieldsOf(reply).filter(isDistinctive).slice(0, MAX_RECENT);
    return this.#hideValue(reply, [], [...new Set([...this.#given, ...named, ...this.#recent])]);
  }

  #hideValue(value: Json, names: readonly string[], known: readonly string[]): Json {
    const text = scalarTextOf(value);
    if (text !== undefined && isSecretField(names, value) && instantOf(value) === undefined) {
      const isSure = typeof value === 'string' && (isSecretName(names.at(-1) ?? '') || isDistinctive(text));
      return this.#numberOf(text, !isSure);
    }
    if (typeof value === 'string') return this.#hideString(value, known);
    if (text !== undefined) return known.includes(text) ? this.#numberOf(text, true) : value;

    if (isList(value)) return value.map((item) => this.#hideValue(item, names, known));
    if (!isObject(value)) return value;
    return Object.fromEntries(
      Object.entries(value).map(([key, item]) => [
        this.#hideString(key, known),
        isOAuthCode(value, key)
          ? this.#numberOf(item as string)
          : this.#hideValue(item, namesOfMember(names, value, key), known),
      ]),
    );
  }

  #hideString(text: string, known: readonly string[]): string {
    if (this.#numbers.has(text) && !this.#ordinary.has(text)) return this.#numberOf(text);
    if (text.length < MIN_LENGTH) return text;

    let shown = text;
    for (const secret of known) {
      if (!shown.includes(secret)) continue;
      const isNumber = /^\d+$/.test(secret);
      const pattern = isNumber ? String.raw`(?<!\w|\d\.)${secret}(?!\w)` : escapeRegExp(secret);
      shown = shown.replaceAll(new RegExp(pattern, 'g'), () => this.#numberOf(secret, isNumber));
    }
    shown = shown.replace(TOKEN, (word) =>
      looksRandom(word) && !UUID.test(word) ? this.#numberOf(word) : word,
    );

    let result = '';
    let end = 0;
    for (const [from, to] of findSecretsByPosition(shown)) {
      // A part may be hidden already. The rest of a value, such as a signature, is secret too.
      const parts = shown.slice(from, to).split(/(\*\*\*\d+)/);
      const isSecret = (part: string, at: number): boolean =>
        parts.length === 1 || (at % 2 === 0 && isDistinctive(part));
      result += shown.slice(end, from);
      result += parts
        .map((part, at) => (isSecret(part, at) ? this.#numberOf(part, !isDistinctive(part)) : part))
        .join('');
      end = to;
    }
    return result + shown.slice(end);
  }

  /** A trial's name stays, because it tells whose item this is. */
  #numberOf(secret: string, isOrdinary = false): string {
    const names = secret.match(FRESH_NAME) ?? [];
    const rest = secret.replace(FRESH_NAME, '');
    if (rest === '') return secret;

    if (!this.#numbers.has(rest)) {
      this.#numbers.set(rest, this.#numbers.size + 1);
      if (isOrdinary) this.#ordinary.add(rest);
      if (!isOrdinary || isDistinctive(secret)) this.#onSecret(secret);
    }
    return `${names.join('')}***${this.#numbers.get(rest)}`;
  }
}

/** Such a text is unlikely to occur by chance. */
const isDistinctive = (text: string): boolean =>
  text.length >= MIN_LENGTH &&
  /^\S*\d\S*$/.test(text) &&
  text.search(FRESH_NAME) < 0 &&
  instantOf(text) === undefined;

/** The answer to a request for authorization has a `code`, usually beside a `state` (RFC 6749, section 4.1.2). */
function isOAuthCode(object: { readonly [member: string]: Json | undefined }, member: string): boolean {
  const { code } = object;
  if (member !== 'code' || typeof code !== 'string' || !isDistinctive(code)) return false;
  return UUID.test(code) || Object.keys(object).some((name) => /^(state|redirect_?ur[il])$/i.test(name));
}
