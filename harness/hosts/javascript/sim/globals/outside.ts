/**
 * Refuses what happens outside the simulation, and so ends at a time that no seed determines: files, other processes,
 * protocols that Node.js implements natively, and work on Node.js's thread pool. Synchronous systems may call the synchronous forms.
 */
import asyncHooks from 'node:async_hooks';
import childProcess from 'node:child_process';
import nodeCrypto from 'node:crypto';
import dgram from 'node:dgram';
import dns from 'node:dns';
import fs from 'node:fs';
import perfHooks from 'node:perf_hooks';
import workerThreads from 'node:worker_threads';
import { ownModulesFolder } from '../../../../../platform/node/built.ts';
import { currentNode, noteViolation, refuse, runAsHarness, withFullStack } from '../guard.ts';
import { refuseSocketWhileLoading } from '../sockets/loading.ts';
import { replace, replaceWith, type InNode } from './replace.ts';

const IO_ADVICE =
  "use the node's own messages and storage, or run the program unchanged on the host `lockstep`";
export const PLAIN_ADVICE =
  'use http://, ws:// or plain TCP between the nodes, or run the program unchanged on the host `lockstep`';
const THREAD_ADVICE =
  'it connects the threads of the real process; turn off the option that uses it, or use the host `process` or `lockstep`';
export const POOL_ADVICE =
  'it runs on another thread, so use a synchronous function, or run the program on the host `lockstep`';

const CRYPTO_JOBS = [
  'pbkdf2',
  'scrypt',
  'hkdf',
  'generateKeyPair',
  'generateKey',
  'generatePrime',
  'checkPrime',
  'argon2',
  'diffieHellman',
  'encapsulate',
  'decapsulate',
  'sign',
  'verify',
];

/** Leaves alone the functions that have been replaced already. */
export function refuseInputAndOutput(): void {
  const modules = {
    fs,
    'fs/promises': fs.promises,
    child_process: childProcess,
    dns,
    'dns/promises': dns.promises,
  };
  for (const [module, functions] of Object.entries(modules))
    for (const name of functionNamesOf(functions))
      replace(functions, name, refusal(`${name}() of node:${module}`));

  replace(dgram, 'createSocket', refusal('a UDP socket'), refuseSocketWhileLoading);
  refuseClass(dgram, 'Socket', 'a UDP socket', IO_ADVICE);
  for (const owner of [dns, dns.promises]) refuseClass(owner, 'Resolver', 'a DNS resolver', IO_ADVICE);
  replace(process.getBuiltinModule('node:tls'), 'connect', () => refuse('TLS', PLAIN_ADVICE));
  replace(process.getBuiltinModule('node:http2'), 'connect', () => refuse('HTTP/2', PLAIN_ADVICE));

  // A channel must not even be created, because an open port keeps the process alive.
  refuseClass(workerThreads, 'Worker', 'a worker thread', IO_ADVICE);
  for (const name of ['BroadcastChannel', 'MessageChannel'])
    for (const owner of [globalThis, workerThreads]) refuseClass(owner, name, `a ${name}`, THREAD_ADVICE);
  const locks = Reflect.get(workerThreads, 'locks') as object | undefined;
  for (const name of locks === undefined ? [] : ['request', 'query'])
    replace(Object.getPrototypeOf(locks) as object, name, () =>
      refuse('Web Locks (navigator.locks)', THREAD_ADVICE),
    );
  replace(Atomics, 'waitAsync', () => refuse('Atomics.waitAsync()', THREAD_ADVICE));
  replace(perfHooks.PerformanceObserver.prototype, 'observe', () =>
    refuse('a PerformanceObserver', 'it observes the real process, so read performance.getEntries() instead'),
  );

  for (const name of CRYPTO_JOBS)
    replace(nodeCrypto, name, (_, args, original) =>
      typeof args.at(-1) === 'function' ? refuse(`${name}() of node:crypto`, POOL_ADVICE) : original(),
    );
}

