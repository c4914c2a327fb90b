/** Makes the end of the process, its uncaught errors and its output those of the node. */
import Module from 'node:module';
import { currentNode, runAsHarness } from '../guard.ts';
import { replace, replaceWith, type InNode } from './replace.ts';

export function replaceProcess(): void {
  replace(process, 'exit', (node, [code]) => {
    const error = new Error(`process.exit(${code ?? ''}) was called`);
    node.fail(error);
    throw error;
  });

  // A test runner's own listener would report the rejection as a failure of the test.
  replace(process, 'emit', (node, [event, ...args], original) => {
    if (event !== 'unhandledRejection' || !node.isAsynchronous) return original();
    try {
      if (node.rejectionListeners.length === 0) node.fail(args[0]);
      for (const listener of node.rejectionListeners) listener(...args);
    } catch (error) {
      node.fail(error);
    }
    return true;
  });

  // A simulated node gets no signals, and its listeners must not outlive it.
  for (const name of ['on', 'once', 'addListener', 'prependListener'])
    replace(process, name, (node, [event, listener]) => {
      if (event === 'unhandledRejection') node.rejectionListeners.push(listener);
      return process;
    });

  for (const stream of [process.stdout, process.stderr]) replace(stream, 'write', print);

  // These read files on behalf of any code: a library's lazy `require`, and a test runner's source maps.
  for (const [owner, name] of [
    [Module, '_load'],
    [Error, 'prepareStackTrace'],
  ] as const)
    replaceWith(owner, name, {
      apply: (target, self, args) =>
        currentNode()
          ? runAsHarness(() => Reflect.apply(target, self, args))
          : Reflect.apply(target, self, args),
    });
}

const print: InNode = (node, args, original) => {
  if (!node.isAsynchronous && !node.isLoading) return runAsHarness(original);

  node.print(Buffer.from(args[0]).toString());
  if (typeof args.at(-1) === 'function') process.nextTick(args.at(-1));
  return true;
};
