/** Validates the fields that describe or extend an external program, including their `{placeholders}`. */
import { NODE_WORDS } from '../../programs/template-vars.ts';
import { definesClient, describesProgram, programFields } from '../../programs/fields.ts';
import type { SystemEntry } from '../../fields/catalogue.ts';
import { checkClient } from './client.ts';
import { checkEndpoints } from './endpoints.ts';
import { checkInvariants } from './invariants.ts';
import { checkKinds } from './kinds.ts';
import { checkAction, checkPattern, checkProbe, checkReady, checkStatus } from './probes.ts';
import { own, quoted, type Diagnostic, type Path } from '../../fields/diagnostic.ts';
import { checkPlaceholders, entriesOf } from '../placeholders.ts';

/** The program fields that a named system defines itself. */
const FIXED = ['names', 'leader', 'version'];

export function checkProgram(system: unknown, known: SystemEntry | undefined): Diagnostic[] {
  // Maelstrom nodes use built-in clients, and their fields are validated separately.
  if (own(system, 'protocol') !== undefined || known === undefined) return [];
  if (known.isProgram !== true) {
    // Report `folder` only if it is the only program field. Otherwise it may have been filled in as a default.
    const given = Object.keys(programFields).filter((field) => own(system, field) !== undefined);
    const fields = [
      ...given.filter((field) => field !== 'folder' || given.length === 1),
      'args',
      'program',
      'bin',
    ];
    return misplaced(
      system,
      fields,
      'applies only to systems that run an external program',
      'remove this field, or add `command`',
    );
  }
  const isDescribed = describesProgram(system);
  const client = own(system, 'client');
  const lists = entriesOf(own(system, 'lists'));
  const words = [...NODE_WORDS, ...lists.map(([name]) => name)];
  const hasSql = own(client, 'sql') !== undefined || (known.dialect !== undefined && !definesClient(client));
  return [
    ...(isDescribed ? [] : misplaced(system, FIXED, 'is defined by the named system', 'remove this field')),
    ...checkNode(['system'], system, words),
    ...entriesOf(own(system, 'kinds')).flatMap(([name, kind]) => [
      ...checkNode(['system', 'kinds', name], kind, words),
      ...checkPlaceholders(['system', 'kinds', name, 'args'], own(kind, 'args'), words),
    ]),
    ...checkKinds(system, known),
    ...checkInvariants(system, known),
    ...checkEndpoints(system, known),
    ...lists.flatMap(([name, list]) =>
      checkPlaceholders(['system', 'lists', name, 'each'], own(list, 'each'), NODE_WORDS),
    ),
    ...entriesOf(own(system, 'marks')).flatMap(([mark, pattern]) =>
      checkPattern(['system', 'marks', mark], pattern),
    ),
    ...entriesOf(own(system, 'actions')).flatMap(([name, action]) =>
      checkAction(['system', 'actions', name], action, hasSql),
    ),
    ...stepsOf(system).flatMap(([path, step]) => [
      ...checkProbe(path, step),
      ...checkPlaceholders(path, step, words),
    ]),
    ...(isDescribed || definesClient(client) || own(client, 'sql') !== undefined
      ? checkClient(client)
      : checkOwnClient(client, known)),
  ];
}

function checkNode(path: Path, node: unknown, words: readonly string[]): Diagnostic[] {
  return [
    ...['command', 'processes', 'env', 'files', 'setup'].flatMap((field) =>
      checkPlaceholders([...path, field], own(node, field), words),
    ),
    ...checkReady([...path, 'ready'], own(node, 'ready')),
    ...checkStatus([...path, 'status'], own(node, 'status')),
  ];
}

function stepsOf(system: unknown): readonly (readonly [Path, unknown])[] {
  const prepare = own(system, 'prepare');
  if (!Array.isArray(prepare)) return [[['system', 'prepare'], prepare]];
  return prepare.map((step: unknown, index) => [['system', 'prepare', index], step]);
}

/** Validates fields that adjust the client of a named system. */
function checkOwnClient(client: unknown, { dialect }: SystemEntry): Diagnostic[] {
  if (typeof client !== 'object' || client === null) return [];
  if (dialect !== undefined) return checkClient({ ...client, sql: dialect });
  return Object.keys(client)
    .filter((field) => !['to', 'port', 'sentinels'].includes(field))
    .map((field) => ({
      path: ['system', 'client', field],
      at: 'name',
      message: `${quoted(field)} does not apply to the system's own client`,
      hint: ['user', 'password'].includes(field)
        ? 'use `system.login`'
        : 'replace the client with `http`, `module` or `program`, or use `system.options`',
    }));
}

function misplaced(system: unknown, fields: readonly string[], problem: string, hint: string): Diagnostic[] {
  return fields
    .filter((field) => own(system, field) !== undefined)
    .map((field) => ({ path: ['system', field], at: 'name', message: `${quoted(field)} ${problem}`, hint }));
}
