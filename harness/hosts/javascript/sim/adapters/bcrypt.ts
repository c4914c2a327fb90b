/** bcrypt's addon only computes. Each of its functions with a callback has a synchronous twin, which runs as a job in virtual time. */
import { runJob } from '../globals/thread-pool.ts';
import { assertAsynchronous } from '../globals/timers.ts';
import { currentNode } from '../guard.ts';
import type { Modules } from './modules.ts';

type Addon = Record<string, (...args: unknown[]) => unknown>;

export function adaptBcrypt(modules: Modules): Addon {
  const addon = modules.loadAddon() as Addon;
  const asJob =
    (name: string): Addon[string] =>
    (...args) => {
      const node = currentNode();
      if (node === undefined) return addon[name]!(...args);
      assertAsynchronous(node, 'a callback of bcrypt');

      const done = args.pop() as (error: unknown, result?: unknown) => void;
      // An exception in the callback must be an uncaught one, and no rejection.
      return void runJob(node, () => addon[`${name}_sync`]!(...args)).then(
        (result) => process.nextTick(done, undefined, result),
        (error: unknown) => process.nextTick(done, error),
      );
    };
  return { ...addon, gen_salt: asJob('gen_salt'), encrypt: asJob('encrypt'), compare: asJob('compare') };
}
