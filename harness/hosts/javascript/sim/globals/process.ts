/** Makes the end of the process, its uncaught errors and its output those of the node. */
import { EventEmitter } from 'node:events';
import Module from 'node:module';
import { currentNode, runAsHarness } from '../guard.ts';
import { replace, replaceWith, type InNode } from './replace.ts';

const LISTENER_METHODS = [
  'on',
  'once',
  'addListener',
  'prependListener',
  'prependOnceListener',
  'off',
  'removeListener',
  'removeAllListeners',
  'listeners',
  'rawListeners',
  'listenerCount',
  'eventNames',
  'setMaxListeners',
  'getMaxListeners',
] as const;

export function replaceProcess(): void {
  replace(process, 'exit', (node, [code]) => {
    const error = new Error(`process.exit(${code ?? ''}) was called`);
    node.exit(error);
    throw error;
  });

  // A test runner's own listener would report the rejection as a failure of the test.
  replace(process, 'emit', (node, [event, ...args], original) => {
    const events = node.realm.processEvents;
    if (event === 'warning') node.print(String(args[0]));
    // Node.js itself reports an exception of a callback that its native code has called.
    if (event === 'uncaughtExceptionMonitor') return false;
    if (event !== 'unhandledRejection' && event !== 'uncaughtException')
      return events?.emit(event, ...args) ?? false;
    if (!node.isAsynchronous) return original();

    try {
      if (event === 'uncaughtException') node.fail(args[0]);
      else if (!events?.emit(event, ...args)) node.fail(args[0], event);
    } catch (error) {
      node.fail(error);
    }
    return true;
  });

  // A simulated node gets no signals, and its listeners must not outlive it.
  for (const name of LISTENER_METHODS)
    replace(process, name, ({ realm }, args) => {
      const events = (realm.processEvents ??= new EventEmitter());
      const result: unknown = Reflect.apply(events[name], events, args);
      return result === events ? realm.process : result;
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
