/**
 * Names the functions in which a stalled program waits, so that a known stall covers no other.
 *
 * Each thread gives its innermost function that belongs to the program and is more than a wrapper of a lock or a wait. If
 * some threads wait for a lock, only they count: the others are idle or wait for them, in places that vary between seeds.
 * If none does, a large server has dozens of background tasks, whose places vary too, and which hide the one that is stuck.
 */
import { crc32 } from 'node:zlib';
import { SHARED_FRAME, stableName } from './crashes/crashing-function.ts';

interface WaitingThread {
  /** The program's own functions on its stack, innermost first. */
  readonly functions: readonly string[];
  readonly awaitsLock: boolean;
}

/** Such as `lock`, `uv_mutex_lock`, `port::CondVar::Wait` or `sleep_ms`, but not `lock_account`. */
const WRAPPER =
  /(?:^|[.:_]|mutex|cond)(?:[rwx]|rd|wr|timed|[mu])?(?:lock|acquire|a?wait|sleep|park|join)(?:_?(?:ms|for|until|slow))?$|(?:MutexLock|Guard|__enter__)$/i;
const LIBRARY =
  /^<?(?:testing|tokio|mio|parking_lot\w*|crossbeam\w*|boost|absl)::|^test::(?:run_test|test_main|console|__rust)/;
const MAX_SHOWN = 4;
const MAX_WITHOUT_LOCK = 16;

/** Returns undefined if no function has a name. */
export function waitingFunctions(
  threads: readonly WaitingThread[],
  maxWithoutLock = MAX_WITHOUT_LOCK,
): string | undefined {
  const named = threads.flatMap(({ functions, awaitsLock }) => {
    const own = functions.filter((name) => !SHARED_FRAME.test(name) && !LIBRARY.test(name)).map(stableName);
    const first = own.findIndex((name) => !WRAPPER.test(name));
    // A function may only be named like a wrapper, so the outermost of those stays.
    const name = first <= 0 ? own[0] : `${own[first]}>${own[first - 1]}`;
    return name === undefined ? [] : [{ name, awaitsLock }];
  });
  const blocked = named.filter(({ awaitsLock }) => awaitsLock);
  const names = (blocked.length > 0 ? blocked : named).map(({ name }) => name);
  return blocked.length === 0 && new Set(names).size > maxWithoutLock ? 'many-functions' : listOf(names);
}

/** Tells the stalls of two scripts apart, if their functions have no names. */
export function waitingScripts(threads: readonly { readonly script?: string }[]): string | undefined {
  const scripts = listOf(threads.flatMap(({ script }) => script ?? []));
  return scripts && `script:${scripts}`;
}

function listOf(all: readonly string[]): string | undefined {
  const names = [...new Set(all)].sort();
  if (names.length <= MAX_SHOWN) return names.join(',') || undefined;
  return `${names.slice(0, MAX_SHOWN - 1).join(',')},others@${crc32(names.join()).toString(16)}`;
}

/** Go ends a deadlocked program itself, and prints the stacks of all goroutines in `following`. */
export function deadlockedGoFunctions(error: string, following: readonly string[]): string | undefined {
  if (!error.includes('all goroutines are asleep')) return undefined;
  const stacks = following
    .join('\n')
    .split(/^goroutine \d+ /m)
    .slice(1);
  return waitingFunctions(
    stacks
      .filter((stack) => !/^testing\.\(\*T\)\.(?:Run|Parallel)\(/m.test(stack))
      .map((stack) => ({
        functions: [...stack.matchAll(/^(?:[\w.~-]+\/)*(\S+)\([^()]*\)$/gm)].map(([, name]) => name!),
        awaitsLock: /^sync\.\(\*(?:RW)?Mutex\)\.R?Lock\(/m.test(stack),
      })),
    // No task of such a program runs on a timer.
    Infinity,
  );
}

/** Ruby does the same. The frame of a native method repeats the place of its caller. */
export function deadlockedRubyMethods(error: string, following: readonly string[]): string | undefined {
  if (!error.includes('No live threads left')) return undefined;
  const stacks = following.join('\n').split(/^\* #<Thread:.*|\n +\n+(?=\tfrom )/m);
  return waitingFunctions(
    stacks.map((stack) => {
      const frames = [
        ...stack.matchAll(/^\s+(?:from )?([^<\s].*:\d+):in [`'](?:block (?:\(.*\) )?in )?(.+)'$/gm),
      ];
      const own = frames.filter(
        ([, place], index) => place !== frames[index + 1]?.[1] && !/\/lib\/ruby\/|\/gems\//.test(place!),
      );
      return { functions: own.map(([, , name]) => name!), awaitsLock: false };
    }),
    Infinity,
  );
}
