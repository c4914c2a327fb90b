/** The rules that the leases of one lock must satisfy. `docs/reference/checks.md` lists them. */
import type { RuleViolation } from '../breaches.ts';
import { seconds } from '../wording.ts';
import { guaranteedUntil, type Lease } from './leases.ts';

export const hasToken = ({ token }: Lease): boolean => token !== undefined;

/**
 * Tokens must be distinct. Once a token has been returned, no `acquire` or `renew` that is invoked later may succeed with
 * a lower one. These rules do not depend on clocks.
 */
export function tokenBreaches(all: readonly Lease[]): readonly RuleViolation[] {
  const breaches: RuleViolation[] = [];
  /** Among the leases with the same or a higher token, the lease that was acknowledged first. */
  let first: Lease | undefined;
  let previous: Lease | undefined;
  for (const lease of all.filter(hasToken).sort((a, b) => b.token! - a.token!)) {
    const { acquire, token, renewed } = lease;
    if (previous !== undefined && previous.token === token) {
      const what = `op ${previous.acquire.index} and op ${acquire.index} both got token ${token}`;
      breaches.push({ kind: 'duplicate token', what, ops: [previous.acquire.index, acquire.index] });
    } else if (first !== undefined && first.granted.index < acquire.index) {
      const what = `op ${acquire.index} got token ${token}, although op ${first.acquire.index} had already got ${first.token}`;
      breaches.push({ kind: 'token went back', what, ops: [first.acquire.index, acquire.index] });
    } else if (first !== undefined && first.granted.index < renewed.index)
      breaches.push(staleRenewal(lease, first));
    if (first === undefined || lease.granted.index < first.granted.index) first = lease;
    previous = lease;
  }
  return breaches;
}

/**
 * No lease may hold the lock while an earlier one is certain to last. Tokens give the order. Without tokens, only holders
 * that were sure of their lock for some time have a known order, which is that of their acknowledgements.
 */
export function earlyGrants(all: readonly Lease[]): readonly RuleViolation[] {
  const hasTokens = all.every(hasToken);
  const breaches: RuleViolation[] = [];
  /** Among the earlier leases, the one that is certain to last longest. */
  let longest: Lease | undefined;
  for (const lease of hasTokens ? all.toSorted((a, b) => a.token! - b.token!) : all) {
    const isOrdered = hasTokens || lease.granted.time < guaranteedUntil(lease);
    if (longest !== undefined && (isOrdered || longest.granted.index < lease.acquire.index)) {
      const breach = earlyGrant(longest, lease, hasTokens);
      if (breach !== undefined) breaches.push(breach);
    }
    if (isOrdered && (longest === undefined || guaranteedUntil(lease) > guaranteedUntil(longest)))
      longest = lease;
  }
  return breaches;
}

function earlyGrant(old: Lease, lease: Lease, hasTokens: boolean): RuleViolation | undefined {
  const { holder, acquire, granted, revoked } = lease;
  if (hasTokens && old.token === lease.token) return undefined;
  // With tokens, `tokenBreaches` reports a lease that was acquired or renewed after its successor.
  if (old.renewed.index > granted.index) return hasTokens ? undefined : staleRenewal(old, lease);
  // If only the tokens order the leases, the tokens may be what is wrong.
  const other =
    old.granted.index < granted.index
      ? `the earlier lease of ${old.holder}`
      : `the lease of ${old.holder}, which has a lower token,`;
  const lasted = `${other} lasted at least until ${seconds(guaranteedUntil(old))} (op ${old.renewed.index})`;
  const ops = [...new Set([old.acquire.index, old.renewed.index, acquire.index])];
  if (granted.time < guaranteedUntil(old))
    return { kind: 'two holders', what: `${describeGrant(lease)}, but ${lasted}`, ops };
  if (revoked === undefined || revoked.completion.time >= guaranteedUntil(old)) return undefined;
  const gone = `the lease of ${holder} had been revoked by ${seconds(revoked.completion.time)} (op ${revoked.invocation.index})`;
  return {
    kind: 'lock without a lease',
    what: `${describeGrant(lease)}, but ${gone}, and ${lasted}`,
    ops: [...ops, revoked.invocation.index],
  };
}

function staleRenewal(old: Lease, lease: Lease): RuleViolation {
  return {
    kind: 'stale renewal',
    what: `${describeGrant(lease)}, but ${old.holder} then renewed its earlier lease (op ${old.renewed.index})`,
    ops: [old.acquire.index, old.renewed.index, lease.acquire.index],
  };
}

function describeGrant({ holder, acquire, granted }: Lease): string {
  return `${holder} got ${acquire.key ?? 'the lock'} by ${seconds(granted.time)} (op ${acquire.index})`;
}
