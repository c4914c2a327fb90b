/** sharp asks its addon about the library as it loads, and servers configure it at their start. Neither touches an image or a file. */
import { availableParallelism } from 'node:os';
import { packageNameOf } from '../../../../platform/node/modules/packages.ts';

type Addon = Partial<Record<string, (...args: unknown[]) => unknown>>;

/** These describe the build of libvips and the machine. */
const QUERIES = ['libvipsVersion', 'format', '_isUsingJemalloc', '_isUsingX64V2'];

export const isSharp = (file: string): boolean => /^(@img\/sharp-.+|sharp)$/.test(packageNameOf(file));

/** Returns the functions of the addon that a program may call. The real settings are common to a process, so each node keeps its own. */
export function sharpSettings(addon: Addon): Addon {
  const limits = [50, 20, 100];
  let threadCount = 1;
  let usesSimd = true;
  return {
    ...Object.fromEntries(QUERIES.map((name) => [name, addon[name]])),
    cache(...given) {
      for (const [at, limit] of given.entries()) if (typeof limit === 'number') limits[at] = limit;
      const [memory, files, items] = limits.map((max) => ({ current: 0, max }));
      return { memory: { current: 0, high: 0, ...memory }, files, items };
    },
    concurrency(count) {
      if (typeof count === 'number') threadCount = count > 0 ? count : availableParallelism();
      return threadCount;
    },
    simd: (isOn) => (usesSimd = typeof isOn === 'boolean' ? isOn : usesSimd),
    counters: () => ({ queue: 0, process: 0 }),
    block: () => undefined,
  };
}
