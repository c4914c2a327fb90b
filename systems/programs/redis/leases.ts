/** The operations of the workload `lease`, in the pattern that Redis documents for a lock on one server. */
import type { Invocation, Json } from '../../contract.ts';
import { DECLINED } from '../kit/outcome.ts';
import { RELEASE, type RedisCommand } from './commands.ts';

const ACQUIRE = `if not redis.call('set', KEYS[1], ARGV[1], 'nx', 'px', ARGV[2]) then return 0 end
return redis.call('incr', KEYS[2])`;
const RENEW = `if redis.call('get', KEYS[1]) ~= ARGV[1] then return 0 end
return redis.call('pexpire', KEYS[1], ARGV[2])`;

export function leaseCommand({ f, key = 'k1', value }: Invocation): RedisCommand {
  const { holder, ttl } = value as { readonly holder: string; readonly ttl: number };
  const isAcquire = f === 'acquire';
  return {
    key,
    words: isAcquire
      ? ['eval', ACQUIRE, 2, key, `{${key}}:token`, holder, ttl]
      : ['eval', f === 'renew' ? RENEW : RELEASE, 1, key, holder, ttl],
    outcome: (reply) =>
      reply === 0
        ? { kind: 'declined', error: isAcquire ? DECLINED.acquire : DECLINED.release }
        : { kind: 'ok', ...(isAcquire && { value: reply as Json }) },
  };
}
