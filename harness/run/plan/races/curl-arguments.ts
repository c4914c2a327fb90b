/** Turns a plan's HTTP request into the arguments of curl. */
import type { Json } from '../../../../history/op.ts';
import type { Credentials } from '../../../../systems/program.ts';
import type { AwsFields, RequestContent } from '../../../plan/system/fields/request-fields.ts';
import { isMultipart } from '../../../plan/system/steps/multipart.ts';
import { findPlaceholders } from '../../../plan/system/template-vars.ts';
import { quote, UnsupportedInScript, type ShellTemplates } from './shell-templates.ts';

type Login = { readonly [field in keyof Credentials]?: string | undefined };

export interface CurlRequest extends RequestContent {
  readonly method: string;
  /** A word of the shell. */
  readonly url: string;
  readonly login: Login | undefined;
}

/** Throws `UnsupportedInScript`. */
export function curlArguments(request: CurlRequest, templates: ShellTemplates): readonly string[] {
  const { method, url, login, aws, body, json, form, headers = {} } = request;
  const all = Object.entries(headers);
  const isType = ([name]: readonly string[]): boolean => name!.toLowerCase() === 'content-type';
  // curl writes the type of a multipart form itself, with its boundary.
  const hasParts = form !== undefined && isMultipart(all.findLast(isType)?.[1]);
  const given = hasParts ? all.filter((header) => !isType(header)) : all;
  const type =
    json !== undefined ? ' application/json' : aws !== undefined ? ' application/octet-stream' : '';
  return [
    ...(given.some(([name]) => /^accept-encoding$/i.test(name)) ? ['--compressed'] : []),
    ...(method === 'GET' && (body ?? json ?? form) === undefined
      ? []
      : [method === 'HEAD' ? '-I' : `-X ${templates.literal(method)}`]),
    url,
    ...(aws === undefined ? loginArguments(login, templates) : signatureArguments(aws, templates)),
    ...given.map(([name, value]) => `-H ${templates.field(name, value, `${name}: `)}`),
    ...(all.some(isType) || (json ?? body) === undefined ? [] : [`-H ${quote(`content-type:${type}`)}`]),
    ...(json === undefined ? [] : [`--data-raw ${templates.json(json as Json)}`]),
    ...(body === undefined ? [] : [`--data-raw ${templates.text(body)}`]),
    ...Object.entries(form ?? {}).flatMap(([name, values]) =>
      [values].flat().map((value) => formArgument(name, String(value), hasParts, templates)),
    ),
  ];
}

function formArgument(name: string, value: string, isPart: boolean, templates: ShellTemplates): string {
  if (findPlaceholders(name).length > 0 || (isPart && name.includes('='))) throw new UnsupportedInScript();
  return isPart
    ? `--form-string ${templates.field(name, value, `${name}=`)}`
    : `--data-urlencode ${templates.field(name, value, `${encodeURIComponent(name)}=`)}`;
}

const loginVariable = (name: string, templates: ShellTemplates): string =>
  templates.require(`login_${name}`, `the ${name} of the login`);

function loginArguments(login: Login | undefined, templates: ShellTemplates): readonly string[] {
  if (login === undefined) return [];
  if (login.token === undefined)
    return [`-u ${loginVariable('user', templates)}:${loginVariable('password', templates)}`];
  const header = login.header === undefined ? 'authorization: Bearer ' : `${login.header}: `;
  return [`-H ${quote(header)}${loginVariable('token', templates)}`];
}

function signatureArguments(aws: AwsFields, templates: ShellTemplates): readonly string[] {
  const { service, region = 'us-east-1', accessKey, secretKey } = aws;
  const user = accessKey === undefined ? loginVariable('user', templates) : templates.literal(accessKey);
  const password =
    secretKey === undefined ? loginVariable('password', templates) : templates.credential('key', secretKey);
  return [
    `--aws-sigv4 ${templates.literal(`aws:amz:${region}:${service}`)} -u ${user}:${password}`,
    // S3 requires this header, and curl sends it only from version 8.
    ...(service === 's3' ? ['-H x-amz-content-sha256:UNSIGNED-PAYLOAD'] : []),
  ];
}
