/**
 * The leases of a history. A holder is *sure* of its lock from the end of its `acquire` until its `release` or a `revoke`
 * is invoked, or until `ttl` after the invocation of its last acknowledged `acquire` or `renew`. The server starts the lease
 * no earlier than that invocation, so a correct server cannot have expired it sooner.
 */
import { getOwnProperty } from '../../history/json.ts';
import type { Op } from '../../history/op.ts';
import { MalformedOpError } from '../objects/objects.ts';

export const LEASE_FUNCTIONS = ['acquire', 'renew', 'release', 'revoke'];

/** How much faster than the harness's clock a server's clock may run. */
const MAX_CLOCK_DRIFT = 0.01;

/** What is known about a holder, whether or not its `acquire` has completed. */
interface LeaseHolder {
  /** The invocation of the first `release`. */
  release?: Op;
  /** The invocations of `revoke` that have not failed, in order. */
  readonly revokes: Set<Op>;
  /** The first `revoke` that was acknowledged. */
  revocation?: { readonly invocation: Op; readonly completion: Op };
}

export interface Lease extends LeaseHolder {
  readonly holder: string;
  readonly token: number | undefined;
  readonly acquire: Op;
  readonly granted: Op;
  /** The part of the time to live that is certain, in ns. */
  readonly ttl: number;
  /** The invocation of the last acknowledged `acquire` or `renew`. */
  lastRenewal: Op;
}

const isGranted = (holder: LeaseHolder): holder is Lease => 'granted' in holder;

export function guaranteedUntil({ lastRenewal, ttl, release, revokes }: Lease): number {
  const [revoke] = revokes;
  return Math.min(lastRenewal.time + ttl, release?.time ?? Infinity, revoke?.time ?? Infinity);
}

export class LeaseLog {
  /** Each lock's leases, in the order in which they were acknowledged. */
  readonly locks = new Map<string, Lease[]>();
  readonly #holders = new Map<string, LeaseHolder>();

  /** `op` is either `invocation` itself or its completion. Throws `MalformedOpError`. */
  recordOp(invocation: Op, op: Op): void {
    const { f, key = '', value } = invocation;
    const holder = getOwnProperty(value, 'holder');
    const ttl = getOwnProperty(value, 'ttl');
    if (!LEASE_FUNCTIONS.includes(f))
      throw new MalformedOpError(op, `expected ${LEASE_FUNCTIONS.join(', ')}`);
    if (typeof holder !== 'string' || (f === 'acquire' && typeof ttl !== 'number'))
      throw new MalformedOpError(invocation, 'expected { holder, ttl }, with ttl in ms');
    const id = JSON.stringify([key, holder]);
    const leaseHolder: LeaseHolder = this.#holders.get(id) ?? { revokes: new Set() };
    this.#holders.set(id, leaseHolder);
    if (f === 'release' && op === invocation) leaseHolder.release ??= op;
    if (f === 'revoke' && op === invocation) leaseHolder.revokes.add(op);
    if (f === 'revoke' && op.type === 'fail') leaseHolder.revokes.delete(invocation);
    if (op.type !== 'ok') return;
    if (f === 'revoke') leaseHolder.revocation ??= { invocation, completion: op };
    if (f === 'renew' && isGranted(leaseHolder) && invocation.index > leaseHolder.lastRenewal.index)
      leaseHolder.lastRenewal = invocation;
    if (f !== 'acquire') return;
    const lease: Lease = {
      // A name that is used again stands for a new lease.
      ...(isGranted(leaseHolder) ? { revokes: new Set<Op>() } : leaseHolder),
      holder,
      token: typeof op.value === 'number' ? op.value : undefined,
      acquire: invocation,
      granted: op,
      ttl: Number(ttl) * 1e6 * (1 - MAX_CLOCK_DRIFT),
      lastRenewal: invocation,
    };
    this.#holders.set(id, lease);
    if (!this.locks.get(key)?.push(lease)) this.locks.set(key, [lease]);
  }
}
