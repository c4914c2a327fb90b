/** The operations of the workload `lease`. A lock is a key that is attached to its holder's lease. */
import type { Invocation, Json } from '../../contract.ts';
import type { Attempt } from '../kit/attempt.ts';
import { DECLINED, type Outcome } from '../kit/outcome.ts';
import type { Gateway } from './gateway.ts';
import { encoded, fieldOf, found, get, isUnchanged, revisionOf, succeeded, transaction } from './requests.ts';

/** The lease ID of each lock holder. Module state is safe here, because every run has its own process. */
const leases = new Map<Json, Json>();

const HELD: Outcome = { kind: 'declined', error: DECLINED.acquire };
const NOT_HELD: Outcome = { kind: 'declined', error: DECLINED.release };

export async function performOnLease(
  { f, key, value }: Invocation,
  gateway: Gateway,
  attempt: Attempt,
): Promise<Outcome> {
  const [name, holder] = [`lease/${key}`, fieldOf(value, 'holder')];
  if (f === 'acquire') {
    // Read the lock first, to avoid granting a lease for a lock that is already held.
    if (found(await gateway.post(get(name, false), attempt, false)).length > 0) return HELD;
    const grant = { path: '/v3/lease/grant', body: { TTL: Math.ceil(Number(fieldOf(value, 'ttl')) / 1000) } };
    const lease = fieldOf(await gateway.post(grant, attempt, false), 'ID');
    const attach = { requestPut: { key: encoded(name), value: encoded(String(holder)), lease } };
    const response = await gateway.post(transaction([isUnchanged(name, '0')], [attach]), attempt, true);
    if (!succeeded(response)) return HELD;
    leases.set(holder, lease);
    return { kind: 'ok', value: Number(revisionOf(response)) };
  }
  const body = { ID: leases.get(holder) ?? null };
  if (body.ID === null) return NOT_HELD;
  if (f === 'renew') {
    const response = await gateway.post({ path: '/v3/lease/keepalive', body }, attempt, true);
    return Number(fieldOf(response, 'TTL')) > 0 ? { kind: 'ok' } : NOT_HELD;
  }
  leases.delete(holder);
  try {
    await gateway.post({ path: '/v3/kv/lease/revoke', body }, attempt, true);
    return { kind: 'ok' };
  } catch (error) {
    if (error instanceof Error && error.message === 'etcdserver: requested lease not found') return NOT_HELD;
    throw error;
  }
}