/** Call this before a node gets a built-in module. Loading `node:sqlite` in advance would print a warning. */
export function guardBuiltIn(name: string): void {
  if (name !== 'node:sqlite') return;
  const sqlite = runAsHarness(() => process.getBuiltinModule(name)) ?? {};
  for (const className of ['DatabaseSync', 'Database'])
    refuseClass(sqlite, className, 'a file of node:sqlite', IO_ADVICE, ([path]) => path === ':memory:');
}

function refuseClass(
  owner: object,
  name: string,
  apiName: string,
  advice: string,
  isAllowed?: (args: readonly unknown[]) => boolean,
): void {
  replaceWith(owner, name, {
    construct: (target, args, newTarget) =>
      currentNode() && !isAllowed?.(args)
        ? refuse(apiName, advice)
        : (Reflect.construct(target, args, newTarget) as object),
  });
}

/** Leaves out classes, and accessors, which may load further modules. */
export function functionNamesOf(owner: object): readonly string[] {
  return Object.entries(Object.getOwnPropertyDescriptors(owner))
    .filter(([name, { value }]) => typeof value === 'function' && /^(?!constructor$)[a-z]/.test(name))
    .map(([name]) => name);
}

function refusal(apiName: string): InNode {
  const isSynchronous = apiName.includes('Sync()');
  const isWrite = /^write(Sync)?\(\) of node:fs$/.test(apiName);
  return (node, args, original) => {
    const [descriptor, data] = args;
    // Loggers write to the standard streams by their descriptors.
    if (isWrite && node.isAsynchronous && (descriptor === 1 || descriptor === 2)) {
      const bytes = Buffer.from(data);
      node.print(bytes.toString());
      if (typeof args.at(-1) === 'function') node.schedule(0, () => args.at(-1)(null, bytes.length, data));
      return bytes.length;
    }
    // Loaders of native addons read a file synchronously, but close it with a callback.
    if (node.isLoading && apiName === 'close() of node:fs') {
      fs.closeSync(descriptor);
      return void node.schedule(0, () => data?.(null));
    }
    // A failed `assert(x)` would quote its source file, in which the translated code's column is another expression. It can do without.
    if (apiName.startsWith('openSync(') && isCalledByNodeJs()) throw new Error('the source is not available');

    const isAllowed = isSynchronous && (!node.isAsynchronous || node.isLoading || isCalledByNodeJs());
    return isAllowed ? runAsHarness(original) : refuse(apiName, IO_ADVICE);
  };
}

/** `require.resolve` reads files, for example. */
function isCalledByNodeJs(): boolean {
  const frames =
    withFullStack(() => new Error())
      .stack?.split('\n')
      .slice(1) ?? [];
  return /[ (]node:/.test(frames.find((frame) => !frame.includes(ownModulesFolder())) ?? '');
}

/** Node.js's native resources, except those that synchronous functions and the HTTP parser create. */
const NATIVE_RESOURCES = new Set(
  [...Object.keys(asyncHooks.asyncWrapProviders), 'Timeout', 'Immediate'].filter(
    (type) => !/^(PROMISE|ZLIB|DIRHANDLE|BLOBREADER|HTTPINCOMINGMESSAGE)$|REQUEST$/.test(type),
  ),
);

/**
 * Detects what the replaced functions miss, such as the work of a native addon, while asynchronous nodes run. Returns a
 * function that stops it.
 */
export function watchForNativeWork(): () => void {
  const hook = asyncHooks.createHook({
    init(_, type) {
      if (type === 'PROMISE' || currentNode() === undefined || !NATIVE_RESOURCES.has(type)) return;
      if (type !== 'Timeout' && type !== 'Immediate') noteViolation(`a real ${type} resource`, IO_ADVICE);
      else
        noteViolation(
          'a real timer',
          'a library has kept it from before Faultline was loaded; let Faultline import the system first',
        );
    },
  });
  hook.enable();
  return () => hook.disable();
}
