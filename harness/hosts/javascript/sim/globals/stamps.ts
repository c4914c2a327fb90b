/** The objects to which Node.js gives a time or a random ID through its own copies of the clock and the generator. */
import buffer from 'node:buffer';
import zlib from 'node:zlib';
import { currentNode } from '../guard.ts';
import { perNode } from './realm.ts';
import { replace, replaceWith } from './replace.ts';

/** The format of ZIP has no odd seconds. */
const ZIP_TIME_STEP_MS = 2000;

const blobsOf = perNode(() => new Map<string, Blob>());

export function replaceStamps(): void {
  replaceWith(buffer, 'File', {
    construct(target, args, newTarget) {
      const [parts, name, options] = args;
      const isStamped = currentNode() !== undefined && args.length > 1 && options?.lastModified === undefined;
      const stamped = [
        parts,
        name,
        { type: options?.type, endings: options?.endings, lastModified: Date.now() },
      ];
      return Reflect.construct(target, isStamped ? stamped : args, newTarget) as object;
    },
  });
  Object.defineProperty(globalThis, 'File', { value: buffer.File, writable: true, configurable: true });
  buffer.File.prototype.constructor = buffer.File;

  replace(URL, 'createObjectURL', (node, [blob], original) => {
    if (!(blob instanceof Blob)) return original();
    const url = `blob:nodedata:${crypto.randomUUID()}`;
    blobsOf(node).set(url, blob);
    return url;
  });
  replace(URL, 'revokeObjectURL', (node, [url]) => void blobsOf(node).delete(String(url)));
  replace(buffer, 'resolveObjectURL', (node, [url]) => blobsOf(node).get(String(url)));

  // Archives use the class from which the exported one inherits.
  const exported = (Reflect.get(zlib, 'ZipEntry') ?? {}) as object;
  for (const owner of [exported, Object.getPrototypeOf(exported) as object])
    for (const name of ['create', 'createSync', 'createStream', 'createSymlink']) stampEntry(owner, name);
}

function stampEntry(owner: object, name: string): void {
  replace(owner, name, (_, [file, contents, options], original) => {
    const modified = options?.modified ?? new Date(Date.now() - (Date.now() % ZIP_TIME_STEP_MS));
    return original([file, contents, { ...options, modified }]);
  });
}
