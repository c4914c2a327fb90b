/** Wire format of client requests. Responses are defined in `session-protocol.ts`. */
import type { Json } from '../contract.ts';
import { isList, isObject, isText } from '../../history/json.ts';
import { isCommand, MAX_KEY_LENGTH, type Command } from './entry.ts';
import type { MemberChange } from './membership.ts';

export type Request =
  | { readonly f: 'get'; readonly key: string }
  | { readonly f: 'propose'; readonly command: Command }
  | { readonly f: 'members'; readonly change: MemberChange };

/** Returns the request in `body`, or an error message if it is invalid. */
export function parseRequest(body: Json): Request | string {
  if (!isObject(body)) return 'a request is an object';
  const { f, session, seq, key, value } = body;
  if (f === 'get')
    return isText(key, MAX_KEY_LENGTH)
      ? { f, key }
      : `a key must be a string of up to ${MAX_KEY_LENGTH} characters`;
  if (f === 'members') {
    const { node, isMember } = body;
    if (typeof node !== 'string' || typeof isMember !== 'boolean')
      return 'a membership change needs a node and `isMember`';
    return { f, change: { node, isMember } };
  }
  const command = commandOf(f, session, seq, key, value);
  return command === undefined
    ? 'no such operation, or its session, seq, key or value is missing or malformed'
    : { f: 'propose', command };
}

type OptionalJson = Json | undefined;

function commandOf(
  f: OptionalJson,
  session: OptionalJson,
  seq: OptionalJson,
  key: OptionalJson,
  value: OptionalJson,
): Command | undefined {
  const parts: OptionalJson[] = f === 'register' ? [f] : [f, session, seq, key];
  if (f === 'cas' && isList(value)) parts.push(...value);
  else if (f !== 'register' && f !== 'delete') parts.push(value);
  // The cast is safe: `isCommand` rejects missing (undefined) parts.
  const command = parts as readonly Json[];
  return isCommand(command) ? command : undefined;
}
