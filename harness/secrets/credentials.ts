/** Decides what is a secret: a value that is named like a credential and is no ordinary text, or one that looks random. */
import { unescape } from 'node:querystring';
import type { Json } from '../../history/op.ts';
import {
  findProjectVariable,
  projectVariables,
  readingsOfProjectVariable,
  type ProjectFields,
  type Variable,
} from './env-files.ts';
import { isCredentialName, secretFieldsOf } from './names.ts';
import { findSecretsByPosition } from './positions.ts';
import { keptSecretsIn } from './kept.ts';

/** Variables that describe the machine or the job, with values such as a commit's hash. */
const PUBLIC_VARIABLE = /^(HOSTNAME|(XDG|CI|GITHUB|RUNNER|VITEST|npm)_.*|.*_(SHA|COMMIT|VERSION))$/;
const MIN_LENGTH = 6;
/** A word, or a number with an optional unit. */
const PLAIN_TEXT = /^([A-Z]?[a-z]{1,11}|[A-Z]{1,11}|[\d.]{1,11} ?[a-z]{0,7})$/;
/** An address, a path, or a placeholder or selector of a plan. */
const REFERENCE =
  /^(\w+:\/\/|[~.]*\/[a-z.][\w.-]*(\/|$)|(json|header)\.|\$[A-Z_]+$)|\$\{[\w.:-]+\}|\{[a-z]\w*(\|.*)?\}|__hidden\./;

