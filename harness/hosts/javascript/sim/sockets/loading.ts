/** Keeps real sockets from the code that runs before a simulation: a top level with `await`, and that of a shared package. */
import { AsyncLocalStorage, createHook } from 'node:async_hooks';
import { SetupError } from '../../../../../platform/node/setup-error.ts';
import { thrownText } from '../../../../../platform/node/user-error.ts';
import { withFullStack } from '../guard.ts';

interface Load {
  fail(error: Error): void;
  onTimer(timer: NodeJS.Timeout): void;
}

/** Tells the system's code from other code in this thread, such as a test's. */
const loading = new AsyncLocalStorage<Load>();
const timerHook = createHook({
  init: (_, type, __, timer) =>
    void (type === 'Timeout' && loading.getStore()?.onTimer(timer as NodeJS.Timeout)),
});
/** The loads that are in progress, or may have left code behind. */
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
    // The timers that are left, such as those of retries, must not keep the command from ending.
    isOver = true;
    for (const timer of timers) timer.unref();
  });

  if (timers.some((timer) => !Reflect.get(timer, '_destroyed'))) onTimersLeft?.();
  else if (--activeLoads === 0) {
    // These slow down every promise.
    timerHook.disable();
    loading.disable();
  }
  return result;
}

/** Call this before code outside a node opens a socket. */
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
