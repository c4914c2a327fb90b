/**
 * Shows each node the main thread of a process, although a search simulates it in a worker thread. Otherwise code that tests
 * `isMainThread`, or that names a temporary file after `threadId`, would run differently in the search and in its replay.
 */
import workerThreads from 'node:worker_threads';
import { currentNode } from '../guard.ts';
import { isLoadingOutside, perNode } from './realm.ts';

const MAIN_THREAD = { isMainThread: true, threadId: 0, parentPort: null, workerData: null };

/** The values that a node sees in place of those of a main thread. */
const workersOf = perNode((): { current?: object | undefined } => ({}));

export function showMainThread(): void {
  for (const [name, inNode] of Object.entries(MAIN_THREAD)) {
    let outside: unknown = Reflect.get(workerThreads, name);
    Object.defineProperty(workerThreads, name, {
      get(): unknown {
        const node = currentNode();
        if (node === undefined) return isLoadingOutside() ? inNode : outside;
        return Reflect.get(workersOf(node).current ?? {}, name) ?? inNode;
      },
      set: (value: unknown) => void (outside = value),
    });
  }
}

/** Shows the running node the `parentPort` and `workerData` of a worker while `load` runs, for code that was written to run in one. */
export async function asWorker<T>(
  worker: { parentPort: object; workerData: object },
  load: () => Promise<T>,
): Promise<T> {
  const node = currentNode();
  const view = node === undefined ? {} : workersOf(node);
  view.current = worker;
  try {
    return await load();
  } finally {
    view.current = undefined;
  }
}
