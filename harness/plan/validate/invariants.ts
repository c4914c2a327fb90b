/** Validates `system.invariants` and `system.replicaGroups`. */
import type { SystemEntry } from '../fields/catalogue.ts';
import {
  ownProperty,
  inBackticks,
  unknownNameDiagnostic,
  type Diagnostic,
  type Path,
} from '../fields/diagnostic.ts';
import { asksForInvariants, CONSENSUS_NAMES, statusSettingsOf } from '../system/chosen-invariants.ts';
import { rawTopology } from '../node-names.ts';
import { isMapping } from '../paths.ts';
import { mappingEntries } from '../placeholders.ts';

const RULE_FORMS = ['neverDecreases', 'unique', 'equal', 'module'];

export function checkInvariants(system: unknown, systemEntry: SystemEntry): Diagnostic[] {
  const path = ['system', 'invariants'];
  const lacksStatus = statusSettingsOf(system).length === 0 && systemEntry.roles?.length === 0;
  if (lacksStatus && asksForInvariants(system))
    return [{ path, at: 'name', message: 'invariants need the statuses of the nodes', hint: 'add `status`' }];
  return [
    ...mappingEntries(ownProperty(system, 'invariants')).flatMap(([name, rule]) =>
      checkRule([...path, name], name, rule),
    ),
    ...checkGroups(system, systemEntry),
  ];
}

function checkRule(path: Path, name: string, rule: unknown): Diagnostic[] {
  if (typeof rule === 'boolean')
    return CONSENSUS_NAMES.some((knownName) => knownName === name)
      ? []
      : [{ ...unknownNameDiagnostic(path, 'consensus invariant', name, CONSENSUS_NAMES), at: 'name' }];
  if (!isMapping(rule)) return [];
  const forms = RULE_FORMS.filter((form) => rule[form] !== undefined);
  if (forms.length !== 1) {
    const message =
      forms.length === 0
        ? 'the rule is missing'
        : `${forms.map(inBackticks).join(' and ')} are mutually exclusive`;
    return [{ path, at: 'value', message, expected: 'neverDecreases, unique, equal or module' }];
  }
  const rounded = mappingEntries(rule['when']).find(
    ([, value]) => typeof value === 'number' && Math.abs(value) > Number.MAX_SAFE_INTEGER,
  );
  if (rounded !== undefined)
    return [
      {
        path: [...path, 'when', rounded[0]],
        at: 'value',
        message: 'this number is too large to stay exact',
        hint: 'put it in quotes',
      },
    ];
  const unused = [
    ...(forms[0] === 'module' ? ['per', 'when'] : []),
    ...(forms[0] === 'neverDecreases' ? [] : ['durable']),
  ];
  return unused
    .filter((field) => rule[field] !== undefined)
    .map((field) => ({
      path: [...path, field],
      at: 'name',
      message: `${inBackticks(field)} has no effect with ${inBackticks(forms[0]!)}`,
    }));
}

function checkGroups(system: unknown, systemEntry: SystemEntry): Diagnostic[] {
  const groups = ownProperty(system, 'replicaGroups');
  const topology = rawTopology(system, systemEntry);
  if (!Array.isArray(groups) || topology === undefined) return [];
  const names = [...new Set([...Object.keys(topology.kinds), ...topology.nodes])];
  const listed = new Set<string>();
  return groups.flatMap((group: unknown, index) =>
    (Array.isArray(group) ? group : []).flatMap((name: unknown, place): Diagnostic[] => {
      const path = ['system', 'replicaGroups', index, place];
      if (typeof name !== 'string') return [];
      if (!names.includes(name)) return [unknownNameDiagnostic(path, 'node or kind', name, names)];
      const nodes = topology.groups.get(name) ?? [];
      const duplicate = nodes.find((node) => listed.has(node));
      for (const node of nodes) listed.add(node);
      return duplicate === undefined
        ? []
        : [{ path, at: 'value', message: `${inBackticks(duplicate)} is listed twice` }];
    }),
  );
}
