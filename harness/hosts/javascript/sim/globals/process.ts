/** Makes the end of the process, its signals, its uncaught errors, its working directory and its output those of the node. */
import fs from 'node:fs';
import Module, { isBuiltin } from 'node:module';
import { constants } from 'node:os';
import { parseEnv } from 'node:util';
import { unpatchedRequireOf } from '../../../../../platform/node/modules/common-js.ts';
import { usesRealFiles } from '../../../../../platform/node/real-files.ts';
import { modeOf, pathOf } from '../files/arguments.ts';
import { codedError, systemError } from '../files/errors.ts';
import { currentNode, ProcessExit, runAsHarness, type RunningNode } from '../guard.ts';
import { loadSharedPackage } from '../outside-files.ts';
import { hasStrictRejections, isDropped, isPrinted } from './flags.ts';
import { replace, replaceWith, type InNode } from './replace.ts';

/** The signals that leave a process running if it does not listen for them. */
const HARMLESS_SIGNALS = ['SIGCHLD', 'SIGCONT', 'SIGPIPE', 'SIGURG', 'SIGUSR1', 'SIGWINCH'];

/** Runs the node's listeners for `exit`, which may change the code, and ends it. Returns the reason. */
export function exitProcess(node: RunningNode, message: string, given?: number | string | null): ProcessExit {
  const own = node.realm.process as NodeJS.Process;
  if (given !== undefined && given !== null) own.exitCode = given;
  const isFirst = !exiting.has(node);
  exiting.add(node);
  if (isFirst) own.emit('exit', Number(own.exitCode ?? 0));

  const reason = new ProcessExit(message, Number(own.exitCode ?? 0) & 0xff);
  node.exit(reason);
  return reason;
}

const exiting = new WeakSet<RunningNode>();

export function deliverSignal(node: RunningNode, signal: NodeJS.Signals): void {
  const own = node.realm.process as NodeJS.Process;
  if (signal !== 'SIGKILL' && own.listenerCount(signal) > 0)
    own.emit(signal, ...([signal, constants.signals[signal]] as unknown as []));
  else if (!HARMLESS_SIGNALS.includes(signal))
    node.exit(new ProcessExit(`it was killed by ${signal}`, null, signal));
}

/** As in Node.js, a variable that is set already keeps its value. */
export function loadEnvFile({ realm }: RunningNode, path: string): void {
  const { env } = realm.process as NodeJS.Process;
  for (const [name, value] of Object.entries(parseEnv(fs.readFileSync(path, 'utf8'))))
    env[name] ??= value as string;
}

export function replaceProcess(): void {
  for (const name of ['exit', 'reallyExit'])
    replace(process, name, (node, [code]) => {
      throw exitProcess(node, `process.exit(${code ?? ''}) was called`, code);
    });
  replace(process, 'abort', (node) => deliverSignal(node, 'SIGABRT'));
  replace(process, 'kill', kill);

  replace(process, 'cwd', (node, _, original) => (usesRealFiles() ? original() : node.files.cwd));
  replace(process, 'chdir', (node, [path]) => node.files.changeFolder(pathOf(path)));
  replace(process, 'umask', ({ files }, [mask]) => {
    const before = files.umask;
    if (mask !== undefined) files.umask = modeOf(mask) & 0o777;
    return before;
  });
  replace(process, 'loadEnvFile', (node, [path = '.env']) => loadEnvFile(node, pathOf(path)));
  replace(process, 'getBuiltinModule', (_, __, original) => runAsHarness(original));

  // A test runner's own listener would report the rejection as a failure of the test.
  replace(process, 'emit', (node, [event, ...args], original) => {
    const events = node.realm.processEvents;
    if (event === 'warning') {
      if (isDropped(node, args[0])) return false;
      if (isPrinted(node, args[0])) node.print(`${String(args[0])}\n`);
    }
    // Node.js itself reports an exception of a callback that its native code has called.
    if (event === 'uncaughtExceptionMonitor') return false;
    if (event !== 'unhandledRejection' && event !== 'uncaughtException')
      return events?.emit(event, ...args) ?? false;
    if (!node.isAsynchronous) return original();

    try {
      if (event === 'uncaughtException') node.fail(args[0]);
      else if (hasStrictRejections(node)) {
        node.fail(args[0], event);
        events?.emit(event, ...args);
      } else if (!events?.emit(event, ...args)) node.fail(args[0], event);
    } catch (error) {
      node.fail(error);
    }
    return true;
  });

  for (const stream of [process.stdout, process.stderr]) replace(stream, 'write', print);

  // These read files on behalf of any code: a library's lazy `require`, and a test runner's source maps.
  replaceWith(Module, '_load', {
    apply(load, self, args) {
      const [request, parent] = args;
      // A patch of this function has passed on a copy's `require`.
      const requireInCopy = unpatchedRequireOf(parent);
      if (requireInCopy !== undefined) return requireInCopy(request);

      const original = (): unknown => Reflect.apply(load, self, args);
      if (currentNode() === undefined) return original();
      return loadSharedPackage(isBuiltin(request) ? request : `${request} in ${parent?.filename}`, original);
    },
  });
  replace(Error, 'prepareStackTrace', (_, __, original) => runAsHarness(original));
}

/** A node is the only process on its machine. */
const kill: InNode = (node, [pid, given = 'SIGTERM']) => {
  if (Number(pid) !== (node.realm.process as NodeJS.Process).pid) throw systemError('ESRCH', 'kill');
  if (given === 0) return true;

  const names = Object.keys(constants.signals) as NodeJS.Signals[];
  const signal = names.find((name) => name === given || constants.signals[name] === given);
  if (signal === undefined) throw codedError('ERR_UNKNOWN_SIGNAL', `Unknown signal: ${given}`, TypeError);
  if (signal !== 'SIGKILL' && process.listenerCount(signal) > 0) setImmediate(deliverSignal, node, signal);
  else deliverSignal(node, signal);
  return true;
};

const print: InNode = (node, args, original) => {
  if (!node.isAsynchronous && !node.isLoading) return runAsHarness(original);

  node.print(Buffer.from(args[0]).toString());
  if (typeof args.at(-1) === 'function') process.nextTick(args.at(-1));
  return true;
};
