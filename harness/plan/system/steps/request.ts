/** Builds the HTTP request of a step, for clients and probes alike. */
import { unescape } from 'node:querystring';
import aws4 from 'aws4';
import { jsonText } from '../../../../history/numbers.ts';
import type { Json } from '../../../../systems/contract.ts';
import type { Address } from '../../../../systems/program.ts';
import type { HttpRequest } from '../../../../systems/programs/kit/http.ts';
import type { AwsFields, RequestContent } from '../fields/request-fields.ts';
import { expandJson, expandTemplate, type TemplateVars } from '../template-vars.ts';
import { cookiePairsOf } from './cookies.ts';
import { isMultipart, multipartOf } from './multipart.ts';

/** The name of the value that holds the target of a relative location. No plan can use it as a placeholder. */
export const resolvedNameOf = (name: string): string => `${name} resolved`;

/** Returns the path and the query of a URL, which may be relative to the target `base`. */
export function resolveTarget(url: string, base = '/'): string {
  const { pathname, search } = new URL(url, `http://localhost${base}`);
  return pathname + search;
}

/** Percent-encodes what is not ASCII as UTF-8 (RFC 3986, section 2.5). */
export const escapeTarget = (target: string): string =>
  target.replaceAll(/\P{ASCII}+/gu, (text) => encodeURIComponent(Buffer.from(text).toString()));

/** Expands the target of a request line. Of a URL at its start, only the path and the query are used, so it leads to no other server. */
export function expandTarget(target: string, vars: TemplateVars): string {
  const [, url, rest = ''] = /^(\{[^{}]+\})?(.*)$/s.exec(target)!;
  const path = expandTemplate(rest, vars, encodeURIComponent);
  if (url === undefined) return path;

  const resolved = vars[resolvedNameOf(url.slice(1, -1))];
  return (typeof resolved === 'string' ? resolved : resolveTarget(expandTemplate(url, vars))) + path;
}

/** `path` is already expanded. */
export function buildRequest(
  address: Address,
  line: Pick<HttpRequest, 'method' | 'path'>,
  content: RequestContent,
  vars: TemplateVars,
): HttpRequest {
  const { headers = {}, aws } = content;
  const given = Object.entries(headers)
    .map(([name, text]) => [name, expandTemplate(text, vars)] as const)
    // A response may have deleted every cookie.
    .filter(
      ([name, text]) => !/^cookie$/i.test(name) || text === headers[name] || cookiePairsOf(text).length > 0,
    );
  const [typeName = 'content-type', givenType] =
    given.findLast(([name]) => /^content-type$/i.test(name)) ?? [];
  const { type, body } = bodyOf(content, givenType, vars);

  const typeHeader = type === undefined ? {} : { [typeName]: type };
  const request: HttpRequest = {
    method: line.method,
    path: escapeTarget(line.path),
    body,
    // The order of the headers must not change, or a stored run would no longer replay.
    headers: { ...(givenType === undefined && typeHeader), ...Object.fromEntries(given), ...typeHeader },
  };
  return aws === undefined ? request : signRequest(request, address, aws);
}

/** `type` is the content type that the plan gives. */
function bodyOf(
  { body, json, form }: RequestContent,
  type: string | undefined,
  vars: TemplateVars,
): { readonly type: string | undefined; readonly body: string | undefined } {
  if (json !== undefined)
    return { type: type ?? 'application/json', body: jsonText(expandJson(json as Json, vars)) };
  if (form === undefined) return { type, body: body && expandTemplate(body, vars) };

  const fields = Object.entries(form).flatMap(([name, values]) =>
    [values]
      .flat()
      .map((value): [string, string] => [expandTemplate(name, vars), expandTemplate(String(value), vars)]),
  );
  if (isMultipart(type)) return multipartOf(fields, type);
  return { type: type ?? 'application/x-www-form-urlencoded', body: new URLSearchParams(fields).toString() };
}

/** Adds an AWS Signature Version 4. */
function signRequest(request: HttpRequest, { host, port, login }: Address, aws: AwsFields): HttpRequest {
  const { service, region = 'us-east-1', accessKey = login?.user, secretKey = login?.password } = aws;
  // The library looks headers up by exact name, and would sign two spellings of one header.
  const headers = Object.entries(request.headers ?? {}).map(
    ([name, value]) => [name.toLowerCase(), value] as const,
  );
  const signer = new aws4.RequestSigner(
    {
      method: request.method,
      path: service === 's3' ? withCanonicalPath(request.path) : request.path,
      body: request.body ?? '',
      service,
      region,
      headers: {
        host: `${host.includes(':') ? `[${host}]` : host}:${port}`,
        // The library's default declares a form, which servers then try to parse.
        ...(request.body && { 'content-type': 'application/octet-stream' }),
        ...Object.fromEntries(headers),
      },
    },
    { accessKeyId: accessKey ?? '', secretAccessKey: secretKey ?? '' },
  );
  // For S3, the library signs only the first value of a repeated key. Servers sign all of them.
  const canonicalString = signer.canonicalString.bind(signer);
  signer.canonicalString = () =>
    canonicalString().split('\n').with(2, canonicalQuery(request.path)).join('\n');
  const signed = signer.sign();
  return { ...request, path: signed.path ?? request.path, headers: signed.headers as HttpRequest['headers'] };
}

/** Escapes every character that RFC 3986 does not list as unreserved. */
const escape = (text: string): string =>
  encodeURIComponent(text).replaceAll(
    /[!'()*]/g,
    (mark) => `%${mark.charCodeAt(0).toString(16).toUpperCase()}`,
  );

/** Some servers of S3 check the signature against the path as it was sent, and others against its canonical form. */
function withCanonicalPath(target: string): string {
  return target.replace(/^[^?]*/, (path) => unescape(path).split('/').map(escape).join('/'));
}

function canonicalQuery(target: string): string {
  const query = new URLSearchParams(/\?.*/s.exec(target)?.[0]);
  // A space sorts before every character of an escaped name.
  return [...query]
    .filter(([name]) => name !== '')
    .map(([name, value]) => `${escape(name)} ${escape(value)}`)
    .sort()
    .map((pair) => pair.replace(' ', '='))
    .join('&');
}
