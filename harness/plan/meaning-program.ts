/** Validates the fields that describe an external program, including their `{placeholders}`. */
import { NODE_WORDS, REQUEST_WORDS, wordsIn } from '../programs/fillings.ts';
import { FUNCTIONS, programFields } from '../programs/fields.ts';
import type { SystemEntry } from './catalogue.ts';
import { didYouMean, own, quoted, type Mistake, type Path } from './mistake.ts';

/** The program fields that are also allowed for a built-in system. */
const COMMON = ['command', 'user'];
/** The kinds of client. Exactly one must be given. */
const WAYS = ['http', 'module', 'program'];

export function checkProgram(system: unknown, known: SystemEntry | undefined): Mistake[] {
  if (own(system, 'command') === undefined) return checkNamed(system, known);
  // Maelstrom nodes use built-in clients, and their fields are validated separately.
  if (own(system, 'protocol') !== undefined) return [];
  return [
    ...['command', 'env', 'files', 'setup'].flatMap((field) =>
      checkWords(['system', field], own(system, field), [...NODE_WORDS, ...namesIn(own(system, 'lists'))]),
    ),
    ...namesIn(own(system, 'lists')).flatMap((name) =>
      checkWords(['system', 'lists', name, 'each'], own(own(own(system, 'lists'), name), 'each'), NODE_WORDS),
    ),
    ...patternsIn(system).flatMap(([path, pattern]) => checkPattern(path, pattern)),
    ...checkProbe(['system', 'status'], own(system, 'status')),
    ...entriesOf(own(system, 'actions')).flatMap(([name, action]) =>
      checkProbe(['system', 'actions', name], action),
    ),
    ...checkClient(own(system, 'client')),
  ];
}

/** Rejects program fields on a system that is selected by name. */
function checkNamed(system: unknown, known: SystemEntry | undefined): Mistake[] {
  const wrong = (field: string, message: string, hint: string): Mistake[] =>
    own(system, field) === undefined ? [] : [{ path: ['system', field], at: 'name', message, hint }];
  const described = Object.keys(programFields).filter((field) => !COMMON.includes(field));
  return [
    ...described.flatMap((field) =>
      wrong(
        field,
        `${quoted(field)} describes a program, but the system has no \`command\``,
        'add `command`',
      ),
    ),
    ...(known === undefined || known.isProgram
      ? []
      : ['args', 'program'].flatMap((field) =>
          wrong(
            field,
            `${quoted(field)} applies only to systems that run an external program`,
            'remove this field',
          ),
        )),
  ];
}

function checkClient(client: unknown): Mistake[] {
  const path = ['system', 'client'];
  if (client === undefined) {
    const message = 'missing field `client`, which defines how to send requests to the program';
    return [{ path, at: 'name', message, expected: 'client: { http: … }, { module: … } or { program: … }' }];
  }
  if (typeof client !== 'object' || client === null || Array.isArray(client)) return [];
  const ways = WAYS.filter((way) => own(client, way) !== undefined);
  if (ways.length !== 1) {
    const message =
      ways.length === 0
        ? 'the client has no `http`, `module` or `program`'
        : `${ways.map(quoted).join(' and ')} are mutually exclusive`;
    return [{ path, at: 'value', message, expected: 'one of http, module, program' }];
  }
  const operations = FUNCTIONS.filter((name) => own(client, name) !== undefined);
  if (ways[0] !== 'http') {
    const foreign = operations.map((name): Mistake => {
      const message = `${quoted(name)} defines an HTTP request, but this is not an HTTP client`;
      return { path: [...path, name], at: 'name', message, expected: 'requests only with `http`' };
    });
    if (own(client, 'operations') !== undefined) return foreign;
    const message = 'missing field `operations`, which lists the operations that this client supports';
    return [
      ...foreign,
      { path: [...path, 'operations'], at: 'name', message, expected: 'a list such as [get, put, cas]' },
    ];
  }
  return operations.flatMap((name) => {
    const operation = own(client, name);
    const fields = ['do', 'body', 'json'];
    return [
      ...fields.flatMap((field) => checkWords([...path, name, field], own(operation, field), REQUEST_WORDS)),
      ...(own(operation, 'body') !== undefined && own(operation, 'json') !== undefined
        ? [
            {
              path: [...path, name, 'json'],
              at: 'name' as const,
              message: '`body` and `json` are mutually exclusive',
            },
          ]
        : []),
    ];
  });
}

function checkProbe(path: Path, probe: unknown): Mistake[] {
  if (typeof probe !== 'object' || probe === null || Array.isArray(probe)) return [];
  const ways = ['http', 'command'].filter((way) => own(probe, way) !== undefined);
  if (ways.length === 1) return [];
  const message =
    ways.length === 0 ? 'missing `http` or `command`' : '`http` and `command` are mutually exclusive';
  return [{ path, at: 'value', message, expected: 'http or command' }];
}

/** Reports unknown `{placeholders}` in a string, or recursively in a list or mapping. */
function checkWords(path: Path, value: unknown, known: readonly string[]): Mistake[] {
  if (typeof value === 'string') {
    const unknown = [...new Set(wordsIn(value))].filter((word) => !known.includes(word));
    return unknown.slice(0, 1).map((word) => ({
      path,
      at: 'value',
      message: `unknown placeholder ${quoted(`{${word}}`)}`,
      expected: `one of ${known.map((name) => `{${name}}`).join(', ')}, or {{${word}}} for literal braces`,
      ...didYouMean(word, known),
    }));
  }
  if (Array.isArray(value))
    return value.flatMap((inner: unknown, index) => checkWords([...path, index], inner, known));
  return entriesOf(value).flatMap(([name, inner]) => checkWords([...path, name], inner, known));
}

function patternsIn(system: unknown): readonly (readonly [Path, unknown])[] {
  return [
    [['system', 'ready', 'log'], own(own(system, 'ready'), 'log')] as const,
    ...entriesOf(own(system, 'marks')).map(
      ([mark, pattern]) => [['system', 'marks', mark], pattern] as const,
    ),
  ];
}

function checkPattern(path: Path, pattern: unknown): Mistake[] {
  if (typeof pattern !== 'string') return [];
  try {
    new RegExp(pattern);
    return [];
  } catch (error) {
    const why =
      error instanceof Error ? error.message.replace(/^Invalid regular expression: /, '') : String(error);
    return [{ path, at: 'value', message: `invalid regular expression: ${why}` }];
  }
}

function namesIn(value: unknown): readonly string[] {
  return entriesOf(value).map(([name]) => name);
}

function entriesOf(value: unknown): [string, unknown][] {
  return typeof value === 'object' && value !== null && !Array.isArray(value) ? Object.entries(value) : [];
}
