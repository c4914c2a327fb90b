/** The rules that the leases of one lock must satisfy. `docs/reference/checks.md` lists them. */
import type { RuleViolation } from '../breaches.ts';
import { formatNsAsSeconds } from '../wording.ts';
import { guaranteedUntil, type Lease } from './leases.ts';

export const hasToken = ({ token }: Lease): boolean => token !== undefined;

/**
 * Tokens must be distinct. Once a token has been returned, no `acquire` or `renew` that is invoked later may succeed with
 * a lower one. These rules do not depend on clocks.
 */
export function findTokenViolations(leases: readonly Lease[]): readonly RuleViolation[] {
  const breaches: RuleViolation[] = [];
  /** Among the leases with the same or a higher token, the lease that was acknowledged first. */
  let first: Lease | undefined;
  let previous: Lease | undefined;
  for (const lease of leases.filter(hasToken).sort((a, b) => b.token! - a.token!)) {
    const { acquire, token, lastRenewal } = lease;
    if (previous !== undefined && previous.token === token) {
      const description = `op ${previous.acquire.index} and op ${acquire.index} both got token ${token}`;
      breaches.push({
        kind: 'duplicate token',
        what: description,
        ops: [previous.acquire.index, acquire.index],
      });
    } else if (first !== undefined && first.granted.index < acquire.index) {
      const description = `op ${acquire.index} got token ${token}, although op ${first.acquire.index} had already got ${first.token}`;
      breaches.push({
        kind: 'token went back',
        what: description,
        ops: [first.acquire.index, acquire.index],
      });
    } else if (first !== undefined && first.granted.index < lastRenewal.index)
      breaches.push(createStaleRenewalViolation(lease, first));
    if (first === undefined || lease.granted.index < first.granted.index) first = lease;
    previous = lease;
  }
  return breaches;
}

/**
 * No lease may hold the lock while an earlier one is certain to last. Tokens give the order. Without tokens, only holders
 * that were sure of their lock for some time have a known order, which is that of their acknowledgements.
 */
export function findPrematureGrants(leases: readonly Lease[]): readonly RuleViolation[] {
  const hasTokens = leases.every(hasToken);
  const breaches: RuleViolation[] = [];
  /** Among the earlier leases, the one that is certain to last longest. */
  let longestLease: Lease | undefined;
  for (const lease of hasTokens ? leases.toSorted((a, b) => a.token! - b.token!) : leases) {
    const isOrdered = hasTokens || lease.granted.time < guaranteedUntil(lease);
    if (longestLease !== undefined && (isOrdered || longestLease.granted.index < lease.acquire.index)) {
      const breach = detectPrematureGrant(longestLease, lease, hasTokens);
      if (breach !== undefined) breaches.push(breach);
    }
    if (isOrdered && (longestLease === undefined || guaranteedUntil(lease) > guaranteedUntil(longestLease)))
      longestLease = lease;
  }
  return breaches;
}

function detectPrematureGrant(oldLease: Lease, lease: Lease, hasTokens: boolean): RuleViolation | undefined {
  const { holder, acquire, granted, revocation } = lease;
  if (hasTokens && oldLease.token === lease.token) return undefined;
  // With tokens, `findTokenViolations` reports a lease that was acquired or renewed after its successor.
  if (oldLease.lastRenewal.index > granted.index)
    return hasTokens ? undefined : createStaleRenewalViolation(oldLease, lease);
  // If only the tokens order the leases, the tokens may be what is wrong.
  const other =
    oldLease.granted.index < granted.index
      ? `the earlier lease of ${oldLease.holder}`
      : `the lease of ${oldLease.holder}, which has a lower token,`;
  const lasted = `${other} lasted at least until ${formatNsAsSeconds(guaranteedUntil(oldLease))} (op ${oldLease.lastRenewal.index})`;
  const ops = [...new Set([oldLease.acquire.index, oldLease.lastRenewal.index, acquire.index])];
  if (granted.time < guaranteedUntil(oldLease))
    return { kind: 'two holders', what: `${describeGrant(lease)}, but ${lasted}`, ops };
  if (revocation === undefined || revocation.completion.time >= guaranteedUntil(oldLease)) return undefined;
  const revocationText = `the lease of ${holder} had been revoked by ${formatNsAsSeconds(revocation.completion.time)} (op ${revocation.invocation.index})`;
  return {
    kind: 'lock without a lease',
    what: `${describeGrant(lease)}, but ${revocationText}, and ${lasted}`,
    ops: [revocation.invocation.index, ...ops],
  };
}

function createStaleRenewalViolation(oldLease: Lease, lease: Lease): RuleViolation {
  return {
    kind: 'stale renewal',
    what: `${describeGrant(lease)}, but ${oldLease.holder} then renewed its earlier lease (op ${oldLease.lastRenewal.index})`,
    ops: [oldLease.acquire.index, lease.acquire.index, oldLease.lastRenewal.index],
  };
}

function describeGrant({ holder, acquire, granted }: Lease): string {
  return `${holder} got ${acquire.key ?? 'the lock'} by ${formatNsAsSeconds(granted.time)} (op ${acquire.index})`;
}
