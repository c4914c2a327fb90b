/** Builds the catalogue entry and program definition for a `system` section that has a `command`. */
import { operationsOf } from '../programs/clients/index.ts';
import { describedSystem, type Described } from '../programs/described.ts';
import { portsOf } from '../programs/ports.ts';
import { programFields, type ClientFields } from '../programs/fields.ts';
import { maelstromSystem } from '../programs/maelstrom/system.ts';
import type { SystemEntry } from '../fields/catalogue.ts';
import { own } from '../fields/mistake.ts';
import type { WellFormed } from './schema.ts';
import { sqlActionsOf } from '../programs/sql-client.ts';

/** Builds a catalogue entry from the raw, possibly invalid section. Returns undefined if there is no `command`. */
export function entryOfProgram(system: unknown): SystemEntry | undefined {
  if (own(system, 'command') === undefined) return undefined;
  if (own(system, 'protocol') !== undefined) return entryOfMaelstrom(system);
  const client = own(system, 'client');
  const listed = own(client, 'operations');
  const marks = own(system, 'marks');
  const { nodes } = describedSystem({ name: '', folder: '/', command: [''] });
  return {
    nodes,
    bugs: {},
    options: {},
    hasInvariants: false,
    isProgram: true,
    hasPorts: portsOf(system).length > 0,
    actions: [
      ...Object.keys((own(system, 'actions') as object | null | undefined) ?? {}),
      ...sqlActionsOf(client),
    ],
    // Roles are known only at run time, and only if the plan defines a `status` probe.
    roles: own(system, 'status') === undefined ? [] : undefined,
    operations: Array.isArray(listed)
      ? listed.map(String)
      : operationsOf({ ...(client as ClientFields), operations: undefined }),
    ...(typeof marks === 'object' && marks !== null && { marks: marks as SystemEntry['marks'] }),
  };
}

function entryOfMaelstrom(system: unknown): SystemEntry {
  const { nodes, operations } = maelstromSystem({ name: '', folder: '/', command: [''] });
  const names = own(system, 'names');
  const count = Array.isArray(names) ? names.length : nodes.default;
  return {
    nodes: { ...nodes, default: count },
    bugs: {},
    options: {},
    hasInvariants: false,
    isProgram: true,
    protocol: 'maelstrom',
    roles: [],
    operations,
  };
}

/** Returns the program definition under the given name, or undefined if there is no `command`. */
export function describedBy(system: WellFormed['system'], name: string): Described | undefined {
  const { command, folder = '' } = system;
  if (command === undefined) return undefined;
  const fields = Object.keys(programFields).filter((field) => Object.hasOwn(system, field));
  const given = Object.fromEntries(fields.map((field) => [field, own(system, field)]));
  return { ...given, name, folder, command };
}
