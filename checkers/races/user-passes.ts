/** Turns the pass of each of two users into a trial without racers, so that it gets the views and masks of any other trial. */
import { isList, isObject } from '../../history/json.ts';
import type { Json } from '../../history/op.ts';
import { FRESH_NAME } from './names.ts';
import type { Exchange, Pass, Reply, Scenario, Trial } from './trials.ts';
import { instantOf } from './values.ts';

/** A hidden credential, or a word so long that no other value has it by chance, unlike a serial ID. */
const TOKEN = /\*\*\*\d+|[\w-]{16,}/g;
/** The member of a reply that says which of its tokens the other user has got too. */
export const TAKEN = 'take';
export const SHARED = 'the same for both users';

/** Each token that a user has taken becomes that user's name and its placeholder, such as `{other}:session`. */
export function passesOf({ steps }: Scenario, trial: Trial): readonly [Trial, Trial] {
  const users = [trial, trial.partner!];
  const [a, b] = users.map((own, user): Trial => {
    const other = users[1 - user]!;
    const names = new Map<string, string>();
    const exchanges = steps.map((step, at) => {
      for (const [token, name] of tokensOf(other, at)) names.getOrInsert(token, `${other.name}:${name}`);
      const taken = tokensOf(own, at).map(([token, name]) => {
        // Equal requests may get equal tokens, for example if those depend on the time.
        const isShared = !step.isConstant && names.get(token)?.startsWith(other.name) === true;
        names.set(token, `${own.name}:${name}`);
        return { name, isShared };
      });

      const sharing = Object.fromEntries(
        taken.map(({ name }) => [
          name,
          taken.some((one) => one.name === name && one.isShared) ? SHARED : 'one for each',
        ]),
      );
      const convert = (exchange: Exchange | undefined): Exchange | undefined =>
        exchange?.reply === undefined
          ? exchange
          : {
              ...exchange,
              first: convert(exchange.first),
              reply: {
                ...(withNames(exchange.reply, names) as Reply),
                ...(taken.length > 0 && { [TAKEN]: sharing }),
              },
            };
      return convert(own.exchanges[at]);
    });
    return {
      ...trial,
      name: own.name,
      otherName: other.name,
      exchanges,
      timing: { kind: 'order', order: [] },
    };
  });
  return [a!, b!];
}

/** Returns the tokens in the values that a step has taken, each with its placeholder. */
const tokensOf = ({ exchanges }: Pass, step: number): readonly (readonly [string, string])[] =>
  Object.entries(exchanges[step]?.reply?.taken ?? {}).flatMap(([name, value]) =>
    (value.match(TOKEN) ?? [])
      .filter((token) => token.search(FRESH_NAME) < 0 && instantOf(token) === undefined)
      .map((token) => [token, name] as const),
  );

function withNames(value: Json, names: ReadonlyMap<string, string>): Json {
  if (names.size === 0) return value;
  if (typeof value === 'string') return value.replace(TOKEN, (token) => names.get(token) ?? token);
  if (isList(value)) return value.map((item) => withNames(item, names));
  if (!isObject(value)) return value;
  return Object.fromEntries(
    Object.entries(value).map(([key, item]) => [withNames(key, names) as string, withNames(item, names)]),
  );
}
