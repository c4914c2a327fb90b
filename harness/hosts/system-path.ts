/** Recognizes, resolves and formats the paths by which a plan names a user's module. */
import { realpathSync } from 'node:fs';
import { relative, resolve, sep } from 'node:path';
import { fileURLToPath } from 'node:url';

/** Matches a path (`./…`, `../…`, `/…`) or a `file:` URL. */
export const SYSTEM_PATH_PATTERN = /^\.{0,2}[\\/]|^[A-Za-z]:[\\/]|^file:/;

/** Whether a plan's `system.name` is a path rather than a name. */
export function isSystemPath(name: string): boolean {
  return SYSTEM_PATH_PATTERN.test(name);
}

/** Resolves a system path against `folder`. Returns the name of a built-in system unchanged. */
export function resolveSystemPath(name: string, folder: string): string {
  if (!isSystemPath(name)) return name;
  try {
    return name.startsWith('file:') ? fileURLToPath(name) : resolve(realFolder(folder), name);
  } catch {
    return name; // not a valid file URL; loading reports the error
  }
}

/**
 * Returns the system path to write into a file in `folder`. The path is relative if both are below the working
 * directory, so that a project can be moved along with its results, and absolute otherwise.
 */
export function systemPathFor(name: string, folder: string): string {
  if (!isSystemPath(name)) return name;
  const cwdPrefix = realFolder('.') + sep;
  const from = realFolder(folder);
  if (!`${name}${sep}`.startsWith(cwdPrefix) || !`${from}${sep}`.startsWith(cwdPrefix)) return name;
  const path = relative(from, name).replaceAll(sep, '/');
  return path.startsWith('../') ? path : `./${path}`;
}

/** Resolves symlinks such as `results/latest`, because relative paths are relative to the real folder. */
function realFolder(folder: string): string {
  try {
    return realpathSync(folder);
  } catch {
    return resolve(folder);
  }
}

/** Returns the system path for display, relative to the working directory if it is below it. */
export function systemDisplayPath(name: string): string {
  return systemPathFor(name, process.cwd());
}
