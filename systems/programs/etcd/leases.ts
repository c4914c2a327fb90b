/** The operations of the workload `lease`. A lock is a key that is attached to its holder's lease. */
import type { Invocation, Json } from '../../contract.ts';
import type { Attempt } from '../kit/attempt.ts';
import { DECLINED_ERRORS, type Outcome } from '../kit/outcome.ts';
import { definePerRunState } from '../kit/run-state.ts';
import type { Gateway } from './gateway.ts';
import {
  toBase64,
  fieldOf,
  keyValuesOf,
  getRequest,
  isUnchanged,
  revisionOf,
  transactionSucceeded,
  transactionRequest,
} from './requests.ts';

/** The lease ID of each lock holder. Module state is safe here, because every run has its own process. */
const leases = definePerRunState(() => new Map<Json, Json>());

const ALREADY_HELD: Outcome = { kind: 'declined', error: DECLINED_ERRORS.acquire };
const NOT_HELD: Outcome = { kind: 'declined', error: DECLINED_ERRORS.release };
const LEASE_GONE = /requested lease not found|session is expired/;

/** If `usesService` is true, `acquire` waits in etcd's lock service. Otherwise it creates a key with a transaction. */
export async function performOnLease(
  invocation: Invocation,
  gateway: Gateway,
  attempt: Attempt,
  usesService: boolean,
): Promise<Outcome> {
  try {
    return await (invocation.f === 'acquire'
      ? acquireLease(invocation, gateway, attempt, usesService)
      : renewOrRevoke(invocation, gateway, attempt));
  } catch (error) {
    if (error instanceof Error && LEASE_GONE.test(error.message)) return NOT_HELD;
    throw error;
  }
}

async function acquireLease(
  { key, value }: Invocation,
  gateway: Gateway,
  attempt: Attempt,
  usesService: boolean,
): Promise<Outcome> {
  const name = `lease/${key}`;
  const holder = fieldOf(value, 'holder');
  // Read the lock first, to avoid granting a lease for a lock that is already held.
  if (!usesService && keyValuesOf(await gateway.post(getRequest(name, false), attempt, false)).length > 0)
    return ALREADY_HELD;
  const grant = { path: '/v3/lease/grant', body: { TTL: Math.ceil(Number(fieldOf(value, 'ttl')) / 1000) } };
  // With authentication, the service fails to remove a waiter that gave up. A retry with a new lease would queue behind
  // its own earlier attempt, and never succeed.
  const earlier = usesService ? leases().get(holder) : undefined;
  const isAlive = earlier !== undefined && (await keepAlive(earlier, gateway, attempt, false));
  const lease = isAlive ? earlier : fieldOf(await gateway.post(grant, attempt, false), 'ID');
  leases().set(holder, lease);
  const attach = { requestPut: { key: toBase64(name), value: toBase64(String(holder)), lease } };
  const request = usesService
    ? { path: '/v3/lock/lock', body: { name: toBase64(name), lease } }
    : transactionRequest([isUnchanged(name, '0')], [attach]);
  const response = await gateway.post(request, attempt, true);
  if (usesService || transactionSucceeded(response))
    return { kind: 'ok', value: Number(revisionOf(response)) };
  leases().delete(holder);
  return ALREADY_HELD;
}

async function renewOrRevoke({ f, value }: Invocation, gateway: Gateway, attempt: Attempt): Promise<Outcome> {
  const holder = fieldOf(value, 'holder');
  const body = { ID: leases().get(holder) ?? null };
  if (body.ID === null) return NOT_HELD;
  if (f === 'renew') return (await keepAlive(body.ID, gateway, attempt, true)) ? { kind: 'ok' } : NOT_HELD;
  if (f === 'release') leases().delete(holder);
  await gateway.post({ path: '/v3/kv/lease/revoke', body }, attempt, true);
  return { kind: 'ok' };
}

/** Returns false if the lease has ended. */
async function keepAlive(
  ID: Json,
  gateway: Gateway,
  attempt: Attempt,
  canTakeEffect: boolean,
): Promise<boolean> {
  const response = await gateway.post({ path: '/v3/lease/keepalive', body: { ID } }, attempt, canTakeEffect);
  return Number(fieldOf(response, 'TTL')) > 0;
}
