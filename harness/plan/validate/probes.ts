/** Validates the requests that a plan sends outside the workload: `ready`, `status`, `actions` and `prepare`. */
import { missingField, ownProperty, inBackticks, type Diagnostic, type Path } from '../fields/diagnostic.ts';
import { checkRequestLine } from './client.ts';
import { checkSqlAction } from './sql.ts';
import { isMapping } from '../paths.ts';

const PROBE_TYPES = ['http', 'command', 'send'];

/** Checks that a probe has exactly one of `http`, `command` and `send`. */
export function checkProbe(path: Path, probe: unknown): Diagnostic[] {
  if (!isMapping(probe)) return [];
  const probeTypes = PROBE_TYPES.filter((probeType) => ownProperty(probe, probeType) !== undefined);
  if (probeTypes.length === 1)
    return [...checkRequest(path, probe), ...requireCompanionField(path, probe, 'port', ['send'])];
  const message =
    probeTypes.length === 0
      ? 'missing `http`, `command` or `send`'
      : `${probeTypes.map(inBackticks).join(' and ')} are mutually exclusive`;
  return [{ path, at: 'value', message, expected: 'http, command or send' }];
}

export function checkAction(path: Path, action: unknown, hasSqlClient: boolean): Diagnostic[] {
  if (ownProperty(action, 'sql') === undefined) return checkProbe(path, action);
  const unused = ['send', 'port', 'body', 'match'].filter(
    (field) => ownProperty(action, field) !== undefined,
  );
  return [
    ...checkSqlAction(path, action, hasSqlClient),
    ...unused.map((field): Diagnostic => ({
      path: [...path, field],
      at: 'name',
      message: `an SQL action takes no ${inBackticks(field)}`,
    })),
  ];
}

export function checkReady(path: Path, ready: unknown): Diagnostic[] {
  return [
    ...checkRequest(path, ready),
    ...requireCompanionField(path, ready, 'match', PROBE_TYPES),
    ...checkPattern([...path, 'log'], ownProperty(ready, 'log')),
  ];
}

export function checkStatus(path: Path, status: unknown): Diagnostic[] {
  const log = ownProperty(status, 'log');
  const isOnlyPrinted =
    log !== undefined && PROBE_TYPES.every((probeType) => ownProperty(status, probeType) === undefined);
  return [
    ...(isOnlyPrinted
      ? ['match', 'body', 'port'].flatMap((field) => requireCompanionField(path, status, field, PROBE_TYPES))
      : checkProbe(path, status)),
    ...(Array.isArray(log)
      ? log.flatMap((pattern: unknown, index) => checkPattern([...path, 'log', index], pattern))
      : checkPattern([...path, 'log'], log)),
    ...requireCompanionField(path, status, 'roles', ['role', 'match', 'log']),
    ...requireCompanionField(path, status, 'id', ['leads', 'match', 'log']),
    ...['commitTerm', 'commitHash'].flatMap((field) =>
      requireCompanionField(path, status, field, ['commit', 'match', 'log']),
    ),
  ];
}

function checkRequest(path: Path, probe: unknown): Diagnostic[] {
  const lacksPort = ownProperty(probe, 'send') !== undefined && ownProperty(probe, 'port') === undefined;
  return [
    ...checkRequestLine([...path, 'http'], ownProperty(probe, 'http')),
    ...checkPattern([...path, 'match'], ownProperty(probe, 'match')),
    ...requireCompanionField(path, probe, 'body', ['http']),
    ...(lacksPort ? [missingField([...path, 'port'], 'the port to send the text to')] : []),
  ];
}

/** Reports `field` if none of `others` accompanies it. */
function requireCompanionField(
  path: Path,
  probe: unknown,
  field: string,
  others: readonly string[],
): Diagnostic[] {
  if (
    ownProperty(probe, field) === undefined ||
    others.some((other) => ownProperty(probe, other) !== undefined)
  )
    return [];
  const message = `${inBackticks(field)} has no effect without ${others.map(inBackticks).join(' or ')}`;
  return [{ path: [...path, field], at: 'name', message }];
}

export function checkPattern(path: Path, pattern: unknown): Diagnostic[] {
  if (typeof pattern !== 'string') return [];
  try {
    new RegExp(pattern);
    return [];
  } catch (error) {
    const reason =
      error instanceof Error ? error.message.replace(/^Invalid regular expression: /, '') : String(error);
    return [{ path, at: 'value', message: `invalid regular expression: ${reason}` }];
  }
}
