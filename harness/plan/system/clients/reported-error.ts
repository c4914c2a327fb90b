/** Recognizes a JSON response that reports an error under a successful status, as rqlite, GraphQL and JSON-RPC do. */
import { isList, isObject, valueAt } from '../../../../history/json.ts';
import type { Json } from '../../../../systems/contract.ts';

const ERROR_MEMBERS = ['error', 'errors'];
const NO_ERROR = /^(?:null|false|0|2\d\d|ok|none|success|no error|)$/i;
/** Beside these, an error object may have others, such as the ID of the request. */
const TELLING_MEMBER = /code|status|errno|message|msg|reason/i;

/** A server whose replies have a fixed shape also reports success in its error field, as `{ "code": 0, "message": "" }`. */
export function isError(value: Json | undefined): boolean {
  if (isList(value)) return value.some(isError);
  if (!isObject(value)) return !NO_ERROR.test(String(value ?? null));
  const telling = Object.keys(value).filter((name) => TELLING_MEMBER.test(name));
  return (telling.length > 0 ? telling : Object.keys(value)).some((name) => isError(value[name]));
}

const memberOn = (body: Json, path: readonly string[]): Json | undefined =>
  path.length === 0 ? body : valueAt(body, path.join('.'));

/** Returns the error in `body`, or in an object on the way to `path`, as JSON. An error that `path` itself selects is a result. */
export function reportedError(body: Json, path: readonly string[]): string | undefined {
  if (path.some((name) => ERROR_MEMBERS.includes(name))) return undefined;
  const error = Array.from({ length: Math.max(1, path.length) }, (_, depth) =>
    memberOn(body, path.slice(0, depth)),
  )
    .flatMap((holder) => (isObject(holder) ? ERROR_MEMBERS.map((name) => holder[name]) : []))
    .find(isError);
  return error === undefined ? undefined : JSON.stringify(error);
}

/** Whether the object that should hold the member at `path` exists. */
export function hasHolder(body: Json, path: readonly string[]): boolean {
  return (memberOn(body, path.slice(0, -1)) ?? null) !== null;
}
