/** Finds where the replies of two users show a *mark* of either: the user's fresh name, or a token that the user has taken. */
import { isList, isObject } from '../../history/json.ts';
import type { Json } from '../../history/op.ts';
import { Ignored, MAP_VALUE } from './ignored.ts';
import { FRESH_NAME } from './names.ts';
import { contentOf, type Pass, type Step } from './trials.ts';
import { instantOf } from './values.ts';

/** A hidden credential, or a word so long that no other value has it by chance, unlike a serial ID. */
const TOKEN = /\*\*\*\d+|[\w-]{16,}/g;
const MAX_TAG_LENGTH = 300;

export interface Sighting {
  /** Whose mark it is. `stranger` is the name of an earlier trial. */
  readonly owner: 'own' | 'other' | 'stranger';
  /** `name`, or the placeholder of a token, such as `{session}`. */
  readonly mark: string;
  readonly path: string;
  /** The path, and in a page also the tag and the word before the mark. */
  readonly place: string;
}

/** Returns the tokens in the values that a pass has taken in these steps, each with its placeholder. */
export function tokensOf({ exchanges }: Pass, first: number, last: number): ReadonlyMap<string, string> {
  const taken = exchanges
    .slice(first, last + 1)
    .flatMap((exchange) => Object.entries(exchange?.reply?.taken ?? {}));
  return new Map(
    taken.flatMap(([name, value]) =>
      (value.match(TOKEN) ?? [])
        .filter((token) => token.search(FRESH_NAME) < 0 && instantOf(token) === undefined)
        .map((token) => [token, `{${name}}`] as const),
    ),
  );
}

export function sightingsOf(step: Step, at: number, own: Pass, other: Pass): readonly Sighting[] {
  const ownTokens = tokensOf(own, 0, at);
  const otherTokens = tokensOf(other, 0, at);
  const ignored = new Ignored(step.ignore);
  const sightings: Sighting[] = [];

  const search = (raw: string, path: string): void => {
    const text = ignored.removeFrom(raw);
    const add = (owner: Sighting['owner'], mark: string, index: number): void =>
      void sightings.push({ owner, mark, path, place: path === 'text' ? placeIn(text, index) : path });

    for (const { 0: found, index } of text.matchAll(FRESH_NAME)) {
      const name = found.toLowerCase();
      add(name === own.name ? 'own' : name === other.name ? 'other' : 'stranger', 'name', index);
    }
    for (const { 0: token, index } of text.matchAll(TOKEN))
      if (ownTokens.has(token)) add('own', ownTokens.get(token)!, index);
      else if (otherTokens.has(token)) add('other', otherTokens.get(token)!, index);
  };
  const descend = (value: Json, path: string): void => {
    if (typeof value === 'string') search(value, path);
    else if (isList(value)) for (const item of value) descend(item, path);
    else if (isObject(value))
      for (const [key, item] of Object.entries(value)) {
        const name = /\d/.test(key) || key.search(FRESH_NAME) >= 0 ? MAP_VALUE : key;
        const member = path === '' ? name : `${path}.${name}`;
        if (ignored.has(path === '' ? key : `${path}.${key}`)) continue;
        search(key, `${path}.(key)`);
        descend(item, member);
      }
  };

  descend(contentOf(step, own.exchanges[at]) ?? null, '');
  return sightings;
}

/** Tells `<p>Signed in as NAME` from `<p>NAME wrote`. */
function placeIn(page: string, index: number): string {
  const before = page.slice(Math.max(0, index - MAX_TAG_LENGTH), index).replace(FRESH_NAME, '0');
  const tag = /<(\/?\w+)[^<]*$/.exec(before)?.[1] ?? '';
  const word = /(?<![\p{L}\p{N}])(\p{L}+)[^\p{L}\p{N}>\n]*$/u.exec(before)?.[1] ?? '';
  return `text ${tag} ${word}`;
}