/** A setting in a command line, an address or a configuration file, such as `--requirepass VALUE` or `TOKEN=VALUE`. */
const SETTING = /(?<![\w-])([\w-]+)(?=["']?(?:\s*[=:]\s*|[ \t]+)(?:"([^"]*)"|'([^']*)'|([^\s"'-][^\s"']*)))/g;
const URL_PASSWORD = /:\/\/[^\s:/@]*:([^\s/]+)@/g;

const PASSWORD_NAME = '(?i:pass(?:word|wd|phrase)?|pwd|secret|token)';
/** The source of a pattern for what precedes a password in any output, as in `password: '`, `--secret ` or the row of a table. */
export const BEFORE_PASSWORD = String.raw`${PASSWORD_NAME}(?: is)?[^\w\n]{1,40}`;
const PLAIN_PASSWORD = new RegExp(
  String.raw`${PASSWORD_NAME}[ \t\\"'=:>]{1,8}(\w+)(?![^\s"'&;])|:(\w+)@`,
  'g',
);

/** The fields of a request or a probe that describe its response. */
const SELECTOR_FIELDS = ['take', 'ok', 'compare', 'next', 'ignore'];

/** Files that are left out wherever the user's files are copied to the results. */
export const CREDENTIAL_FILE =
  /(^|[./])env($|\.)|\.(pem|key|p12|pfx|jks|keystore|tfvars|tfstate|npmrc|netrc|pgpass)$|(^|\/)id_(rsa|ecdsa|ed25519|[a-z\d]+$)|secret|credential|passw|token/i;

interface ProgramFields extends ProjectFields {
  readonly login?: { readonly [field: string]: string | undefined } | undefined;
}

/** The `system` of a plan. All of its fields are searched. */
export interface SystemSettings {
  readonly name?: string;
  readonly described?: ProgramFields | undefined;
  readonly extension?: ProgramFields | undefined;
}

export const isPlainText = (text: string): boolean => PLAIN_TEXT.test(text);

export function looksRandom(text: string): boolean {
  const isMixed = (run: string): boolean => /\d/.test(run) && /[a-z]/i.test(run);
  const switches = text.match(/[a-z](?=[A-Z\d])|[A-Z](?=\d)|\d(?=[A-Za-z])/g)?.length ?? 0;
  return (
    (text.match(/[a-z\d]{16,}/gi) ?? []).some(isMixed) ||
    (text.length >= 12 && isMixed(text) && switches >= 5)
  );
}

/** Returns the secrets of a plan, of its `.env` files and of `env`, each with the name of its source. */
export function findCredentials(system: SystemSettings, env: NodeJS.ProcessEnv): readonly Variable[] {
  const fields = system.described ?? system.extension;
  const variables = variablesOf(system, env);
  const found = [
    ...keptCredentialsIn(system),
    ...[...inSettings(system), ...inRequests(system)].map((secret): Variable => ['plan', secret]),
    ...variables.flatMap(([name, value = '']) =>
      inVariable(name, value).map((secret): Variable => [name, secret]),
    ),
    ...(fields ? inLogin(fields, env) : []).map((secret): Variable => ['login', secret]),
  ];

  // A password for development is often the name of the user, a service or the project, which the results show anyway.
  const names = fields?.kinds && [
    system.name,
    fields.login?.['user'],
    ...Object.keys(fields.kinds),
    ...fields.folder.split('/'),
  ];
  return found.filter(([, secret]) => !names?.includes(secret));
}

function variablesOf(
  { described, extension }: SystemSettings,
  env: NodeJS.ProcessEnv,
): readonly (readonly [string, string | undefined])[] {
  const fields = described ?? extension;
  return [...Object.entries(env), ...(fields ? projectVariables(fields) : [])];
}

/** Returns the passwords in `env` and the `.env` files that are a word or a number. Other text has those too, as with `postgres`. */
export function findPlainPasswords(system: SystemSettings, env: NodeJS.ProcessEnv): readonly Variable[] {
  return variablesOf(system, env).flatMap(([name, value = '']) =>
    [...`${name}=${value}`.matchAll(PLAIN_PASSWORD)].flatMap(([, named, inUrl]): Variable[] => {
      const password = named ?? inUrl!;
      return password.length >= MIN_LENGTH && isPlainText(password) ? [[name, password]] : [];
    }),
  );
}

/** A kept secret may be escaped for a URL, or include what follows it in a script or a connection string. A plain word is hidden only in its URL. */
export const keptCredentialsIn = (value: object): readonly Variable[] =>
  keptSecretsIn(value)
    .flatMap(([name, kept]) =>
      [kept, unescape(kept), kept.split(/[&;]/)[0]!].map((one): Variable => [name, one]),
    )
    .filter(([, secret]) => secret.length >= MIN_LENGTH && !isPlainText(secret));

export function inVariable(name: string, value: string): readonly string[] {
  const isBase64 = /^[A-Za-z\d+/\s]+=*$|^-----BEGIN/.test(value) && !REFERENCE.test(value);
  const words = isBase64
    ? value.split(/\s+|\\n/)
    : value.replaceAll(/(^|[\s=])\/\S*/g, ' ').split(/[^\w+-]+/);
  return [...inSettings(value, name), ...(PUBLIC_VARIABLE.test(name) ? [] : words.filter(looksRandom))];
}

/** Returns the values of the fields and settings that are named like credentials, at any depth. */
export function inSettings(value: unknown, name = ''): readonly string[] {
  if (typeof value === 'string') {
    const settings = [...value.matchAll(SETTING)].filter(([, setting]) => isCredentialName(setting!));
    return [
      ...(isCredentialName(name) ? [value.trim().replace(/^(Bearer|Basic) /, '')] : []),
      ...settings.flatMap((match) => match[2] ?? match[3] ?? [match[4]!, match[4]!.split(/[&;]/)[0]!]),
      ...[...value.matchAll(URL_PASSWORD)].flatMap(([, password]) => [password!, unescape(password!)]),
    ].filter((text) => text.length >= MIN_LENGTH && !isPlainText(text) && !REFERENCE.test(text));
  }

  // In a list of arguments, an option names the next item.
  if (Array.isArray(value))
    return value.flatMap((item, at) => inSettings(item, /^-[\w-]+$/.exec(String(value[at - 1]))?.[0]));
  if (typeof value !== 'object' || value === null) return [];
  const isStep = isRequest(value) || 'command' in value || 'send' in value;
  return Object.entries(value).flatMap(([field, inner]) => {
    if (name === 'env' || name === 'headers') return inVariable(field, String(inner));
    return isStep && SELECTOR_FIELDS.includes(field) ? [] : inSettings(inner, field);
  });
}

const requestLineOf = (value: object): unknown => ('do' in value ? value.do : 'http' in value && value.http);
const isRequest = (value: object): boolean => typeof requestLineOf(value) === 'string';

/** Returns the credentials in the HTTP requests below `value`. Unlike a setting, a request may have a number as its password. */
export function inRequests(value: unknown): readonly string[] {
  if (typeof value !== 'object' || value === null) return [];
  if (!isRequest(value)) return Object.values(value).flatMap(inRequests);

  const { json = null, form = null, headers = null, body = '' } = value as { readonly [field: string]: Json };
  const texts = [requestLineOf(value), body].filter((text) => typeof text === 'string');
  return [
    ...secretFieldsOf([json, form]),
    ...secretFieldsOf(headers).filter((text) => /^\d+$/.test(text)),
    ...texts.flatMap((text) => findSecretsByPosition(text).map((range) => text.slice(...range))),
  ].filter(
    (text) =>
      text.length >= MIN_LENGTH && (/^\d+$/.test(text) || !isPlainText(text)) && !REFERENCE.test(text),
  );
}

/** The plan says that these are credentials, so even a word counts. */
function inLogin(fields: ProgramFields, env: NodeJS.ProcessEnv): readonly string[] {
  const valueOf = (field: string): string =>
    (fields.login?.[field] ?? '').replace(
      /^\$\{(.+)\}$/,
      (_, name: string) => env[name] || (findProjectVariable(fields, name) ?? ''),
    );
  const password = valueOf('password');
  const basic = password && Buffer.from(`${valueOf('user')}:${password}`).toString('base64');
  // The program may read `.env` in another way than dotenv, and print what it has read.
  const otherReadings = ['password', 'token'].flatMap((field) => {
    const name = /^\$\{(.+)\}$/.exec(fields.login?.[field] ?? '')?.[1];
    return name === undefined ? [] : readingsOfProjectVariable(fields, name);
  });
  return [password, valueOf('token'), basic, ...otherReadings].filter(
    (text) => text.length >= 4 && text !== 'password',
  );
}
