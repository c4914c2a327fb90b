/** Validates the fields that describe or extend an external program, including their `{placeholders}`. */
import { NODE_PLACEHOLDERS } from '../system/template-vars.ts';
import { definesClient, describesProgram, programFields } from '../system/fields/fields.ts';
import type { SystemEntry } from '../fields/catalogue.ts';
import { routedOperationsOf } from '../system/clients/destinations.ts';
import { checkClient } from './client.ts';
import { checkEndpoints } from './endpoints.ts';
import { checkInvariantChoices, checkInvariants } from './invariants.ts';
import { checkKinds } from './kinds.ts';
import { checkMembership } from './membership.ts';
import { checkNodeSteps, checkReady, checkStatus, preparedNames } from './probes.ts';
import { checkAws, checkPattern } from './steps.ts';
import { ownProperty, inBackticks, type Diagnostic, type Path } from '../fields/diagnostic.ts';
import { checkPlaceholders, mappingEntries } from '../placeholders.ts';

/** The program fields that a named system defines itself. */
const SYSTEM_DEFINED_FIELDS = ['names', 'leader', 'version'];

export function checkProgram(data: unknown, systemEntry: SystemEntry | undefined): Diagnostic[] {
  const system = ownProperty(data, 'system');
  // Maelstrom nodes use built-in clients, and their fields are validated separately.
  if (ownProperty(system, 'protocol') !== undefined || systemEntry === undefined) return [];
  if (systemEntry.isProgram !== true) {
    // Report `folder` only if it is the only program field. Otherwise it may have been filled in as a default.
    const givenFields = Object.keys(programFields).filter(
      (field) => ownProperty(system, field) !== undefined,
    );
    const fields = [
      ...givenFields.filter(
        (field) => field !== 'invariants' && (field !== 'folder' || givenFields.length === 1),
      ),
      'args',
      'program',
      'bin',
    ];
    return [
      ...checkInvariantChoices(system, systemEntry),
      ...misplacedFields(
        system,
        fields,
        'applies only to systems that run an external program',
        'remove this field, or add `command`',
      ),
    ];
  }
  const isDescribed = describesProgram(system);
  const client = ownProperty(system, 'client');
  const lists = mappingEntries(ownProperty(system, 'lists'));
  const words = [...NODE_PLACEHOLDERS, ...lists.map(([name]) => name)];
  const hasSql =
    ownProperty(client, 'sql') !== undefined || (systemEntry.dialect !== undefined && !definesClient(client));
  return [
    ...(isDescribed
      ? []
      : misplacedFields(
          system,
          SYSTEM_DEFINED_FIELDS,
          'is defined by the named system',
          'remove this field',
        )),
    ...checkNode(['system'], system, words, system),
    ...mappingEntries(ownProperty(system, 'kinds')).flatMap(([name, kind]) => [
      ...checkNode(['system', 'kinds', name], kind, words, system),
      ...checkPlaceholders(['system', 'kinds', name, 'args'], ownProperty(kind, 'args'), words),
    ]),
    ...checkKinds(system, systemEntry),
    ...checkInvariants(system, systemEntry),
    ...checkEndpoints(system, systemEntry),
    ...lists.flatMap(([name, list]) =>
      checkPlaceholders(['system', 'lists', name, 'each'], ownProperty(list, 'each'), NODE_PLACEHOLDERS),
    ),
    ...mappingEntries(ownProperty(system, 'marks')).flatMap(([mark, pattern]) =>
      checkPattern(['system', 'marks', mark], pattern),
    ),
    ...checkMembership(system, words),
    ...checkNodeSteps(system, words, hasSql, (action) => !mayRunAction(data, action)),
    ...checkAws([['system', 'client'], client], system),
    ...(isDescribed || definesClient(client) || ownProperty(client, 'sql') !== undefined
      ? checkClient(client, preparedNames(system))
      : checkClientOverrides(client, systemEntry)),
  ];
}

/** Returns whether an entry or a search may run an action. A search of a plan that lists no faults runs all. */
function mayRunAction(data: unknown, action: string): boolean {
  const explore = ownProperty(data, 'explore');
  const lists = [
    ownProperty(data, 'nemesis'),
    ownProperty(data, 'schedule'),
    ownProperty(explore, 'nemesis'),
  ];
  return (
    lists.every((list) => list === undefined) ||
    lists.flat().some((entry) => ownProperty(entry, 'run') === action) ||
    [ownProperty(explore, 'actions')].flat().includes(action)
  );
}

function checkNode(path: Path, node: unknown, words: readonly string[], system: unknown): Diagnostic[] {
  return [
    ...['command', 'processes', 'env', 'files', 'setup'].flatMap((field) =>
      checkPlaceholders([...path, field], ownProperty(node, field), words),
    ),
    ...checkReady([...path, 'ready'], ownProperty(node, 'ready')),
    ...checkStatus([...path, 'status'], ownProperty(node, 'status')),
    ...['ready', 'status'].flatMap((field) => checkAws([[...path, field], ownProperty(node, field)], system)),
  ];
}

/** Validates fields that adjust the client of a named system. */
function checkClientOverrides(client: unknown, { dialect }: SystemEntry): Diagnostic[] {
  if (typeof client !== 'object' || client === null) return [];
  if (dialect !== undefined) return checkClient({ ...client, sql: dialect });
  return Object.keys(client)
    .filter((field) => !['to', 'port', 'sentinels', ...routedOperationsOf(client)].includes(field))
    .map((field) => ({
      path: ['system', 'client', field],
      at: 'name',
      message: `${inBackticks(field)} does not apply to the system's own client`,
      hint: ['user', 'password'].includes(field)
        ? 'use `system.login`'
        : 'replace the client with `http`, `module` or `program`, or use `system.options`',
    }));
}

function misplacedFields(
  system: unknown,
  fields: readonly string[],
  problem: string,
  hint: string,
): Diagnostic[] {
  return fields
    .filter((field) => ownProperty(system, field) !== undefined)
    .map((field) => ({
      path: ['system', field],
      at: 'name',
      message: `${inBackticks(field)} ${problem}`,
      hint,
    }));
}
