/** Decides which consensus invariants apply to a program. `system` is the plan's section, parsed or raw. */
import { CONSENSUS_RULES } from '../../checkers/invariants/status/consensus.ts';
import { own } from '../fields/diagnostic.ts';

export type ConsensusName = keyof typeof CONSENSUS_RULES;
export const CONSENSUS_NAMES = Object.keys(CONSENSUS_RULES) as readonly ConsensusName[];

/** Returns the `status` of the system and of each kind. */
export function statusesOf(system: unknown): readonly unknown[] {
  const parts = [system, ...Object.values(own(system, 'kinds') ?? {})];
  return parts.flatMap((part) => own(part, 'status') ?? []);
}

/** Returns whether a status has a field, as a path or as a named group of a pattern. */
export function reports(status: unknown, field: string): boolean {
  const patterns = [own(status, 'match'), own(status, 'log')].flat();
  return own(status, field) !== undefined || patterns.some((one) => String(one).includes(`(?<${field}>`));
}

/**
 * Returns whether the status is that of a consensus protocol. A probe that has only a role and a term may read an epoch
 * that several primaries share.
 */
function isOfConsensus(status: unknown): boolean {
  const hasRole = reports(status, 'role') || reports(status, 'leads') || own(status, 'match') !== undefined;
  return (
    hasRole && reports(status, 'term') && (reports(status, 'commit') || own(status, 'log') !== undefined)
  );
}

/** Returns whether the invariant applies to the nodes that have this `status`. */
export function applies(name: ConsensusName, status: unknown, system: unknown): boolean {
  const choice = own(own(system, 'invariants'), name);
  if (choice !== undefined) return choice === true;
  if (!isOfConsensus(status)) return false;
  if (name === 'commit-never-decreases') return reports(status, 'commit');
  return (
    name !== 'committed-entries-survive' || reports(status, 'commitTerm') || reports(status, 'commitHash')
  );
}

export function consensusInvariantsOf(system: unknown): readonly ConsensusName[] {
  const statuses = [undefined, ...statusesOf(system)];
  return CONSENSUS_NAMES.filter((name) => statuses.some((status) => applies(name, status, system)));
}

/** Returns whether the plan declares a rule or turns one on. */
export function asksForInvariants(system: unknown): boolean {
  return Object.values(own(system, 'invariants') ?? {}).some((rule) => rule !== false);
}

export function hasInvariants(system: unknown): boolean {
  return asksForInvariants(system) || consensusInvariantsOf(system).length > 0;
}
