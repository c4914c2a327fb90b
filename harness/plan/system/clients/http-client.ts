/**
 * The adapter for a plan's HTTP mapping. An operation is a request or a list of them, each sent at most once, and to
 * the same node unless it has `to`. Once a step may have taken effect, no later refusal or mismatch makes the operation a `fail`.
 */
import { isList, isObject } from '../../../../history/json.ts';
import { SetupError } from '../../../../platform/node/setup-error.ts';
import type { Invocation, Json } from '../../../../systems/contract.ts';
import type { ProgramEnv } from '../../../../systems/program.ts';
import type { Attempt } from '../../../../systems/programs/kit/attempt.ts';
import type { Adapter } from '../../../../systems/programs/kit/client.ts';
import {
  endsWithConnection,
  statusText,
  type HttpRequest,
  type HttpResponse,
} from '../../../../systems/programs/kit/http.ts';
import { DECLINED_ERRORS, shortLine, type Outcome } from '../../../../systems/programs/kit/outcome.ts';
import { PlainHttpSender } from '../../../../systems/programs/kit/plain-http.ts';
import { httpRequestsByOperation, type ClientFields, type HttpStep } from '../fields/fields.ts';
import { memberAt } from '../json-path.ts';
import { decodeResponse } from '../steps/content-codings.ts';
import { textOf } from '../steps/filters.ts';
import { buildRequest, expandTarget } from '../steps/request.ts';
import { select, selectRequired } from '../steps/selector.ts';
import { takeValues } from '../steps/take.ts';
import { findPlaceholders, type TemplateVars } from '../template-vars.ts';
import { nodeAmong } from './destinations.ts';
import { hasNothingToReturn, isStatusMapping, responseToOutcome, serverTextOf } from './http-response.ts';
import { LISTED_CALL, readListedResponse, type ListedCall } from './listed-response.ts';

/** A changed revision does not prove that the value differs, so checkers must not read this as a mismatch. */
const CONFLICT: Outcome = { kind: 'declined', error: 'conflict' };

const PAIR_PLACEHOLDERS = ['old', 'new'];
const TRANSFER_PLACEHOLDERS = ['from', 'to', 'amount'];
const WITH_DEFAULT = /\{\w+[^{}]*\| *or:[^{}]*\}/g;

type Exchange = HttpResponse & { readonly request: HttpRequest };

interface StepResult {
  readonly outcome: Outcome;
  readonly response: Exchange;
}

export class HttpAdapter implements Adapter {
  readonly routing = 'leader-writes';
  readonly #env: ProgramEnv;
  readonly #fields: ClientFields;
  readonly #preparedValues: TemplateVars;
  readonly #requests: ReadonlyMap<string, readonly HttpStep[]>;
  readonly #checkedFunctions = new Set<string>();
  readonly #http = new PlainHttpSender();

  constructor(env: ProgramEnv, fields: ClientFields, preparedValues: TemplateVars = {}) {
    this.#env = env;
    this.#fields = fields;
    this.#preparedValues = preparedValues;
    this.#requests = httpRequestsByOperation(fields);
  }

