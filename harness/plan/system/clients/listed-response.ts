/** Reads the response to a request of `workload.requests` into what the check `races` compares. */
import { createHash } from 'node:crypto';
import { parseXml, XmlElement } from '@rgrove/parse-xml';
import { parseExactJson } from '../../../../checkers/invariants/status/exact-numbers.ts';
import type { Content, Reply } from '../../../../checkers/races/trials.ts';
import type { Json } from '../../../../systems/contract.ts';
import type { HttpRequest, HttpResponse } from '../../../../systems/programs/kit/http.ts';
import type { ListedRequest } from '../../requests/fields.ts';
import { decodeResponse, isText } from '../steps/content-codings.ts';
import { select } from '../steps/selector.ts';
import { takeValue } from '../steps/take.ts';
import type { TemplateVars } from '../template-vars.ts';
import { isStatusMapping, statusCodesOf } from './http-response.ts';

/** The `object` of an invocation whose value is a `ListedCall`. */
export const LISTED_CALL = 'listed request';

export type ListedCall = { readonly request: ListedRequest; readonly vars: TemplateVars } & Json;

export type ListedResponse = {
  readonly reply: Reply;
  readonly taken: TemplateVars;
  /** Why some value of `take` is missing. */
  readonly lack: string | null;
};

export function readListedResponse(
  { ok, take = {} }: ListedRequest,
  received: HttpResponse & { readonly request?: HttpRequest },
  vars: TemplateVars,
): ListedResponse {
  const { status, headers = {} } = received;
  const { bytes = Buffer.alloc(0), undecoded } = decodeResponse(received);
  const type = headers['content-type'] ?? '';
  const text = undecoded === undefined ? decode(bytes, type) : undefined;
  const answer = { body: text ?? '', headers, request: received.request };

  const hasSucceeded = ok === undefined ? status < 400 : statusCodesOf(ok).includes(status);
  const values = Object.entries(take).map(([name, selector]) => ({
    selector,
    value: hasSucceeded ? unlessThrown(() => takeValue(name, selector, answer, vars)) : undefined,
  }));
  const missing = values.find(({ value }) => value === undefined);

  const resultSelector = ok !== undefined && isStatusMapping(ok) ? ok[status] : undefined;
  const { location } = headers;
  return {
    reply: {
      status,
      date: Date.now(),
      ...contentOf(bytes, text, type),
      ...(undecoded !== undefined && { undecoded }),
      ...(resultSelector && { result: unlessThrown(() => select(resultSelector, answer, vars)) ?? null }),
      // A form's outcome is where it redirects to. The host is left out, because the racers may have asked different nodes.
      ...(status >= 300 &&
        status < 400 &&
        location && { location: location.replace(/^(\w+:)?\/\/[^/]*/, '') }),
    },
    taken: Object.fromEntries(values.flatMap(({ value }) => Object.entries(value ?? {}))),
    lack: missing === undefined ? null : `it has no ${missing.selector}${undecoded ? ` (${undecoded})` : ''}`,
  };
}

/** A selector throws if the body is not JSON, or a filter cannot convert it. */
function unlessThrown<Value>(read: () => Value): Value | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}

/** Returns undefined for a binary body. */
function decode(bytes: Buffer, type: string): string | undefined {
  if (isText(bytes)) return bytes.toString().replace(/^\ufeff/, '');
  if (!/^text\/|charset=/i.test(type)) return undefined;
  try {
    return new TextDecoder(/charset="?([\w-]+)/i.exec(type)?.[1] ?? 'latin1').decode(bytes);
  } catch {
    return bytes.toString('latin1');
  }
}

function contentOf(bytes: Buffer, text: string | undefined, type: string): Content {
  if (bytes.length === 0) return {};
  if (text === undefined)
    return {
      binary: { bytes: bytes.length, sha256: createHash('sha256').update(bytes).digest('hex').slice(0, 12) },
    };

  const json = parseExactJson(text);
  // A page that a framework has encoded as a JSON string is still a page.
  if (json !== undefined) return typeof json === 'string' ? { text: json } : { json };

  const xml = /xml/i.test(type) || text.startsWith('<?xml') ? xmlOf(text) : undefined;
  return xml === undefined || /html/i.test(type) ? { text } : { xml };
}

function xmlOf(text: string): Json | undefined {
  try {
    const { root } = parseXml(text, { ignoreUndefinedEntities: true });
    return root === null ? undefined : { [root.name]: elementOf(root) };
  } catch {
    return undefined;
  }
}

/** Attributes become `@name`, and repeated children a list. Names keep their prefixes. */
function elementOf({ attributes, children }: XmlElement): Json {
  const members = new Map<string, Json[]>(
    Object.entries(attributes).map(([name, value]) => [`@${name}`, [value]]),
  );
  let text = '';
  for (const child of children) {
    if (!(child instanceof XmlElement)) text += 'text' in child ? String(child.text) : '';
    else if (members.get(child.name)?.push(elementOf(child)) === undefined)
      members.set(child.name, [elementOf(child)]);
  }

  if (members.size === 0) return text;
  if (text.trim() !== '') members.set('#text', [text.trim()]);
  return Object.fromEntries(
    [...members].map(([name, values]) => [name, values.length === 1 ? values[0]! : values]),
  );
}
