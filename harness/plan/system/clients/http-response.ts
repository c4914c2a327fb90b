/** Interprets an HTTP response according to the `ok`, `mismatch` and `refused` fields of a plan. */
import { isDeepStrictEqual } from 'node:util';
import type { Invocation, Json } from '../../../../systems/contract.ts';
import { statusText, type HttpResponse } from '../../../../systems/programs/kit/http.ts';
import {
  DECLINED_ERRORS,
  failureOfStatus,
  isConditional,
  shortLine,
  type Outcome,
} from '../../../../systems/programs/kit/outcome.ts';
import type { ClientFields, HttpStep } from '../fields/fields.ts';
import { jsonPathOf, select } from '../steps/selector.ts';
import type { TemplateVars } from '../template-vars.ts';
import { saysAbsent, saysConditionFailed } from '../../../../history/error-words.ts';
import { tryParseJson } from '../../../../history/json.ts';
import { hasNoResult } from '../../../../systems/programs/kit/results.ts';
import { FUNCTIONS_WITH_RESULT } from './answers.ts';
import { hasHolder, isError, reportedError } from './reported-error.ts';
import { secretFieldsOf } from '../../../secrets/names.ts';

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

const MAX_MARKUP_LENGTH = 4000;

export interface ResponseContext {
  readonly alwaysRefused: ClientFields['refused'];
  /** Where a response reports an error, if the plan says so. */
  readonly errorPart: ClientFields['error'];
  readonly vars: TemplateVars;
  /** False for a step that only leads to, or follows, the one with the operation's result. */
  readonly hasResult: boolean;
}

/** Throws if a selector cannot read the response. */
export function responseToOutcome(
  invocation: Invocation,
  { ok, mismatch, refused }: HttpStep,
  response: HttpResponse,
  { alwaysRefused, errorPart, vars, hasResult }: ResponseContext,
): Outcome {
  const { f } = invocation;
  const { status } = response;
  if (statusCodesOf(ok).includes(status)) {
    const part = isStatusMapping(ok)
      ? (ok[status] ?? null)
      : hasResult && FUNCTIONS_WITH_RESULT.includes(f)
        ? 'text'
        : undefined;
    const outcome: Outcome =
      part === undefined ? { kind: 'ok' } : parseSuccessResponse(invocation, part, response, vars);
    return status < 300 && !isAnswer(outcome, part, errorPart, response, vars)
      ? {
          kind: 'error',
          error: shortLine(`status ${status} with an error or without a result: ${response.body}`),
        }
      : outcome;
  }
  if (statusCodesOf(mismatch).includes(status))
    return { kind: 'declined', error: DECLINED_ERRORS[isConditional(f) ? f : 'cas'] };
  const isRefused = statusCodesOf(refused).includes(status) || statusCodesOf(alwaysRefused).includes(status);
  const failure = isRefused ? { kind: 'refused' as const, status } : failureOfStatus(status);
  return { kind: isRefused ? 'refused' : 'error', error: statusText(response), failure };
}

/** Whether a response with a successful status really has the outcome that was read from it. */
function isAnswer(
  outcome: Outcome,
  part: string | null | undefined,
  errorPart: string | undefined,
  response: HttpResponse,
  vars: TemplateVars,
): boolean {
  if (outcome.kind === 'error') return true;
  const mayLackFlag = outcome.kind === 'declined';
  const isSuspect = mayLackFlag || errorPart !== undefined || response.body.includes('"error');
  const body = isSuspect ? tryParseJson(response.body) : undefined;
  if (body === undefined)
    return (
      errorPart === undefined ||
      jsonPathOf(errorPart, vars) !== undefined ||
      !isError(select(errorPart, response, vars))
    );

  const path = (typeof part === 'string' && jsonPathOf(part, vars)) || [];
  const named = errorPart === undefined ? undefined : select(errorPart, response, vars);
  // What the plan selects outranks a guess. Null does not, because GraphQL sends it in place of a result that has failed.
  const isSelected =
    typeof part === 'string' && (path.length === 0 || (select(part, response, vars) ?? null) !== null);
  const error = isError(named)
    ? JSON.stringify(named)
    : errorPart !== undefined || isSelected
      ? undefined
      : reportedError(body, path);
  if (error === undefined) return !mayLackFlag || hasHolder(body, path);
  // The error may only put the outcome into words.
  return mayLackFlag ? saysConditionFailed(error) : outcome.value === null && saysAbsent(error);
}

/** Returns the status and the start of the body, unless the outcome has all that they say. Markup is left out, and so is a body with a credential. */
export function serverTextOf({ status, body }: HttpResponse, outcome: Outcome): string | undefined {
  const { kind, value } = outcome;
  const isPlainSuccess = kind === 'ok' && status < 300;
  if (isPlainSuccess && (value === undefined || value === body)) return undefined;

  const json = tryParseJson(body);
  const isEcho = json !== undefined && value !== undefined && isDeepStrictEqual(json, value);
  const words = /^\s*</.test(body)
    ? body.slice(0, MAX_MARKUP_LENGTH).replaceAll(/<[^<>]*(?:>|$)/g, ' ')
    : body;
  const text = isEcho || secretFieldsOf(json ?? null).length > 0 ? '' : shortLine(words);
  if (text === '' && isPlainSuccess) return undefined;
  const answer = text === '' ? `status ${status}` : `status ${status}: ${text}`;
  return kind !== 'ok' && outcome.error.startsWith(answer) ? undefined : answer;
}

export function isStatusMapping(ok: HttpStep['ok']): ok is Exclude<HttpStep['ok'], number | number[]> {
  return typeof ok === 'object' && !Array.isArray(ok);
}

/** Returns whether a successful step found nothing, such as no key or no message, so that no later step applies. */
export function hasNothingToReturn({ ok }: HttpStep, { status }: HttpResponse, { value }: Outcome): boolean {
  return value === null || (value !== undefined && isStatusMapping(ok) && ok[status] === null);
}

/** Returns the status codes of an `ok`, `mismatch` or `refused` field. */
export function statusCodesOf(field: unknown): readonly number[] {
  if (typeof field !== 'object' || field === null) return field === undefined ? [] : [Number(field)];
  return (Array.isArray(field) ? field : Object.keys(field)).map(Number);
}

/** `part` selects the result of an operation that has one, and otherwise a flag that confirms the write. */
function parseSuccessResponse(
  invocation: Invocation,
  part: string | null,
  response: HttpResponse,
  vars: TemplateVars,
): Outcome {
  const { f, object = '' } = invocation;
  const isFlag = isConditional(f) || hasNoResult(invocation);
  if (part === null)
    return isFlag
      ? { kind: 'ok' }
      : { kind: 'ok', value: (f === 'read' ? EMPTY_RESULTS[object] : null) ?? null };
  const selected = select(part, response, vars);
  if (isFlag && !(invocation.keepsResult && selected !== undefined))
    return outcomeFromSuccessFlag(f, part, selected, response.body);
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
