/** Validates `system.client`: every field must apply to the kind of client, and Node must accept every request. */
import { validateHeaderName, validateHeaderValue } from 'node:http';
import { isDestinationOnly } from '../system/clients/destinations.ts';
import { statusCodesOf } from '../system/clients/http-response.ts';
import { HTTP_OPERATION_FIELDS } from '../system/fields/fields.ts';
import { REQUEST_PLACEHOLDERS } from '../system/template-vars.ts';
import { ownProperty, inBackticks, type Diagnostic, type Path } from '../fields/diagnostic.ts';
import { checkPlaceholders, mappingEntries } from '../placeholders.ts';
import { dialectOf } from '../system/sql-client.ts';
import { sqlFields } from '../system/fields/sql-fields.ts';
import { checkSqlClient } from './sql.ts';
import { checkSelector, checkTake, listClientSteps, listSteps, takenNames } from './steps.ts';

const CLIENT_FIELD_PATH = ['system', 'client'];
/** The kinds of client. Exactly one must be given. */
const CLIENT_KINDS = ['http', 'module', 'program', 'sql'];
/** The kinds of client to which a field applies. */
const CLIENT_KINDS_BY_FIELD: { readonly [field: string]: readonly string[] } = {
  ...Object.fromEntries(
    [...HTTP_OPERATION_FIELDS, 'requests', 'refused', 'error', 'headers', 'aws'].map((field) => [
      field,
      ['http'],
    ]),
  ),
  ...Object.fromEntries(Object.keys(sqlFields).map((field) => [field, ['sql']])),
  port: ['sql'],
  append: ['http', 'sql'],
  clients: ['program'],
  options: ['module', 'program'],
};

/** `preparedNames` are the values that `prepare` takes from responses. */
export function checkClient(client: unknown, preparedNames: readonly string[] = []): Diagnostic[] {
  if (client === undefined) {
    const message = 'missing field `client`, which defines how to send requests to the program';
    return [
      {
        path: CLIENT_FIELD_PATH,
        at: 'name',
        message,
        expected: 'client: { http: … }, { module: … }, { program: … } or { sql: … }',
      },
    ];
  }
  if (typeof client !== 'object' || client === null || Array.isArray(client)) return [];
  const kinds = CLIENT_KINDS.filter((kind) => ownProperty(client, kind) !== undefined);
  const [kind] = kinds;
  if (kind === undefined || kinds.length > 1) {
    const message =
      kind === undefined
        ? 'the client has no `http`, `module`, `program` or `sql`'
        : `${kinds.map(inBackticks).join(' and ')} are mutually exclusive`;
    return [{ path: CLIENT_FIELD_PATH, at: 'value', message, expected: 'one of http, module, program, sql' }];
  }
  const foreign = Object.entries(CLIENT_KINDS_BY_FIELD)
    .filter(([field, kinds]) => ownProperty(client, field) !== undefined && !kinds.includes(kind))
    .filter(([field]) => !isDestinationOnly(ownProperty(client, field)))
    .map(([field, kinds]): Diagnostic => {
      const message = `${inBackticks(field)} applies only to a client with ${kinds.map(inBackticks).join(' or ')}`;
      return { path: [...CLIENT_FIELD_PATH, field], at: 'name', message, hint: 'remove this field' };
    });
  if (kind === 'sql') return [...foreign, ...checkSqlClient(client, dialectOf(client))];
  if (kind === 'http')
    return [...foreign, ...checkHttpClient(client, [...REQUEST_PLACEHOLDERS, 'requestId', ...preparedNames])];
  const mistakes = [...foreign, ...checkClientCommand(ownProperty(client, 'program'))];
  if (ownProperty(client, 'operations') !== undefined) return mistakes;
  const message = 'missing field `operations`, which lists the operations that this client supports';
  return [
    ...mistakes,
    {
      path: [...CLIENT_FIELD_PATH, 'operations'],
      at: 'name',
      message,
      expected: 'a list such as [get, put, cas]',
    },
  ];
}

