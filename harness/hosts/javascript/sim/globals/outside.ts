/**
 * Refuses what happens outside the simulation, and so ends at a time that no seed determines: files, sockets, other
 * processes, and work on Node.js's thread pool. Synchronous systems may call the synchronous forms.
 */
import asyncHooks from 'node:async_hooks';
import childProcess from 'node:child_process';
import nodeCrypto from 'node:crypto';
import dgram from 'node:dgram';
import dns from 'node:dns';
import fs from 'node:fs';
import net from 'node:net';
import workerThreads from 'node:worker_threads';
import zlib from 'node:zlib';
import { ownModulesFolder } from '../../../../../platform/node/built.ts';
import { currentNode, noteViolation, refuse, runAsHarness, withFullStack } from '../guard.ts';
import { replace, replaceWith, type InNode } from './replace.ts';

const IO_ADVICE =
  "use the node's own messages and storage, or run the program unchanged on the host `lockstep`";
const POOL_ADVICE =
  'it runs on another thread, so use a synchronous function, or run the program on the host `lockstep`';

const CRYPTO_JOBS = [
  'pbkdf2',
  'scrypt',
  'hkdf',
  'generateKeyPair',
  'generateKey',
  'generatePrime',
  'sign',
  'verify',
];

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

  replace(net.Socket.prototype, 'connect', refusal('a socket'));
  replace(net.Server.prototype, 'listen', refusal('a server socket'));
  replace(dgram, 'createSocket', refusal('a UDP socket'));
  replace(globalThis, 'fetch', refusal('fetch()'));
  replaceWith(workerThreads, 'Worker', {
    construct: (target, args, newTarget) =>
      currentNode()
        ? refuse('a worker thread', IO_ADVICE)
        : (Reflect.construct(target, args, newTarget) as object),
  });

  for (const name of functionNamesOf(zlib).filter((name) => !/Sync$|^crc32$/.test(name)))
    replace(zlib, name, () => refuse(`${name}() of node:zlib`, POOL_ADVICE));
  for (const name of CRYPTO_JOBS)
    replace(nodeCrypto, name, (_, args, original) =>
      typeof args.at(-1) === 'function' ? refuse(`${name}() of node:crypto`, POOL_ADVICE) : original(),
    );
  for (const name of functionNamesOf(Object.getPrototypeOf(crypto.subtle) as object))
    replace(crypto.subtle, name, () => refuse(`crypto.subtle.${name}()`, POOL_ADVICE));
  for (const name of ['compile', 'instantiate'])
    replace(Reflect.get(globalThis, 'WebAssembly') as object, name, (_, __, original) =>
      isCalledByNodeJs()
        ? runAsHarness(original)
        : refuse(
            `WebAssembly.${name}()`,
            'it runs on another thread, so await it at the top level of the module',
          ),
    );
}

/** Leaves out classes, and accessors, which may load further modules. */
function functionNamesOf(owner: object): readonly string[] {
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
    // A failed `assert(x)` would quote its source file, in which the translated code's column is another expression. It can do without.
    if (apiName.startsWith('openSync(') && isCalledByNodeJs()) throw new Error('the source is not available');

    const isAllowed = isSynchronous && (!node.isAsynchronous || node.isLoading || isCalledByNodeJs());
    return isAllowed ? runAsHarness(original) : refuse(apiName, IO_ADVICE);
  };
}

/** `require.resolve` reads files, and the first use of `Headers` compiles Node.js's HTTP parser. */
function isCalledByNodeJs(): boolean {
  const frames =
    withFullStack(() => new Error())
      .stack?.split('\n')
      .slice(1) ?? [];
  return /[ (]node:/.test(frames.find((frame) => !frame.includes(ownModulesFolder())) ?? '');
}

/** Node.js's native resources, except those that synchronous functions create too. */
const NATIVE_RESOURCES = new Set(
  [...Object.keys(asyncHooks.asyncWrapProviders), 'Timeout', 'Immediate'].filter(
    (type) => !/^(PROMISE|ZLIB|DIRHANDLE|BLOBREADER)$|^(?!HTTP).*REQUEST$/.test(type),
  ),
);

/**
 * Detects what the replaced functions miss, such as a `MessageChannel` or a native addon, while asynchronous nodes run. Returns a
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
