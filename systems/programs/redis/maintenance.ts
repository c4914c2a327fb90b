/** Actions of a single server that must keep its data: they move every key away and back, or reconfigure the log. */
import { keepingMembers, ActionSkipped, type Action } from '../../program.ts';
import { isAtLeast } from '../kit/version.ts';
import { commandAction } from './shared.ts';

export function hasWaitAof(version: string | undefined): boolean {
  return isAtLeast(version, '7.2');
}

/** Runs Lua statements for each key `k`, all in one atomic script. */
const forEachKey = (description: string, statements: string): Action =>
  commandAction(description, [
    'eval',
    `for _, k in ipairs(redis.call('keys', '*')) do ${statements} end return 'OK'`,
    '0',
  ]);

/** Writes are not synced for a while, so only WAITAOF can tell which of them are durable. */
function reconfigureAction(description: string, setting: string, values: readonly string[]): Action {
  return {
    about: `${description}; needs the option \`waitaof\``,
    async run(env, node, runOn) {
      if (!hasWaitAof(env.versionOf?.(node))) throw new ActionSkipped('this release has no WAITAOF');
      for (const value of values)
        await commandAction(description, ['config', 'set', setting, value]).run(env, node, runOn);
      return 'OK';
    },
  };
}

export const SERVER_ACTIONS = keepingMembers({
  'restore-keys': forEachKey(
    'replace every key by its own dump',
    `local ttl = redis.call('pttl', k)
    redis.call('restore', k, ttl < 0 and 0 or ttl + 1, redis.call('dump', k), 'replace')`,
  ),
  'copy-keys': forEachKey(
    'replace every key by a copy',
    `redis.call('copy', k, 'copy') redis.call('rename', 'copy', k)`,
  ),
  'move-keys': forEachKey(
    'move every key to another database and back',
    `redis.call('move', k, 1) redis.call('select', 1) redis.call('move', k, 0) redis.call('select', 0)`,
  ),
  'swap-databases': commandAction('swap two databases, and swap them back', [
    'eval',
    `redis.call('swapdb', 0, 1) return redis.call('swapdb', 0, 1)`,
    '0',
  ]),
  'restart-log': reconfigureAction('turn the append-only file off and on', 'appendonly', ['no', 'yes']),
  'switch-fsync': reconfigureAction('change `appendfsync`, ending with `everysec`', 'appendfsync', [
    'no',
    'always',
    'everysec',
  ]),
});
