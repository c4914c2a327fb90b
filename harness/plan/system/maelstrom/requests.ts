/** The requests of Maelstrom's protocol, by workload function, and the responses that each accepts. */
import { parsePolledPairs } from '../../../../checkers/objects/logs.ts';
import { isList, isObject } from '../../../../history/json.ts';
import { parseInteger } from '../../../../history/numbers.ts';
import type { Invocation, Json } from '../../../../systems/contract.ts';
import type { MessageBody } from '../../../hosts/stdio/message.ts';

export interface Request {
  /** Returns the body to send, without `msg_id`. */
  readonly body: (invocation: Invocation) => MessageBody;
  /** The result that the response must contain. Undefined if the response has none besides its type. */
  readonly answer?: ExpectedResult;
  /** Whether the request never changes state. */
  readonly isRead?: boolean;
}

/** The member of a response that holds the result, and its required shape. */
export interface ExpectedResult {
  readonly member: string;
  readonly kind: keyof typeof RESULT_READERS;
}

/**
 * Each reader returns the result, or undefined if the value has another shape. `null` is an empty list or map, as Go
 * encodes nil slices and maps. The names appear in error messages.
 */
const RESULT_READERS = {
  'any JSON': (value) => value,
  'any JSON but null': (value) => value ?? undefined,
  'a list': (value) => (value === null ? [] : isList(value) ? value : undefined),
  'an integer': (value) => (parseInteger(value) === undefined ? undefined : value),
  'the sum, an integer': (value) => (Number.isInteger(value) ? value : undefined),
  'the same steps, reads filled in': (value, invocation) =>
    matchesInvokedSteps(value ?? [], invocation) ? (value ?? []) : undefined,
  '{ "KEY": OFFSET }': (value) =>
    readJsonMap(value, (offset) => offset === null || parseInteger(offset) !== undefined),
  '{ "KEY": [[OFFSET, MESSAGE], …] }': (value) =>
    readJsonMap(value, (pairs) => parsePolledPairs(pairs) !== undefined),
} satisfies { readonly [kind: string]: (value: Json, invocation: Invocation) => Json | undefined };

/** Returns the result in `response`, or undefined if it is missing or has another shape. */
export function extractResult(
  response: MessageBody,
  { member, kind }: ExpectedResult,
  invocation: Invocation,
): Json | undefined {
  const value = response[member];
  return value === undefined ? undefined : RESULT_READERS[kind](value, invocation);
}

function readJsonMap(value: Json, isEntry: (entry: Json) => boolean): Json | undefined {
  if (value === null) return {};
  return isObject(value) && Object.values(value).every(isEntry) ? value : undefined;
}

/** The key `k3` of a history is 3 in the protocol. */
export function keyNumber(key = ''): string | number {
  const number = /^k(\d+)$/.exec(key)?.[1];
  return number === undefined ? key : Number(number);
}

const bodyWithValue =
  (type: string, member: string) =>
  ({ value = null }: Invocation): MessageBody => ({ type, [member]: value });

const readRequest = (member: string, kind: ExpectedResult['kind']): Request => ({
  body: () => ({ type: 'read' }),
  answer: { member, kind },
  isRead: true,
});

/** Returns whether `answeredSteps` repeats the steps of the transaction, apart from the results of reads. */
function matchesInvokedSteps(answeredSteps: Json, { value }: Invocation): boolean {
  const requestedSteps = value as readonly (readonly Json[])[];
  return (
    isList(answeredSteps) &&
    answeredSteps.length === requestedSteps.length &&
    requestedSteps.every(([f, key, written], index) => {
      const step = answeredSteps[index];
      if (!isList(step) || step.length !== 3) return false;
      const [stepFunction, stepKey, stepValue] = step;
      return (
        stepFunction === f &&
        stepKey === key &&
        (f === 'r' || JSON.stringify(stepValue) === JSON.stringify(written))
      );
    })
  );
}

export const REQUESTS_BY_OPERATION: { readonly [word: string]: Request } = {
  echo: { body: bodyWithValue('echo', 'echo'), answer: { member: 'echo', kind: 'any JSON' }, isRead: true },
  generate: {
    body: () => ({ type: 'generate' }),
    answer: { member: 'id', kind: 'any JSON but null' },
    isRead: true,
  },
  broadcast: { body: bodyWithValue('broadcast', 'message') },
  'read-messages': readRequest('messages', 'a list'),
  'add-element': { body: bodyWithValue('add', 'element') },
  'read-elements': readRequest('value', 'a list'),
  'add-delta': { body: bodyWithValue('add', 'delta') },
  'read-sum': readRequest('value', 'the sum, an integer'),
  'read-key': {
    body: (invocation) => ({ type: 'read', key: keyNumber(invocation.key) }),
    answer: { member: 'value', kind: 'any JSON' },
    isRead: true,
  },
  'write-key': {
    body: (invocation) => ({
      type: 'write',
      key: keyNumber(invocation.key),
      value: invocation.value ?? null,
    }),
  },
  txn: {
    body: ({ value = null }) => ({ type: 'txn', txn: value }),
    answer: { member: 'txn', kind: 'the same steps, reads filled in' },
  },
  'cas-key': {
    body(invocation) {
      const [from = null, to = null] = invocation.value as readonly Json[];
      return { type: 'cas', key: keyNumber(invocation.key), from, to };
    },
  },
};
