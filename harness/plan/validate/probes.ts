/** Validates the requests that a plan sends outside the workload: `ready`, `status`, `actions` and `prepare`. */
import { missingField, own, quoted, type Diagnostic, type Path } from '../../fields/diagnostic.ts';
import { checkRequestLine } from './client.ts';
import { checkSqlAction } from './sql.ts';
import { isMapping } from '../paths.ts';

const WAYS = ['http', 'command', 'send'];

/** Checks that a probe has exactly one of `http`, `command` and `send`. */
export function checkProbe(path: Path, probe: unknown): Diagnostic[] {
  if (!isMapping(probe)) return [];
  const ways = WAYS.filter((way) => own(probe, way) !== undefined);
  if (ways.length === 1) return [...checkRequest(path, probe), ...needs(path, probe, 'port', ['send'])];
  const message =
    ways.length === 0
      ? 'missing `http`, `command` or `send`'
      : `${ways.map(quoted).join(' and ')} are mutually exclusive`;
  return [{ path, at: 'value', message, expected: 'http, command or send' }];
}

export function checkAction(path: Path, action: unknown, hasSqlClient: boolean): Diagnostic[] {
  if (own(action, 'sql') === undefined) return checkProbe(path, action);
  const unused = ['send', 'port', 'body', 'match'].filter((field) => own(action, field) !== undefined);
  return [
    ...checkSqlAction(path, action, hasSqlClient),
    ...unused.map((field): Diagnostic => ({
      path: [...path, field],
      at: 'name',
      message: `an SQL action takes no ${quoted(field)}`,
    })),
  ];
}

export function checkReady(path: Path, ready: unknown): Diagnostic[] {
  return [
    ...checkRequest(path, ready),
    ...needs(path, ready, 'match', WAYS),
    ...checkPattern([...path, 'log'], own(ready, 'log')),
  ];
}

export function checkStatus(path: Path, status: unknown): Diagnostic[] {
  const log = own(status, 'log');
  const isOnlyPrinted = log !== undefined && WAYS.every((way) => own(status, way) === undefined);
  return [
    ...(isOnlyPrinted
      ? ['match', 'body', 'port'].flatMap((field) => needs(path, status, field, WAYS))
      : checkProbe(path, status)),
    ...(Array.isArray(log)
      ? log.flatMap((pattern: unknown, index) => checkPattern([...path, 'log', index], pattern))
      : checkPattern([...path, 'log'], log)),
    ...needs(path, status, 'roles', ['role', 'match', 'log']),
    ...needs(path, status, 'id', ['leads', 'match', 'log']),
    ...['commitTerm', 'commitHash'].flatMap((field) =>
      needs(path, status, field, ['commit', 'match', 'log']),
    ),
  ];
}

function checkRequest(path: Path, probe: unknown): Diagnostic[] {
  const lacksPort = own(probe, 'send') !== undefined && own(probe, 'port') === undefined;
  return [
    ...checkRequestLine([...path, 'http'], own(probe, 'http')),
    ...checkPattern([...path, 'match'], own(probe, 'match')),
    ...needs(path, probe, 'body', ['http']),
    ...(lacksPort ? [missingField([...path, 'port'], 'the port to send the text to')] : []),
  ];
}

/** Reports `field` if none of `others` accompanies it. */
function needs(path: Path, probe: unknown, field: string, others: readonly string[]): Diagnostic[] {
  if (own(probe, field) === undefined || others.some((other) => own(probe, other) !== undefined)) return [];
  const message = `${quoted(field)} has no effect without ${others.map(quoted).join(' or ')}`;
  return [{ path: [...path, field], at: 'name', message }];
}

export function checkPattern(path: Path, pattern: unknown): Diagnostic[] {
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
