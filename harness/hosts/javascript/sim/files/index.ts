/** Puts `node:fs` on simulated files. Node.js's own streams call the replaced functions, and so need no replacement. */
import fs from 'node:fs';
import { resolve } from 'node:path';
import { ownModulesFolder } from '../../../../../platform/node/built.ts';
import { usesRealFiles } from '../../../../../platform/node/real-files.ts';
import { functionNamesOf } from '../globals/outside.ts';
import { replaceWith } from '../globals/replace.ts';
import { assertAsynchronous } from '../globals/timers.ts';
import { currentNode, withFullStack } from '../guard.ts';
import { filesOutside } from '../loading.ts';
import { ownerOf } from '../outside-files.ts';
import { pathOf } from './arguments.ts';
import type { FileCalls } from './calls.ts';
import { wrongType } from './errors.ts';
import { FileHandle, withReadBuffer } from './file-handle.ts';
import { FUNCTIONS, writeFile, type FileFunction } from './functions.ts';
import { asPendingWrite } from './pending-writes.ts';
import { runAsPromise, runLater, runNow, type Steps } from './steps.ts';

type Form = (files: FileCalls, name: string, run: FileFunction, args: readonly unknown[]) => unknown;

/** These functions need no replacement, because they reach files only through replaced ones. */
const BUILT_ON_OTHERS = /^(glob(Sync)?|unwatchFile)$/;
/** Outside a node, these may use the real files until something has been changed. Node.js's loaders call them. */
const READS_BY_PATH = /^(readFile|readdir|readlink|realpath|l?stat|access|exists)(Sync)?$/;
const WITH_PROMISES: typeof FUNCTIONS = {
  ...FUNCTIONS,
  writeFile: writeFile('w', true),
  appendFile: writeFile('a', true),
};

/** The real file that Node.js's own `readFileSync` is reading. Its loaders call it, and it calls the replaced functions. */
let realDescriptor: number | undefined;

interface TemporaryEntry {
  readonly path: unknown;
  readonly fd: number;
  readonly removal: () => Steps;
}

const synchronous: Form = (files, name, run, args) => {
  const result = runNow(run(files, ...args));
  if (name !== 'mkdtempDisposable') return result;

  const { path, removal } = result as TemporaryEntry;
  const remove = (): void => void runNow(removal());
  return { path, remove, [Symbol.dispose]: remove };
};

const withCallback: Form = (files, name, run, given) => {
  const last = given.findLastIndex((arg) => arg !== undefined);
  const hasCallback = typeof given[last] === 'function';
  if (!hasCallback && name !== 'close') wrongType('cb', 'of type function', given[last]);
  const callback = (hasCallback ? given[last] : () => {}) as (...results: unknown[]) => void;

  const [file, ...rest] = hasCallback ? given.slice(0, last) : given;
  const args = name === 'read' ? withReadBuffer(rest) : rest;
  const steps = run(files, file, ...args);
  runLater(files, name === 'write' ? asPendingWrite(files, steps) : steps, (error, result) => {
    if (name === 'exists') callback(result);
    else if (/^(read|write)v?$/.test(name)) callback(error, result ?? 0, args[0]);
    else if (result === undefined) callback(error);
    else callback(null, result);
  });
};

const withPromise: Form = async (files, name, run, [file, ...rest]) => {
  const result = await runAsPromise(files, run(files, file instanceof FileHandle ? file.fd : file, ...rest));
  if (name === 'open') return new FileHandle(files, result as number);
  if (name !== 'mkstemp' && name !== 'mkdtempDisposable') return result;

  const { path, fd, removal } = result as TemporaryEntry;
  if (name === 'mkstemp') return { __proto__: null, path, handle: new FileHandle(files, fd) };
  const remove = async (): Promise<void> => void (await runAsPromise(files, removal()));
  return { __proto__: null, path, remove, [Symbol.asyncDispose]: remove };
};

export function replaceFiles(): void {
  replaceFunction(fs.realpathSync, 'native', 'realpathSync', synchronous);
  replaceFunction(fs.realpath, 'native', 'realpath', withCallback);
  for (const name of functionNamesOf(fs)) {
    if (/^create\w+Stream$/.test(name)) replaceStream(name);
    else if (name === 'openAsBlob') replaceFunction(fs, name, name, withPromise);
    else replaceFunction(fs, name, name, name.endsWith('Sync') ? synchronous : withCallback);
  }
  // Node.js defines these two when they are first read.
  for (const name of ['opendir', 'opendirSync'])
    replaceFunction(fs, name, name, name === 'opendir' ? withCallback : synchronous);
  for (const name of functionNamesOf(fs.promises)) replaceFunction(fs.promises, name, name, withPromise);
  replacePeriodicFlush();
}

