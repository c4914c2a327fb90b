/** Decides which consensus invariants apply to a program. `system` is the plan's section, parsed or raw. */
import { CONSENSUS_RULES } from '../../../checkers/invariants/consensus/rules.ts';
import { ownProperty } from '../fields/diagnostic.ts';
import { isStateRule } from './fields/invariant-fields.ts';

export type ConsensusName = keyof typeof CONSENSUS_RULES;
export const CONSENSUS_NAMES = Object.keys(CONSENSUS_RULES) as readonly ConsensusName[];

/** Returns the `status` of the system and of each kind. */
export function statusSettingsOf(system: unknown): readonly unknown[] {
  const parts = [system, ...Object.values(ownProperty(system, 'kinds') ?? {})];
  return parts.flatMap((part) => ownProperty(part, 'status') ?? []);
}

/** Returns whether a status has a field, as a path or as a named group of a pattern. */
export function statusHasField(status: unknown, field: string): boolean {
  const patterns = [ownProperty(status, 'match'), ownProperty(status, 'log')].flat();
  return (
    ownProperty(status, field) !== undefined || patterns.some((one) => String(one).includes(`(?<${field}>`))
  );
}

/**
 * Returns whether the status is that of a consensus protocol. A probe that has only a role and a term may read an epoch
 * that several primaries share.
 */
function isConsensusStatus(status: unknown): boolean {
  const hasRole =
    statusHasField(status, 'role') ||
    statusHasField(status, 'leads') ||
    ownProperty(status, 'match') !== undefined;
  return (
    hasRole &&
    statusHasField(status, 'term') &&
    (statusHasField(status, 'commit') || ownProperty(status, 'log') !== undefined)
  );
}

/** Returns whether the invariant applies to the nodes that have this `status`. */
export function invariantApplies(name: ConsensusName, status: unknown, system: unknown): boolean {
  const choice = ownProperty(ownProperty(system, 'invariants'), name);
  if (choice !== undefined) return choice === true;
  return isConsensusStatus(status) && lackedFields(name, status).length === 0;
}

/** Returns the fields that `status` must add to turn the invariant on. */
function lackedFields(name: ConsensusName, status: unknown): readonly string[] {
  const needs = CONSENSUS_RULES[name].needs.map((fields) => [fields].flat());
  return needs
    .filter((fields) => !fields.some((one) => statusHasField(status, one)))
    .map(([first]) => first!);
}

/** Returns the consensus invariants that are off only because no status has their fields, with those fields. */
function invariantsLackingFields(
  system: unknown,
): readonly { readonly name: string; readonly fields: readonly string[] }[] {
  const [status] = statusSettingsOf(system).filter(isConsensusStatus);
  if (status === undefined) return [];
  const chosen = consensusInvariantsOf(system);
  return CONSENSUS_NAMES.filter(
    (name) => !chosen.includes(name) && ownProperty(ownProperty(system, 'invariants'), name) === undefined,
  ).map((name) => ({ name, fields: lackedFields(name, status) }));
}

/** Returns undefined if the plan does not check invariants, or if none lacks a field. */
export function uncheckedInvariantsOf({
  checks,
  system,
}: {
  readonly checks: readonly string[];
  readonly system: { readonly described?: unknown; readonly extension?: unknown };
}): ReturnType<typeof invariantsLackingFields> | undefined {
  const lacking = invariantsLackingFields(system.described ?? system.extension);
  return checks.includes('invariants') && lacking.length > 0 ? lacking : undefined;
}

export function consensusInvariantsOf(system: unknown): readonly ConsensusName[] {
  const statuses = [undefined, ...statusSettingsOf(system)];
  return CONSENSUS_NAMES.filter((name) => statuses.some((status) => invariantApplies(name, status, system)));
}

/** Returns whether the plan declares a rule over statuses or turns one on. */
export function asksForInvariants(system: unknown): boolean {
  return Object.values(ownProperty(system, 'invariants') ?? {}).some(
    (rule) => rule !== false && !isStateRule(rule),
  );
}

export function hasInvariants(system: unknown): boolean {
  return asksForInvariants(system) || consensusInvariantsOf(system).length > 0;
}
