/**
 * Prevents a simulated system from opening real sockets while it is imported. Modules with a top-level `await` and shared packages
 * are evaluated before the simulation starts, so the simulated network does not apply to them.
 */
import { AsyncLocalStorage, createHook } from 'node:async_hooks';
import { SetupError } from '../../../../../platform/node/setup-error.ts';
import { thrownText } from '../../../../../platform/node/user-error.ts';
import { withFullStack } from '../guard.ts';

interface Load {
  fail(error: Error): void;
  onTimer(timer: NodeJS.Timeout): void;
}

/** Has a value only in code that a guarded import has started, so other code in this thread can still use sockets. */
const loading = new AsyncLocalStorage<Load>();
const timerHook = createHook({
  init: (_, type, __, timer) =>
    void (type === 'Timeout' && loading.getStore()?.onTimer(timer as NodeJS.Timeout)),
});
/** The number of guarded imports whose code may still run, because they are in progress, have failed or have pending timers. */
let activeLoads = 0;

/** Rejects with `SetupError` at the first attempt to open a socket, even if the code catches the error and tries again. */
export async function withoutRealSockets<T>(load: () => Promise<T>, onTimersLeft?: () => void): Promise<T> {
  const timers: NodeJS.Timeout[] = [];
  let isOver = false;
  const onTimer: Load['onTimer'] = (timer) => void (isOver ? timer.unref() : timers.push(timer));

  activeLoads++;
  timerHook.enable();
  const result = await new Promise<T>(
    (resolve, fail) => void loading.run({ fail, onTimer }, load).then(resolve, fail),
  ).finally(() => {
    // A pending timer of the module, such as that of a retry loop, would keep the process alive.
    isOver = true;
    for (const timer of timers) timer.unref();
  });

  if (timers.some((timer) => !Reflect.get(timer, '_destroyed'))) onTimersLeft?.();
  else if (--activeLoads === 0) {
    // Async hooks slow down every promise, so they are enabled only while they are needed.
    timerHook.disable();
    loading.disable();
  }
  return result;
}

/** Throws if the caller is code that `withoutRealSockets` has started. The replaced socket functions call this first. */
export function refuseSocketWhileLoading(): void {
  const load = loading.getStore();
  if (load === undefined) return;

  const attempt = withFullStack(
    () => new Error('a module that loads outside the simulation tried to open a real socket'),
  );
  const error = new SetupError(
    `${thrownText(attempt)}; open it in the node's function, or import its file there dynamically`,
  );
  load.fail(error);
  throw error;
}
