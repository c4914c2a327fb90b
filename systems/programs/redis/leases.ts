/** The operations of the workload `lease`, in the pattern that Redis documents for a lock on one server. */
import type { Invocation, Json } from '../../contract.ts';
import { DECLINED_ERRORS } from '../kit/outcome.ts';
import { RELEASE_SCRIPT, type RedisCommand } from './commands.ts';

const ACQUIRE_SCRIPT = `if not redis.call('set', KEYS[1], ARGV[1], 'nx', 'px', ARGV[2]) then return 0 end
return redis.call('incr', KEYS[2])`;
const RENEW_SCRIPT = `if redis.call('get', KEYS[1]) ~= ARGV[1] then return 0 end
return redis.call('pexpire', KEYS[1], ARGV[2])`;

export function leaseCommand({ f, key = 'k1', value }: Invocation): RedisCommand {
  const { holder, ttl } = value as { readonly holder: string; readonly ttl: number };
  const isAcquire = f === 'acquire';
  return {
    key,
    words: isAcquire
      ? ['eval', ACQUIRE_SCRIPT, 2, key, `{${key}}:token`, holder, ttl]
      : ['eval', f === 'renew' ? RENEW_SCRIPT : RELEASE_SCRIPT, 1, key, holder, ttl],
    outcome: (reply) =>
      reply === 0
        ? { kind: 'declined', error: isAcquire ? DECLINED_ERRORS.acquire : DECLINED_ERRORS.release }
        : { kind: 'ok', ...(isAcquire && { value: reply as Json }) },
  };
}
