/** The entry point of a `TaskThread`. It loads the module of the tasks from the code cache, and runs one task at a time. */
import { inspect } from 'node:util';
import { parentPort, workerData } from 'node:worker_threads';
import { builtModule } from '../../../platform/node/built.ts';
import type * as Precompiled from '../../../platform/node/precompiled.ts';
import type { TaskContext, ThreadAnswer, ThreadRequest } from './task-thread.ts';

type Tasks = { readonly [name: string]: (input: unknown, context: TaskContext) => unknown };

// A static import would split the loader into two files of the bundle.
const loader = (await import(
  builtModule(import.meta.url, '../../../platform/node/precompiled').href
)) as typeof Precompiled;
// Read once, because a simulation hides `parentPort` while a node's code runs.
const port = parentPort!;
const module = new URL(workerData as string);
const tasks: Tasks = {
  ...((await (module.protocol === 'file:'
    ? loader.runPrecompiled(module, 'simulation', () => true)
    : import(module.href))) as Tasks),
  storeCode: loader.storeCodeNow,
};

const answer = (message: ThreadAnswer): void => port.postMessage(message);
let running = new AbortController();

/** A result may contain a value of the user's that cannot be cloned, such as a function. A single run would store that as JSON. */
function answerWithResult(result: unknown): void {
  try {
    answer({ result });
  } catch (error) {
    if ((error as Error).name !== 'DataCloneError') throw error;
    answer({ result: JSON.parse(JSON.stringify(result)) as unknown });
  }
}

async function run(task: string, input: unknown): Promise<void> {
  running = new AbortController();
  try {
    const context = {
      signal: running.signal,
      onProgress: () => answer({ isProgress: true }),
      onAdvance: () => answer({ isAdvancing: true }),
    };
    answerWithResult(await tasks[task]!(input, context));
  } catch (thrown) {
    // Cloning an error would lose its name and its code.
    const error =
      thrown instanceof Error ? thrown : new Error(typeof thrown === 'string' ? thrown : inspect(thrown));
    const { name, message, stack, code, syscall, path } = error as NodeJS.ErrnoException;
    const fields = Object.entries({ name, message, stack, code, syscall, path });
    answer({
      error: Object.fromEntries(fields.filter(([, value]) => /^(string|number)$/.test(typeof value))),
    });
  }
}

port.on('message', (request: ThreadRequest) =>
  request === 'abort' ? running.abort() : void run(request.task, request.input),
);