/** `Utf8Stream` has kept the real `setInterval`. */
function replacePeriodicFlush(): void {
  replaceWith(fs, 'Utf8Stream', {
    construct(target, args, newTarget) {
      const { periodicFlush } = Object(args[0]) as { readonly periodicFlush?: number };
      if (currentNode() === undefined || !(periodicFlush! > 0))
        return Reflect.construct(target, args, newTarget) as object;

      const stream = Reflect.construct(
        target,
        [{ ...args[0], periodicFlush: 0 }],
        newTarget,
      ) as fs.Utf8Stream;
      const timer = setInterval(() => stream.flush(() => undefined), periodicFlush).unref();
      stream.once('close', () => clearInterval(timer));
      return Object.defineProperty(stream, 'periodicFlush', { value: periodicFlush });
    },
  });
}

function replaceFunction(owner: object, key: string, fullName: string, form: Form): void {
  if (BUILT_ON_OTHERS.test(fullName)) return;
  const name = fullName.replace(/Sync$/, '');
  const run = (form === withPromise ? WITH_PROMISES : FUNCTIONS)[name];
  const apiName = `${fullName}() of node:fs${form === withPromise ? '/promises' : ''}`;

  replaceWith(owner, key, {
    apply(original, self, args) {
      const files = filesFor(fullName, args);
      if (fullName === 'closeSync' && args[0] === realDescriptor) realDescriptor = undefined;
      if (files === undefined) return Reflect.apply(original, self, args);
      if (run === undefined) return files.user.refuse(apiName);

      const opener = fullName === 'openSync' ? openingModule(args) : undefined;
      if (opener === 'fs') return (realDescriptor = Reflect.apply(original, self, args) as number);
      // A failed `assert(x)` would quote its source file, in which the translated code's column is another expression.
      if (opener === 'assert') throw new Error('the source is not available');

      if (form !== synchronous) beforeAsynchronousCall(apiName);
      return form(files, name, run, args);
    },
  });
}

function replaceStream(name: string): void {
  replaceWith(fs, name, {
    apply(original, self, [path, options]) {
      beforeAsynchronousCall(`${name}() of node:fs`);
      const handle: unknown = options?.fd;
      return Reflect.apply(original, self, [
        path,
        handle instanceof FileHandle ? { ...options, ...handle.streamOptions() } : options,
      ]);
    },
  });
}

function beforeAsynchronousCall(apiName: string): void {
  const node = currentNode();
  if (node !== undefined) assertAsynchronous(node, apiName);
}

/** Returns undefined if the call is for the real files. */
function filesFor(name: string, [file, options]: readonly unknown[]): FileCalls | undefined {
  if (usesRealFiles() || (realDescriptor !== undefined && file === realDescriptor)) return undefined;
  const owner = (typeof file === 'number' ? ownerOf(file) : undefined) ?? currentNode()?.files;
  if (owner !== undefined) return owner;

  const files = filesOutside();
  const { flag = 'r' } = Object(options) as { flag?: unknown };
  const onlyReads = READS_BY_PATH.test(name) && typeof file !== 'number' && flag === 'r';
  const isHarmless =
    /^(watch|openAsBlob)/.test(name) || (onlyReads && files?.volume.tree.hasChanges === false);
  if (isHarmless && name.startsWith('readFile') && (typeof file === 'string' || file instanceof URL))
    files?.volume.existingData.noteRead(resolve(pathOf(file)));
  return isHarmless ? undefined : files;
}

/** Returns the module of Node.js that is opening a file for reading, if one is. */
function openingModule([, flags, mode]: readonly unknown[]): string | undefined {
  if (flags !== 'r' || mode !== 0o666) return undefined;

  const frames = withFullStack(() => new Error()).stack?.split('\n') ?? [];
  const caller = frames.slice(1).find((frame) => !frame.includes(ownModulesFolder()));
  return /[ (]node:(?:internal\/)?(\w+)/.exec(caller ?? '')?.[1];
}
