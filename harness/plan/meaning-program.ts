/** Validates the fields that describe an external program, including their `{placeholders}`. */
import { NODE_WORDS } from '../programs/fillings.ts';
import { programFields } from '../programs/fields.ts';
import type { SystemEntry } from '../fields/catalogue.ts';
import { checkClient, checkRequestLine } from './meaning-client.ts';
import { own, quoted, type Mistake, type Path } from '../fields/mistake.ts';
import { checkPlaceholders, entriesOf } from './placeholders.ts';
import { checkSqlAction } from './meaning-sql.ts';

/** The program fields that are also allowed for a built-in system. */
const COMMON = ['command', 'user'];

export function checkProgram(system: unknown, known: SystemEntry | undefined): Mistake[] {
  if (own(system, 'command') === undefined) return checkNamed(system, known);
  // Maelstrom nodes use built-in clients, and their fields are validated separately.
  if (own(system, 'protocol') !== undefined) return [];
  return [
    ...['command', 'env', 'files', 'setup'].flatMap((field) =>
      checkPlaceholders(['system', field], own(system, field), [
        ...NODE_WORDS,
        ...namesIn(own(system, 'lists')),
      ]),
    ),
    ...namesIn(own(system, 'lists')).flatMap((name) =>
      checkPlaceholders(
        ['system', 'lists', name, 'each'],
        own(own(own(system, 'lists'), name), 'each'),
        NODE_WORDS,
      ),
    ),
    ...patternsIn(system).flatMap(([path, pattern]) => checkPattern(path, pattern)),
    ...checkRequestLine(['system', 'ready', 'http'], own(own(system, 'ready'), 'http')),
    ...checkProbe(['system', 'status'], own(system, 'status')),
    ...entriesOf(own(system, 'actions')).flatMap(([name, action]) =>
      own(action, 'sql') === undefined
        ? checkProbe(['system', 'actions', name], action)
        : checkSqlAction(
            ['system', 'actions', name],
            action,
            own(own(system, 'client'), 'sql') !== undefined,
          ),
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
      : ['args', 'program', 'bin', 'user'].flatMap((field) =>
          wrong(
            field,
            `${quoted(field)} applies only to systems that run an external program`,
            'remove this field',
          ),
        )),
  ];
}

function checkProbe(path: Path, probe: unknown): Mistake[] {
  if (typeof probe !== 'object' || probe === null || Array.isArray(probe)) return [];
  const ways = ['http', 'command'].filter((way) => own(probe, way) !== undefined);
  if (ways.length === 1) return checkRequestLine([...path, 'http'], own(probe, 'http'));
  const message =
    ways.length === 0 ? 'missing `http` or `command`' : '`http` and `command` are mutually exclusive';
  return [{ path, at: 'value', message, expected: 'http or command' }];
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
