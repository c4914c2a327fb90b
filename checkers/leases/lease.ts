/**
 * Checks locks that expire. A holder is *sure* of its lock from the end of its `acquire` until it invokes `release`, or
 * until `ttl` after the invocation of its last acknowledged `acquire` or `renew`. The server starts the lease no earlier
 * than that invocation, so a correct server cannot have expired it sooner. `docs/watch-and-lease.md` has the rules.
 *
 * `details`: `BreachDetails` if the verdict is invalid.
 */
import { memberOf } from '../../history/json.ts';
import type { Op } from '../../history/op.ts';
import { breached, type Breach } from '../breaches.ts';
import { counted } from '../listed.ts';
import { MalformedOpError } from '../objects/objects.ts';
import { Pairing } from '../pairing.ts';
import type { Checker, CheckResult } from '../types.ts';
import { seconds } from '../wording.ts';

export const LEASE_FUNCTIONS = ['acquire', 'renew', 'release'];

/** How much faster than the harness's clock a server's clock may run. */
const DRIFT = 0.01;

interface Lease {
  readonly holder: string;
  readonly token: number | undefined;
  readonly acquire: Op;
  readonly granted: Op;
  /** The part of the lease's time to live, in ns, that is guaranteed despite clock drift. */
  readonly ttl: number;
  /** The invocation of the last acknowledged `acquire` or `renew`. */
  renewed: Op;
  release?: Op;
}

const sureUntil = ({ renewed, ttl, release }: Lease): number =>
  Math.min(renewed.time + ttl, release?.time ?? Infinity);

export class Leases implements Checker {
  readonly #pairing = new Pairing();
  /** Each lock's leases, in the order in which they were acknowledged. */
  readonly #locks = new Map<string, Lease[]>();
  readonly #byHolder = new Map<string, Lease>();
  #hasClockFaults = false;
  #problem: string | undefined;

  push(op: Op): void {
    this.#hasClockFaults ||= op.f === 'clock.start';
    const paired = this.#pairing.push(op);
    if (paired === undefined || this.#problem !== undefined) return;
    try {
      this.#take(paired.invocation, op);
    } catch (error) {
      if (!(error instanceof MalformedOpError)) throw error;
      this.#problem = error.message;
    }
  }

  finish(): CheckResult {
    const result = (verdict: CheckResult['verdict'], summary: string): CheckResult => ({
      checker: 'lease',
      verdict,
      summary,
      details: null,
    });
    if (this.#problem !== undefined) return result('unknown', this.#problem);
    const locks = [...this.#locks.values()];
    const isTimed = !this.#hasClockFaults;
    const breaches = locks.flatMap((leases) => [
      ...tokenBreaches(leases),
      ...(isTimed ? earlyGrants(leases) : []),
    ]);
    if (breaches.length > 0) return breached('lease', breaches);
    const handovers = locks.reduce((sum, leases) => sum + leases.length - 1, 0);
    if (handovers === 0) return result('unknown', 'no lock was acquired twice');
    if (isTimed)
      return result(
        'valid',
        `${counted(handovers, 'handover')}, none before the previous lease could have ended`,
      );
    if (locks.flat().some(({ token }) => token === undefined))
      return result('unknown', 'with clock faults only tokens can be checked, and acquire returned none');
    return {
      ...result('valid', `${counted(handovers, 'handover')} with rising tokens`),
      warnings: ['the duration of leases was not checked, because the run had clock faults'],
    };
  }

  /** Processes one op of a lease operation. `op` is either `invocation` itself or its completion. */
  #take(invocation: Op, op: Op): void {
    const { f, key = '', value } = invocation;
    const [holder, ttl] = [memberOf(value, 'holder'), memberOf(value, 'ttl')];
    if (!LEASE_FUNCTIONS.includes(f))
      throw new MalformedOpError(op, `expected ${LEASE_FUNCTIONS.join(', ')}`);
    if (typeof holder !== 'string' || (f === 'acquire' && typeof ttl !== 'number'))
      throw new MalformedOpError(invocation, 'expected { holder, ttl }, with ttl in ms');
    const id = JSON.stringify([key, holder]);
    const held = this.#byHolder.get(id);
    if (f === 'release' && op === invocation && held !== undefined) held.release ??= op;
    if (op.type !== 'ok') return;
    if (f === 'renew' && held !== undefined && invocation.index > held.renewed.index)
      held.renewed = invocation;
    if (f !== 'acquire') return;
    const token = typeof op.value === 'number' ? op.value : undefined;
    const lease = {
      holder,
      token,
      acquire: invocation,
      granted: op,
      ttl: Number(ttl) * 1e6 * (1 - DRIFT),
      renewed: invocation,
    };
    this.#byHolder.set(id, lease);
    if (!this.#locks.get(key)?.push(lease)) this.#locks.set(key, [lease]);
  }
}

/** Tokens must be distinct, and an `acquire` that was invoked after another had ended must have the higher one. */
function tokenBreaches(all: readonly Lease[]): readonly Breach[] {
  const breaches: Breach[] = [];
  /** Among the leases with the same or a higher token, the lease that was acknowledged first. */
  let first: Lease | undefined;
  let previous: Lease | undefined;
  for (const lease of all.filter(({ token }) => token !== undefined).sort((a, b) => b.token! - a.token!)) {
    const { acquire, token } = lease;
    if (previous !== undefined && previous.token === token) {
      const what = `op ${previous.acquire.index} and op ${acquire.index} both got token ${token}`;
      breaches.push({ kind: 'duplicate token', what, ops: [previous.acquire.index, acquire.index] });
    } else if (first !== undefined && first.granted.index < acquire.index) {
      const what = `op ${acquire.index} got token ${token}, although op ${first.acquire.index} had already got ${first.token}`;
      breaches.push({ kind: 'token went back', what, ops: [first.acquire.index, acquire.index] });
    }
    if (first === undefined || lease.granted.index < first.granted.index) first = lease;
    previous = lease;
  }
  return breaches;
}

/**
 * No lease may be acknowledged while an earlier one is certain to last. Tokens give the order. Without tokens, only
 * holders that were sure of their lock for some time are compared, in the order of their acknowledgements.
 */
function earlyGrants(all: readonly Lease[]): readonly Breach[] {
  const ordered = all.every(({ token }) => token !== undefined)
    ? all.toSorted((a, b) => a.token! - b.token!)
    : all.filter((lease) => lease.granted.time < sureUntil(lease));
  const breaches: Breach[] = [];
  let longest: Lease | undefined;
  for (const lease of ordered) {
    // If the lower token was requested only afterwards, `tokenBreaches` reports the pair.
    if (
      longest !== undefined &&
      longest.acquire.index < lease.granted.index &&
      lease.granted.time < sureUntil(longest)
    )
      breaches.push(earlyGrant(longest, lease));
    if (longest === undefined || sureUntil(lease) > sureUntil(longest)) longest = lease;
  }
  return breaches;
}

function earlyGrant(old: Lease, { holder, acquire, granted }: Lease): Breach {
  const got = `${holder} got ${acquire.key ?? 'the lock'} by ${seconds(granted.time)} (op ${acquire.index})`;
  const ops = [...new Set([old.acquire.index, old.renewed.index, acquire.index])];
  if (old.renewed.index > granted.index) {
    const what = `${got}, but ${old.holder} then renewed its earlier lease (op ${old.renewed.index})`;
    return { kind: 'stale renewal', what, ops };
  }
  const what = `${got}, but the earlier lease of ${old.holder} lasted at least until ${seconds(sureUntil(old))} (op ${old.renewed.index})`;
  return { kind: 'two holders', what, ops };
}
