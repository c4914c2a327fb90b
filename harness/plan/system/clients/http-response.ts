/** Interprets an HTTP response according to the `ok`, `mismatch` and `refused` fields of a plan. */
import type { Invocation, Json } from '../../../../systems/contract.ts';
import { statusText, type HttpResponse } from '../../../../systems/programs/kit/http.ts';
import {
  DECLINED_ERRORS,
  isConditional,
  shortLine,
  type Outcome,
} from '../../../../systems/programs/kit/outcome.ts';
import type { ClientFields, HttpOperation } from '../fields/fields.ts';
import { memberAt, tryParseJson } from '../json-path.ts';
import { hasNoResult } from './results.ts';

/** Operations whose result is the whole body if `ok` lists only status codes. */
const OPERATIONS_RETURNING_BODY = ['get', 'read', 'dequeue', 'generate', 'txn'];
/** Object types whose reads are never strings, so a text body is parsed as JSON. */
const STRUCTURED_TYPES = ['set', 'counter', 'bank', 'log', 'lists', 'registers'];
/** The result of a read for which `ok` gives null. */
const EMPTY_RESULTS: { readonly [object: string]: Json } = {
  set: [],
  counter: 0,
  bank: {},
  log: [],
  text: '',
};

export function responseToOutcome(
  invocation: Invocation,
  { ok, mismatch, refused }: HttpOperation,
  response: HttpResponse,
  alwaysRefused: ClientFields['refused'],
): Outcome {
  const { f } = invocation;
  const { status } = response;
  if (statusCodesOf(ok).includes(status)) {
    const isMapping = typeof ok === 'object' && !Array.isArray(ok);
    if (isMapping) return parseSuccessResponse(invocation, ok[status] ?? null, response.body);
    return OPERATIONS_RETURNING_BODY.includes(f)
      ? parseSuccessResponse(invocation, 'text', response.body)
      : { kind: 'ok' };
  }
  if (statusCodesOf(mismatch).includes(status))
    return { kind: 'declined', error: DECLINED_ERRORS[isConditional(f) ? f : 'cas'] };
  const isRefused = statusCodesOf(refused).includes(status) || statusCodesOf(alwaysRefused).includes(status);
  return { kind: isRefused ? 'refused' : 'error', error: statusText(response) };
}

/** Returns the status codes of an `ok`, `mismatch` or `refused` field. */
export function statusCodesOf(field: unknown): readonly number[] {
  if (typeof field !== 'object' || field === null) return field === undefined ? [] : [Number(field)];
  return (Array.isArray(field) ? field : Object.keys(field)).map(Number);
}

/** `part` selects the result of an operation that has one, and otherwise a flag that confirms the write. */
function parseSuccessResponse(invocation: Invocation, part: string | null, body: string): Outcome {
  const { f, object = '' } = invocation;
  const isFlag = isConditional(f) || hasNoResult(invocation);
  if (part === null)
    return isFlag
      ? { kind: 'ok' }
      : { kind: 'ok', value: (f === 'read' ? EMPTY_RESULTS[object] : null) ?? null };
  const json = part === 'text' ? undefined : tryParseJson(body);
  if (part !== 'text' && json === undefined)
    return { kind: 'error', error: shortLine(`the response is not JSON: ${body}`) };
  const selected = json === undefined ? body : memberAt(json, part.split('.').slice(1));
  if (isFlag) return outcomeFromSuccessFlag(f, part, selected, body);
  if (selected === undefined) return { kind: 'error', error: `the response has no ${part}` };
  const isParsed = typeof selected === 'string' && STRUCTURED_TYPES.includes(object);
  return { kind: 'ok', value: isParsed ? (tryParseJson(selected) ?? selected) : selected };
}

function outcomeFromSuccessFlag(f: string, part: string, selected: Json | undefined, body: string): Outcome {
  const flag = typeof selected === 'string' ? (tryParseJson(selected.toLowerCase()) ?? selected) : selected;
  if (f === 'acquire' && typeof flag === 'number' && flag !== 0) return { kind: 'ok', value: flag };
  // Treat 0 as failure only for a conditional write. An unconditional write may return 0 as a result, such as a sum.
  const isFalse = flag === undefined || flag === null || flag === false || (flag === 0 && isConditional(f));
  if (!isFalse) return { kind: 'ok' };
  if (isConditional(f)) return { kind: 'declined', error: DECLINED_ERRORS[f] };
  // The server did not confirm the write, and the plan does not say that such a write has no effect.
  return { kind: 'error', error: shortLine(`${part} is not true in the response: ${body}`) };
}
