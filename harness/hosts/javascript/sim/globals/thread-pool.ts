/** Does at once what Node.js would do on another thread, and delivers the result in virtual time: cryptography, compression and WebAssembly. */
import nodeCrypto from 'node:crypto';
import zlib from 'node:zlib';
import type { RunningNode } from '../guard.ts';
import { refuseLayout } from '../sockets/layout.ts';
import { bytesOf } from './bytes-of.ts';
import { replace, replaceWith } from './replace.ts';
import { seededSignature } from './signatures.ts';
import { assertAsynchronous, startTimer } from './timers.ts';

/** Jobs take different times, so two of them can finish in either order, as they can on a thread pool. */
const JOB_MS = { min: 0.02, max: 0.5 } as const;
const MAX_CACHED_MODULES = 16;

/** The functions of `node:crypto` that take a callback. Each has a synchronous form, with or without the suffix `Sync`. */
const CRYPTO_JOBS =
  'pbkdf2 scrypt hkdf generateKeyPair generateKey generatePrime checkPrime argon2 diffieHellman decapsulate sign verify'.split(
    ' ',
  );

export const drawJobTime = (node: RunningNode): number =>
  JOB_MS.min + node.random() * (JOB_MS.max - JOB_MS.min);

function afterJob(node: RunningNode, callback: () => void): void {
  startTimer(node, drawJobTime(node), callback);
}

export function runJob<T>(node: RunningNode, compute: () => T): Promise<T> {
  return new Promise((resolve) => {
    const result = compute();
    afterJob(node, () => resolve(result));
  });
}

export function replaceCryptoJobs(): void {
  for (const name of CRYPTO_JOBS)
    replace(nodeCrypto, name, (node, args, original) => {
      const callback: unknown = args.at(-1);
      if (typeof callback !== 'function')
        return name === 'sign' ? seededSignature(original() as Buffer, args) : original();
      assertAsynchronous(node, `${name}() of node:crypto`);

      const compute = Reflect.get(nodeCrypto, `${name}Sync` in nodeCrypto ? `${name}Sync` : name);
      let results: unknown[];
      try {
        const result = compute(...args.slice(0, -1));
        results = name === 'generateKeyPair' ? [null, result.publicKey, result.privateKey] : [null, result];
      } catch (error) {
        // Node.js checks the arguments at once, and reports a failure of the work to the callback.
        if (error instanceof TypeError || error instanceof RangeError) throw error;
        results = [error];
      }
      return afterJob(node, () => callback(...results));
    });
}

interface ZlibHandle {
  writeSync(...args: unknown[]): void;
  onerror(...args: unknown[]): void;
}

/** All streams and callbacks of `node:zlib` end in the `write` of a native handle, which also has a synchronous form. */
export function replaceCompression(): void {
  const callbacks = new WeakMap<ZlibHandle, () => void>();

  for (const name of ['Inflate', 'BrotliCompress', 'BrotliDecompress', 'ZstdCompress', 'ZstdDecompress']) {
    const create = Reflect.get(zlib, `create${name}`) as
      | (() => zlib.Inflate & { _handle: object })
      | undefined;
    if (create === undefined) continue;
    const sample = create();
    const prototype = Object.getPrototypeOf(sample._handle) as object;
    sample.close();

    replaceWith(prototype, 'init', {
      apply(init, handle: ZlibHandle, args) {
        callbacks.set(
          handle,
          args.find((arg) => typeof arg === 'function'),
        );
        return Reflect.apply(init, handle, args);
      },
    });
    replace(prototype, 'write', (node, args, _, handle: ZlibHandle) => {
      const { onerror } = handle;
      let finish = callbacks.get(handle) ?? refuseLayout('node:zlib');
      handle.onerror = (...error) => void (finish = () => onerror.apply(handle, error));
      handle.writeSync(...args);
      handle.onerror = onerror;
      afterJob(node, () => finish.call(handle));
    });
  }
}

/** Node.js reads a blob's stream with real immediates. */
export function replaceBlobStreams(): void {
  replace(
    Blob.prototype,
    'stream',
    (_, __, ___, blob: Blob) =>
      new ReadableStream({
        type: 'bytes',
        async pull(controller) {
          if (blob.size > 0) controller.enqueue(new Uint8Array(await blob.arrayBuffer()));
          controller.close();
          controller.byobRequest?.respond(0);
        },
      }),
  );
}

interface WebAssemblyApi {
  readonly Module: new (bytes: unknown) => object;
  readonly Instance: new (module: object, imports: unknown) => object;
}

/** Compiled code has no state, so the nodes share it. Each has its own instances, and so its own memory. */
export function replaceWebAssembly(): void {
  const api = Reflect.get(globalThis, 'WebAssembly') as unknown as WebAssemblyApi | undefined;
  if (api === undefined) return;

  const compiled: { readonly bytes: Buffer; readonly module: object }[] = [];
  replaceWith(api, 'Module', {
    construct(target, args, newTarget) {
      const compile = (): object => Reflect.construct(target, args, newTarget) as object;
      if (args.length !== 1 || !(ArrayBuffer.isView(args[0]) || args[0] instanceof ArrayBuffer))
        return compile();

      const bytes = bytesOf(args[0]);
      const known = compiled.find((one) => one.bytes.equals(bytes));
      if (known !== undefined) return known.module;

      compiled.unshift({ bytes: Buffer.from(bytes), module: compile() });
      compiled.splice(MAX_CACHED_MODULES);
      return compiled[0]!.module;
    },
  });

  replace(api, 'compile', async (_, [bytes]) => new api.Module(bytes));
  replace(api, 'instantiate', async (_, [source, imports]) => {
    if (source instanceof api.Module) return new api.Instance(source, imports);
    // The imports are read later, and generated code relies on that.
    const module = await Promise.resolve(new api.Module(source));
    return { module, instance: new api.Instance(module, imports) };
  });
}
