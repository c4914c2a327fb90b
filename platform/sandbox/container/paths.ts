/** Resolves paths as a process sees them whose root is another folder. */
import { lstatSync, readlinkSync } from 'node:fs';

/** The kernel's limit. */
const MAX_LINKS = 40;

/**
 * Returns the path on the machine that `path` refers to below `root`. Symbolic links and `..` never lead out of `root`.
 * Missing parts of the path are kept.
 */
export function resolveBelow(root: string, path: string): string {
  const resolved: string[] = [];
  const pending = path.split('/');
  let links = 0;
  for (let name = pending.shift(); name !== undefined; name = pending.shift()) {
    if (name === '..') resolved.pop();
    if (name === '' || name === '.' || name === '..') continue;
    const file = [root, ...resolved, name].join('/');
    if (!isLink(file)) {
      resolved.push(name);
      continue;
    }
    if (++links > MAX_LINKS) throw new Error(`too many symbolic links in ${path}`);
    const target = readlinkSync(file);
    if (target.startsWith('/')) resolved.length = 0;
    pending.unshift(...target.split('/'));
  }
  return [root, ...resolved].join('/');
}

/** Returns whether `path` is `folder` or lies below it. */
export function isBelow(path: string, folder: string): boolean {
  return path === folder || path.startsWith(folder.endsWith('/') ? folder : `${folder}/`);
}

function isLink(file: string): boolean {
  try {
    return lstatSync(file).isSymbolicLink();
  } catch {
    return false;
  }
}
