/** Validates faults against the host and the system. Timing is validated separately. */
import { MODES, NAMED_TARGETS, NODES_FOR_TARGET, type NamedTarget } from '../../nemesis/entry.ts';
import type { Around } from '../faults/face.ts';
import { faces } from '../faults/index.ts';
import type { Catalogue, HostEntry, SystemEntry } from '../fields/catalogue.ts';
import { runsPrograms } from '../hosts/registry.ts';
import { checkMoment } from './meaning-moments.ts';
import { checkTiming } from './meaning-timing.ts';
import { lookup, oneOf, own, quoted, unknownWord, type Mistake, type Path } from '../fields/mistake.ts';
import { NODE_ID, ROLE } from '../fields/fields.ts';
import { hostOf } from './host-of.ts';
import { firstNode, isNode, nodeRange } from './node-names.ts';
import { meantFault } from './shape.ts';

export interface Setting {
  readonly catalogue: Catalogue;
  /** The number of nodes; undefined if the system is unknown. */
  readonly nodes: number | undefined;
  /** The number in the first node's ID: 0 or 1. */
  readonly first: number;
  readonly host: string;
  /** The system's roles; undefined if unknown. */
  readonly roles: readonly string[] | undefined;
  /** The actions available to the `do` fault; undefined if unknown. */
  readonly actions: readonly string[] | undefined;
  /** True if nodes do not report their roles, so that no fault can target the leader. */
  readonly isSilent: boolean;
}

export function checkNemesis(
  data: unknown,
  system: SystemEntry | undefined,
  catalogue: Catalogue,
): Mistake[] {
  const entries = own(data, 'nemesis');
  if (!Array.isArray(entries)) return [];
  const setting = settingOf(data, system, catalogue);
  return entries.flatMap((entry: unknown, index) => {
    const fault = meantFault(entry);
    const path = ['nemesis', index];
    if (typeof entry !== 'object' || entry === null || fault === undefined) return [];
    return [
      ...checkHostCan(path, fault, entry, setting),
      ...(lookup(faces, fault)?.mistakes(entry, aroundOf(path, setting)) ?? []),
      // The target of a stall names clients, not nodes.
      ...(fault === 'stall' ? [] : checkTarget(path, entry, setting)),
      ...checkMoment(path, entry, setting),
      ...checkTiming(path, fault, entry, own(data, 'time')),
    ];
  });
}

export function settingOf(data: unknown, system: SystemEntry | undefined, catalogue: Catalogue): Setting {
  const nodes = own(own(data, 'system'), 'nodes') ?? system?.nodes.default;
  return {
    catalogue,
    nodes: typeof nodes === 'number' && nodes >= 1 ? nodes : undefined,
    first: firstNode(own(data, 'system')),
    host: String(hostOf(data, system, catalogue.hosts)),
    roles: system?.roles,
    actions: system?.actions,
    isSilent: system?.isProgram === true && system.roles?.length === 0,
  };
}

type Able = Extract<HostEntry, { available: true }>;

export function checkHostCan(
  path: Path,
  fault: string,
  entry: object,
  { host, catalogue }: Setting,
): Mistake[] {
  const mode = own(entry, 'mode');
  return [
    ...checkWith('fault', fault, ({ faults }) => faults),
    ...(MODES.some((known) => known === mode) ? checkWith('mode', String(mode), ({ modes }) => modes) : []),
  ];

  function checkWith(field: string, word: string, offered: (host: Able) => readonly string[]): Mistake[] {
    const here = lookup(catalogue.hosts, host);
    // An unavailable host is reported separately.
    if (!here?.available || offered(here).includes(word)) return [];
    const isForProgram = runsPrograms(host);
    const others = Object.entries(catalogue.hosts).filter(([name]) => !isForProgram || runsPrograms(name));
    const able = others.flatMap(([name, other]) =>
      other.available && offered(other).includes(word) ? [name] : [],
    );
    const missing = others.flatMap(([name, { why }]) =>
      isForProgram && why !== undefined ? [`host ${name} is not available: ${why}`] : [],
    );
    return [
      {
        path: [...path, field],
        at: 'value',
        message: `host ${quoted(host)} does not support ${field} ${quoted(word)}`,
        expected: oneOf(offered(here)),
        hint:
          able.length > 0
            ? `supported by: ${able.join(', ')}`
            : ['no host on this machine supports it', ...missing].join('; '),
      },
    ];
  }
}

export function aroundOf(path: Path, { nodes, actions = [], catalogue: { shapes } }: Setting): Around {
  return { path, nodes, shapes, actions };
}

/** Targets that can be resolved only if the program reports its role. */
const LEADING = ['leader', 'followers'];

function checkTarget(path: Path, entry: object, { nodes, first, roles, isSilent }: Setting): Mistake[] {
  const target = own(entry, 'shape') === 'isolate-leader' ? 'leader' : own(entry, 'target');
  if (typeof target !== 'string') return [];
  const isByRole = ROLE.test(target) && !NODE_ID.test(target);
  if (isSilent && isByRole && (LEADING.includes(target) || !NAMED_TARGETS.some((name) => name === target))) {
    const field = own(entry, 'target') === undefined ? 'shape' : 'target';
    const message = `cannot find the ${quoted(target)} target: the plan does not define how to query a node's role`;
    return [{ path: [...path, field], at: 'value', message, hint: 'add `status` to the system' }];
  }
  const wrong = (message: string, rest: { expected?: string; hint?: string }): Mistake[] => [
    { path: [...path, 'target'], at: 'value', message, ...rest },
  ];
  if (target === 'trigger' && own(entry, 'on') === undefined) {
    return wrong('target `trigger` is the node that reached a mark, but this fault has no `on` mark', {
      hint: 'name the mark with `on`, or choose another target',
    });
  }
  const isNamed = NAMED_TARGETS.includes(target as NamedTarget) || NODE_ID.test(target);
  if (!isNamed && ROLE.test(target)) {
    // `leader` is both a role and a named target, hence the Set.
    const known = [...new Set([...NAMED_TARGETS, ...(roles ?? []), 'n1'])];
    if (roles === undefined || roles.includes(target)) return [];
    return [unknownWord([...path, 'target'], 'target', target, known)];
  }
  if (nodes === undefined) return [];
  const needs = lookup(NODES_FOR_TARGET, target) ?? 1;
  if (nodes < needs)
    return wrong(`target ${quoted(target)} needs at least ${needs} nodes; this system has ${nodes}`, {});
  if (NODE_ID.test(target) && !isNode(target, first, nodes)) {
    const expected = nodeRange(first, nodes);
    return wrong(`no node ${quoted(target)}`, {
      expected: `${expected}, or one of ${NAMED_TARGETS.join(', ')}`,
    });
  }
  return [];
}