/** Rejects node placeholders in the command of a client program, because one client process serves several nodes. */
function checkClientCommand(command: unknown): Diagnostic[] {
  const word = /(?<!\{)\{(node|number|ip|host|data)\}/.exec([command].flat().join(' '))?.[0];
  if (word === undefined) return [];
  const message = `${inBackticks(word)} is not replaced in the command of a client program`;
  return [
    {
      path: [...CLIENT_FIELD_PATH, 'program'],
      at: 'value',
      message,
      hint: 'each request has `node` and `address`',
    },
  ];
}

function checkHttpClient(client: unknown, words: readonly string[]): Diagnostic[] {
  const direct = HTTP_OPERATION_FIELDS.filter(
    (name) => ownProperty(client, name) !== undefined,
  ) as readonly string[];
  const others = mappingEntries(ownProperty(client, 'requests'));
  const listed = ownProperty(client, 'operations');
  const receipt = [ownProperty(client, 'receive')].flat().flatMap(takenNames);
  const wordsOf = (name: string): readonly string[] =>
    name === 'ack' || name === 'nack' ? [...words, ...receipt] : words;
  return [
    ...checkHeaders([...CLIENT_FIELD_PATH, 'headers'], ownProperty(client, 'headers')),
    ...checkPlaceholders([...CLIENT_FIELD_PATH, 'headers'], ownProperty(client, 'headers'), [
      ...words,
      'next',
      ...listClientSteps(client).flatMap(([, step]) => takenNames(step)),
    ]).map(asSentUnchanged),
    ...direct.flatMap((name) =>
      checkOperation([...CLIENT_FIELD_PATH, name], ownProperty(client, name), wordsOf(name)),
    ),
    ...others.flatMap(([name, request]): Diagnostic[] => {
      const path = [...CLIENT_FIELD_PATH, 'requests', name];
      if (!direct.includes(name)) return checkOperation(path, request, words);
      return [
        { path, at: 'name', message: `${inBackticks(name)} is defined twice`, hint: 'keep one of them' },
      ];
    }),
    ...(Array.isArray(listed) ? listed : []).flatMap((name: unknown, index): Diagnostic[] => {
      if (direct.includes(String(name)) || others.some(([other]) => other === name)) return [];
      const message = `no request is defined for ${inBackticks(String(name))}`;
      return [
        {
          path: [...CLIENT_FIELD_PATH, 'operations', index],
          at: 'value',
          message,
          hint: 'define one, or remove `operations`',
        },
      ];
    }),
  ];
}

/** Braces are common in the values of headers. */
function asSentUnchanged({
  message,
  expected,
  hint = `expected ${expected}`,
  ...place
}: Diagnostic): Diagnostic {
  return { ...place, message: `${message} is sent as it is written`, hint, isWarning: true };
}

function checkOperation(path: Path, operation: unknown, words: readonly string[]): Diagnostic[] {
  const steps = listSteps(path, operation);
  if (
    isDestinationOnly(operation) ||
    steps.some(([, step]) => typeof step === 'string' || Array.isArray(step))
  )
    return [{ path, at: 'value', message: 'expected a request, such as `{ do: POST /{key}, ok: 200 }`' }];
  const isRead = ['get', 'read', 'local'].includes(String(path.at(-1)));
  const isReadOnly = (step: unknown): boolean =>
    (ownProperty(step, 'readOnly') ?? ownProperty(step, 'compare') !== undefined) === true;
  return steps.flatMap(([place, step], index): Diagnostic[] => {
    const has = (field: string): boolean => ownProperty(step, field) !== undefined;
    const misuse = (field: string, message: string): Diagnostic[] =>
      has(field) ? [{ path: [...place, field], at: 'name', message }] : [];
    const taken = steps.slice(0, index).flatMap(([, earlier]) => takenNames(earlier));
    const stepWords = [...words, ...taken, ...(has('next') ? ['next'] : [])];
    const isLast = index === steps.length - 1;
    return [
      ...checkRequest(place, step, stepWords),
      ...checkTake([place, step], stepWords, [...REQUEST_PLACEHOLDERS, 'next']),
      ...(isLast && path.at(-1) !== 'receive' ? misuse('take', '`take` has no effect in the last step') : []),
      ...(isLast || path.at(-1) !== 'cas'
        ? misuse('compare', '`compare` belongs in a step of `cas` before the one that writes')
        : []),
      ...(isRead ? [] : misuse('next', '`next` applies only to `get` and `read`')),
      ...(isLast && !isRead && steps.every(([, one]) => isReadOnly(one))
        ? misuse('readOnly', 'no step of this operation writes, so a timeout would be recorded as `fail`')
        : []),
    ];
  });
}

/** Checks the body and the headers of a request. */
export function checkContent(path: Path, request: unknown): Diagnostic[] {
  const mistakes = checkHeaders([...path, 'headers'], ownProperty(request, 'headers'));
  const [one, other] = ['body', 'json', 'form'].filter((field) => ownProperty(request, field) !== undefined);
  if (one === undefined || other === undefined) return mistakes;

  const message = `${inBackticks(one)} and ${inBackticks(other)} are mutually exclusive`;
  return [...mistakes, { path: [...path, other], at: 'name', message }];
}

/**
 * `isListed` is set for a request of `workload.requests`. It may have a status of 400 or more in both `ok` and `refused`, because a
 * service may answer 401 both for a wrong password and when it is too busy to check one.
 */
export function checkRequest(
  path: Path,
  request: unknown,
  words: readonly string[],
  isListed = false,
): Diagnostic[] {
  const mistakes = [
    ...['do', 'body', 'json', 'form', 'headers'].flatMap((field) =>
      checkPlaceholders([...path, field], ownProperty(request, field), words),
    ),
    ...checkRequestLine([...path, 'do'], ownProperty(request, 'do')),
    ...checkContent(path, request),
    ...['compare', 'next'].flatMap((field) =>
      checkSelector([...path, field], ownProperty(request, field), words),
    ),
    ...mappingEntries(ownProperty(request, 'ok')).flatMap(([status, selector]) =>
      checkSelector([...path, 'ok', status], selector, words),
    ),
  ];
  const meanings = new Map<number, string>();
  for (const field of ['ok', 'mismatch', 'refused']) {
    for (const status of new Set(statusCodesOf(ownProperty(request, field)))) {
      const earlier = meanings.get(status);
      meanings.set(status, field);
      if (earlier === undefined || Number.isNaN(status) || (isListed && status >= 400)) continue;
      const message = `status ${status} is already listed under ${inBackticks(earlier)}`;
      const hint = `if the body tells them apart, select the flag: \`ok: { ${status}: json.succeeded }\``;
      mistakes.push({ path: [...path, field], at: 'value', message, hint });
    }
  }
  return mistakes;
}

/** Checks `GET /path` or `GET :8080/path`. */
export function checkRequestLine(path: Path, line: unknown): Diagnostic[] {
  const [, port, target = ''] = /^[A-Z]+ (?::(\d+))?(\/\S*)$/.exec(String(line)) ?? [];
  if (port !== undefined && (Number(port) < 1 || Number(port) > 65_535))
    return [
      { path, at: 'value', message: `${port} is not a valid port`, expected: 'a port from 1 to 65535' },
    ];
  const character = /[^\u0021-\u{10ffff}]/u.exec(target)?.[0];
  if (character === undefined) return [];
  const message = `a request path cannot contain ${JSON.stringify(character)}`;
  return [
    {
      path,
      at: 'value',
      message,
      hint: `write it as ${encodeURIComponent(Buffer.from(character).toString())}`,
    },
  ];
}

function checkHeaders(path: Path, headers: unknown): Diagnostic[] {
  return mappingEntries(headers).flatMap(([name, value]): Diagnostic[] => {
    const place = [...path, name];
    if (throwsError(() => validateHeaderName(name)))
      return [{ path: place, at: 'name', message: `${JSON.stringify(name)} is not a valid header name` }];
    if (name.toLowerCase() === 'trailer')
      return [
        { path: place, at: 'name', message: 'requests cannot have trailers', hint: 'remove this header' },
      ];
    const character = [...String(value)].find((one) => throwsError(() => validateHeaderValue(name, one)));
    if (character === undefined) return [];
    const message = `the value of header ${inBackticks(name)} cannot contain ${JSON.stringify(character)}`;
    const hint =
      character === '\n' && 'a YAML block ends with a line break unless it starts with `|-` or `>-`';
    return [{ path: place, at: 'value', message, ...(hint && { hint }) }];
  });
}

function throwsError(run: () => void): boolean {
  try {
    run();
    return false;
  } catch {
    return true;
  }
}
