/** Validates `schedule` against the duration of the run, the nodes and the host. */
import { faultDefinitions } from '../faults/index.ts';
import { CLIENTS } from '../../../nemesis/host.ts';
import { parseLinkEnds } from '../fields/links.ts';
import type { Topology } from '../../hosts/topology.ts';
import { checkMembers, type TargetContext } from './targets.ts';
import { checkMoment } from './moments.ts';
import {
  validationContextOf,
  checkHostSupport,
  checkProcedureFile,
  nemesisContextOf,
  type NemesisContext,
} from './nemesis.ts';
import { nodeRange } from '../node-names.ts';
import { lookup, ownProperty, inBackticks, type Diagnostic, type Path } from '../fields/diagnostic.ts';
import { correctedFaultName } from '../shape.ts';
import { checkFitsInRun } from './timing.ts';
import type { Catalogue, SystemEntry } from '../fields/catalogue.ts';
import { NODE_ID, ROLE_PATTERN } from '../fields/fields.ts';
import { NAMED_TARGETS } from '../../../nemesis/entry.ts';

export function checkSchedule(
  data: unknown,
  system: SystemEntry | undefined,
  catalogue: Catalogue,
): Diagnostic[] {
  const schedule = ownProperty(data, 'schedule');
  if (schedule === undefined) return [];
  const mistakes: Diagnostic[] = [];
  if (ownProperty(data, 'nemesis') !== undefined) {
    mistakes.push({
      path: ['schedule'],
      at: 'name',
      message: '`nemesis` and `schedule` are mutually exclusive: one generates faults, the other lists them',
      hint: 'keep one of them',
    });
  }
  if (!Array.isArray(schedule)) return mistakes;
  const setting = nemesisContextOf(data, system, catalogue);
  for (const [index, entry] of schedule.entries()) {
    const path = ['schedule', index];
    if (typeof entry !== 'object' || entry === null) continue;
    mistakes.push(...checkScheduledFields(path, entry, setting));
    mistakes.push(...checkMoment(path, entry, setting));
    mistakes.push(...checkFitsInRun(path, entry, ownProperty(data, 'time')));
  }
  return mistakes;
}

/** Validates the fields of a raw entry other than its timing. */
export function checkScheduledFields(path: Path, entry: object, setting: NemesisContext): Diagnostic[] {
  const { catalogue } = setting;
  const fault = correctedFaultName(entry);
  const mistakes: Diagnostic[] = [];
  if (fault !== undefined) mistakes.push(...checkHostSupport(path, fault, entry, setting));
  // Skip the check for faults without effect in a recorded run, which must still open and replay.
  const definition =
    catalogue.isForReading || catalogue.isReplay ? undefined : lookup(faultDefinitions, fault);
  mistakes.push(...(definition?.validateScheduled?.(entry, validationContextOf(path, entry, setting)) ?? []));
  mistakes.push(...checkProcedureFile(path, entry, setting));
  if (setting.topology) mistakes.push(...checkNodes(path, fault ?? '', entry, setting.topology, setting));
  return mistakes;
}

/** Reports unknown nodes and roles in `nodes`, `links` and `skews`. */
function checkNodes(
  path: Path,
  fault: string,
  entry: object,
  { nodes, groups, standIns }: Topology,
  { roles, isSilent }: TargetContext,
): Diagnostic[] {
  const knownRoles = isSilent ? [] : [...new Set(['leader', 'followers', ...(roles ?? [])])];
  const isRole = (name: string): boolean =>
    knownRoles.includes(name) ||
    (!isSilent &&
      roles === undefined &&
      ROLE_PATTERN.test(name) &&
      !NODE_ID.test(name) &&
      !NAMED_TARGETS.some((target) => target === name));
  const skews = ownProperty(entry, 'skews');
  const skewed = typeof skews === 'object' && skews !== null ? Object.keys(skews) : [];
  const inSkews = skewed.map((node) => ['skews', node, node] as const);
  const inLists = ['nodes', 'links'].flatMap((field) => {
    const fieldValue = ownProperty(entry, field);
    return Array.isArray(fieldValue)
      ? fieldValue.map((text: unknown, index) => [field, index, text] as const)
      : [];
  });
  return [...inLists, ...inSkews].flatMap(([field, index, text]) => {
    const ends = typeof text !== 'string' ? [] : field === 'links' ? (parseLinkEnds(text) ?? []) : [text];
    const isNode = (end: string): boolean =>
      groups.get(end)?.[0] === end || (field === 'links' && end === CLIENTS);
    const missing = ends.find((end) => !isNode(end) && !isRole(end));
    if (missing === undefined)
      return checkMembers([...path, field, index], fault, String(text), ends, { standIns });
    const expected = `${nodeRange(nodes)}${knownRoles.length === 0 ? '' : `, or a role: ${knownRoles.join(', ')}`}`;
    return [
      {
        path: [...path, field, index],
        at: 'value' as const,
        message: `no node ${inBackticks(missing)}`,
        expected,
      },
    ];
  });
}
