/** Wire format of client requests. Responses are defined in `session-protocol.ts`. */
import type { Json } from '../contract.ts';
import { isList, isObject } from '../../history/json.ts';
import { isInput, type Input } from './input.ts';

/** Returns the input in `body`, or undefined if it is invalid. */
export function parseRequest(body: Json): Input | undefined {
  if (!isObject(body)) return undefined;
  const { f, session, seq, key, value } = body;
  const input = inputFieldsOf([f, session, seq, key, value]).filter((part) => part !== undefined);
  return isInput(input) ? input : undefined;
}

/** Selects the fields that an operation needs. A missing field stays undefined and makes the input invalid. */
function inputFieldsOf([f, session, seq, key, value]: readonly (Json | undefined)[]): readonly (
  | Json
  | undefined
)[] {
  switch (f) {
    case 'register':
    case 'tick':
      return [f];
    case 'get':
      return [f, key];
    case 'delete':
    case 'draw':
      return [f, session, seq, key];
    case 'cas':
      return [f, session, seq, key, ...(isList(value) ? value : [])];
    default:
      return [f, session, seq, key, value];
  }
}
