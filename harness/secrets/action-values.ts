/** Hides the credentials that a procedure passes to its actions. They may come from any file, so only their names tell. */
import { isList, isObject } from '../../history/json.ts';
import type { Json } from '../../history/op.ts';
import { isPlainText } from './credentials.ts';
import { mapStrings } from './kept.ts';
import { isSecretField, namesOfMember, scalarTextOf } from './names.ts';

/** An answer may contain a shorter text by chance. */
const MIN_ECHOED_LENGTH = 6;

/**
 * Returns a filter for the values of the nemesis's ops. It labels the credentials among the `values` of an action, and their
 * repetitions in what the action answers. `onSecret` gets each once, for the logs.
 */
export function actionSecretFilter(onSecret: (name: string, secret: string) => void): (value: Json) => Json {
  const labels = new Map<string, string>();

  const hideFields = (value: Json, names: readonly string[]): Json => {
    if (isSecretField(names, value)) {
      const name = names.at(-1)!.replaceAll(/[^\w.-]/g, '_');
      const secret = scalarTextOf(value)!;
      if (!labels.has(secret)) onSecret(name, secret);
      return labels.getOrInsert(secret, `***[${name}]`);
    }
    if (isList(value)) return value.map((item) => hideFields(item, names));
    return mapMembers(value, (member, inner) =>
      hideFields(inner, namesOfMember(names, value as object, member)),
    );
  };
  const hideEchoes = (text: string): string =>
    [...labels].reduce((shown, [secret, label]) => {
      if (secret.length < MIN_ECHOED_LENGTH) return shown;
      const word = isPlainText(secret) ? '\\b' : '';
      return shown.replaceAll(new RegExp(word + RegExp.escape(secret) + word, 'g'), label);
    }, text);
  const hide = (value: Json): Json =>
    mapMembers(value, (member, inner) => {
      if (member === 'values') return hideFields(inner, []);
      return member === 'answers' || member === 'errors' ? mapStrings(inner, hideEchoes) : hide(inner);
    });
  return hide;
}

function mapMembers(value: Json, change: (member: string, inner: Json) => Json): Json {
  if (!isObject(value)) return value;
  return Object.fromEntries(Object.entries(value).map(([member, inner]) => [member, change(member, inner!)]));
}