  async invoke(invocation: Invocation, attempt: Attempt): Promise<Outcome> {
    if (invocation.object === LISTED_CALL) return this.#sendListed(invocation.value as ListedCall, attempt);

    const steps = this.#requests.get(invocation.local ? 'local' : invocation.f);
    if (steps === undefined)
      return { kind: 'declined', error: `the plan has no request for ${invocation.f}` };
    const resultStep = steps.findLast(({ ok }) => isStatusMapping(ok)) ?? steps.at(-1);
    let vars = {
      requestId: invocation.requestId ?? '',
      ...this.#preparedValues,
      ...placeholdersOf(invocation),
    };
    let receipt: TemplateVars = {};
    let result: Outcome = { kind: 'ok' };
    let hasCompared = false;
    this.#checkPlaceholders(invocation, steps);
    for (const step of steps) {
      if (step.to !== undefined) attempt.node = nodeAmong(step.to, attempt.node!, this.#env);
      const mayHaveTakenEffect = attempt.wasSent;
      const hasResult = step === resultStep || isStatusMapping(step.ok);
      const { outcome, response } = await this.#readPages(invocation, step, vars, attempt, hasResult);
      const failure = outcome.kind === 'ok' ? findMismatch(step, response, vars) : outcome;
      if (failure !== undefined || hasResult) attempt.serverText = serverTextOf(response, failure ?? outcome);
      if (failure !== undefined) {
        if (mayHaveTakenEffect) return { failure: { kind: failure.kind }, ...failure, kind: 'error' };
        return hasCompared && failure.kind === 'declined' ? CONFLICT : failure;
      }
      if (step === resultStep) result = outcome;
      if (hasResult && hasNothingToReturn(step, response, outcome)) return outcome;
      hasCompared ||= step.compare !== undefined;
      const taken = takeValues(step.take, response, vars);
      vars = { ...vars, ...taken };
      receipt = { ...receipt, ...taken };
    }
    return invocation.f === 'receive'
      ? { ...result, value: { value: result.value ?? null, receipt } }
      : result;
  }

  close(): void {
    this.#http.close();
  }

  /** Sends a request of `workload.requests`. Any response is a result. */
  async #sendListed({ request, vars: own }: ListedCall, attempt: Attempt): Promise<Outcome> {
    const vars = { ...this.#preparedValues, ...own };
    attempt.onHead = (status, headers) => {
      const kind =
        status === 101 ? `an upgrade to ${headers.upgrade}` : (headers['content-type'] ?? 'no content type');
      attempt.timeoutError = shortLine(
        `the reply stayed open (status ${status}, ${kind}); streams are not supported`,
      );
    };
    const response = await this.#send({ ...request, readOnly: false }, vars, attempt);
    return {
      kind: 'ok',
      value: { ...readListedResponse(request, response, vars), prepared: this.#preparedValues },
    };
  }

  /** Ends the run if an operation would send null in place of its argument. Only the workload knows which parts that has. */
  #checkPlaceholders({ f, value = null }: Invocation, steps: readonly HttpStep[]): void {
    if (value === null || this.#checkedFunctions.has(f)) return;
    this.#checkedFunctions.add(f);

    const request = JSON.stringify(
      steps.map((step) => [step.do, step.body, step.json, step.form, step.headers]),
    ).replaceAll(WITH_DEFAULT, '');
    const names = findPlaceholders(request);
    if (names.includes('value')) return;

    // A member of an object may be optional.
    const missing = names.find(
      (name) =>
        (PAIR_PLACEHOLDERS.includes(name) && !isList(value)) ||
        (TRANSFER_PLACEHOLDERS.includes(name) && !isObject(value)),
    );
    if (missing === undefined) return;

    const error = new SetupError(
      `the request for \`${f}\` uses {${missing}}, but the argument ${textOf(value)} has no such part; {value} is the whole argument`,
    );
    this.#env.abort?.(error);
    throw error;
  }

  /** Sends a step, and again for each further page if it has `next`. Returns the last response. */
  async #readPages(
    invocation: Invocation,
    step: HttpStep,
    vars: TemplateVars,
    attempt: Attempt,
    hasResult: boolean,
  ): Promise<StepResult> {
    let elements: readonly Json[] = [];
    for (let next: Json = ''; ;) {
      const received: Exchange = await this.#send(step, { next, ...vars }, attempt);
      const response: Exchange = { ...received, ...decodeResponse(received) };
      const outcome = responseToOutcome(invocation, step, response, {
        alwaysRefused: this.#fields.refused,
        errorPart: this.#fields.error,
        vars,
        hasResult,
      });
      if (step.next === undefined || outcome.kind !== 'ok') return { outcome, response };
      if (!isList(outcome.value)) throw new Error('a request with `next` must select a list');
      const isAbsent = hasNothingToReturn(step, response, outcome);
      if (isAbsent && next !== '')
        return {
          outcome: { kind: 'error', error: `a later page is missing: ${statusText(response)}` },
          response,
        };
      elements = [...elements, ...outcome.value];
      next = isAbsent ? '' : (select(step.next, response, vars) ?? '');
      if (next === '') return { outcome: { kind: 'ok', value: elements }, response };
    }
  }

  async #send(step: Omit<HttpStep, 'ok'>, vars: TemplateVars, attempt: Attempt): Promise<Exchange> {
    const { http = 0, headers, aws } = this.#fields;
    const [, method = '', port = http, path = ''] = /^(\S+) (?::(\d+))?(.*)/.exec(step.do)!;
    const address = this.#env.reach(attempt.node!, Number(port));
    const line = { method, path: expandTarget(path, vars) };
    const content = { ...step, aws, headers: { ...headers, ...step.headers } };
    const isReadOnly = step.readOnly ?? step.compare !== undefined;
    const request = buildRequest(address, line, content, vars);
    const response = await this.#http.send(address, request, attempt, !isReadOnly);
    if (endsWithConnection(request, response) && this.#env.isStopped?.(attempt.node!) === true)
      throw Object.assign(new Error('the node was stopped during a response without Content-Length'), {
        code: 'ECONNRESET',
      });
    return { ...response, request };
  }
}

function findMismatch(
  { compare }: HttpStep,
  response: HttpResponse,
  vars: TemplateVars,
): Exclude<Outcome, { kind: 'ok' }> | undefined {
  if (compare === undefined) return undefined;
  const isEqual = textOf(selectRequired(compare, response, vars)) === textOf(vars['old'] ?? null);
  return isEqual ? undefined : { kind: 'declined', error: DECLINED_ERRORS.cas };
}

/** `ack` and `nack` get the result of `receive`, whose receipt has the values that its steps took. */
export function placeholdersOf({ f, key = '', value = null }: Invocation): TemplateVars {
  const part = (name: string): Json => memberAt(value, [name]) ?? null;
  const receipt = part('receipt');
  if ((f === 'ack' || f === 'nack') && isObject(receipt)) return { ...receipt, key, value: part('value') };
  return {
    key,
    value,
    old: part('0'),
    new: part('1'),
    from: part('from'),
    to: part('to'),
    amount: part('amount'),
  };
}
