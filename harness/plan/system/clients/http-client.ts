/** The adapter for a plan's HTTP mapping: one request for each operation. */
import type { Invocation, Json } from '../../../../systems/contract.ts';
import type { ProgramEnv } from '../../../../systems/program.ts';
import type { Attempt } from '../../../../systems/programs/kit/attempt.ts';
import type { Adapter } from '../../../../systems/programs/kit/client.ts';
import { HttpSender, type HttpRequest } from '../../../../systems/programs/kit/http.ts';
import type { Outcome } from '../../../../systems/programs/kit/outcome.ts';
import { httpRequestsByOperation, type ClientFields, type HttpOperation } from '../fields/fields.ts';
import { expandTemplate, type TemplateVars } from '../template-vars.ts';
import { memberAt } from '../json-path.ts';
import { responseToOutcome } from './http-response.ts';

type PlaceholderValues = { readonly [placeholder: string]: Json };

export class HttpAdapter implements Adapter {
  readonly routing = 'leader-writes';
  readonly #env: ProgramEnv;
  readonly #fields: ClientFields;
  readonly #requests: ReadonlyMap<string, HttpOperation>;
  readonly #http = new HttpSender();

  constructor(env: ProgramEnv, fields: ClientFields) {
    this.#env = env;
    this.#fields = fields;
    this.#requests = httpRequestsByOperation(fields);
  }

  async invoke(invocation: Invocation, attempt: Attempt): Promise<Outcome> {
    const { http: port = 0, headers, refused } = this.#fields;
    const operation = this.#requests.get(invocation.f);
    if (operation === undefined)
      return { kind: 'declined', error: `the plan has no request for ${invocation.f}` };
    const request = buildHttpRequest(invocation, operation, headers);
    const response = await this.#http.send(this.#env.reach(attempt.node!, port), request, attempt);
    return responseToOutcome(invocation, operation, response, refused);
  }

  close(): void {
    this.#http.close();
  }
}

function buildHttpRequest(
  { key = '', value = null }: Invocation,
  operation: HttpOperation,
  commonHeaders: ClientFields['headers'],
): HttpRequest {
  const [method = '', path = ''] = operation.do.split(' ');
  const part = (name: string): Json => memberAt(value, [name]) ?? null;
  const values: PlaceholderValues = {
    key,
    value,
    old: part('0'),
    new: part('1'),
    from: part('from'),
    to: part('to'),
    amount: part('amount'),
  };
  const texts: TemplateVars = Object.fromEntries(
    Object.entries(values).map(([name, one]) => [name, stringifyValue(one)]),
  );
  const { body, json } = operation;
  const headers = Object.entries({ ...commonHeaders, ...operation.headers });
  return {
    method,
    path: expandTemplate(path, texts, encodeURIComponent),
    body:
      json === undefined
        ? body && expandTemplate(body, texts)
        : JSON.stringify(fillPlaceholders(json as Json, values, texts)),
    headers: {
      ...(json !== undefined && { 'content-type': 'application/json' }),
      ...Object.fromEntries(headers.map(([name, text]) => [name, expandTemplate(text, texts)])),
    },
  };
}

function stringifyValue(value: Json): string {
  return typeof value === 'string' ? value : JSON.stringify(value);
}

/** A string that is only a placeholder becomes the value itself, with its JSON type. */
function fillPlaceholders(json: Json, values: PlaceholderValues, texts: TemplateVars): Json {
  if (typeof json === 'string') {
    const solePlaceholder = /^\{(\w+)\}$/.exec(json)?.[1];
    return solePlaceholder !== undefined && Object.hasOwn(values, solePlaceholder)
      ? values[solePlaceholder]!
      : expandTemplate(json, texts);
  }
  if (Array.isArray(json)) return json.map((inner: Json) => fillPlaceholders(inner, values, texts));
  if (typeof json !== 'object' || json === null) return json;
  return Object.fromEntries(
    Object.entries(json).map(([name, inner]) => [
      expandTemplate(name, texts),
      fillPlaceholders(inner as Json, values, texts),
    ]),
  );
}
