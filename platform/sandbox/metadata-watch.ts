/** Finds the changes that Landlock cannot prevent: those of a file's mode, owner and times. */
import { lstatSync, readdirSync, type Stats } from 'node:fs';
import { join } from 'node:path';

/** The files nearest to the roots come first, so a huge tree costs a run a bounded time. */
const MAX_FILES = 20_000;
const SKIPPED_NAMES = ['.git', 'node_modules'];

/** Returns a function that lists the files below `roots`, but not below `skipped`, that have had such a change since. */
export function watchMetadata(roots: readonly string[], skipped: readonly string[]): () => readonly string[] {
  const before = new Map<string, Stats>();
  const paths = new Set(roots);
  for (const path of paths) {
    const stats = attempt(() => lstatSync(path));
    if (stats === undefined || skipped.includes(path)) continue;
    before.set(path, stats);
    for (const name of (stats.isDirectory() && attempt(() => readdirSync(path))) || [])
      if (paths.size < MAX_FILES && !SKIPPED_NAMES.includes(name)) paths.add(join(path, name));
  }

  return () =>
    [...before].flatMap(([path, old]) => {
      const now = attempt(() => lstatSync(path));
      // A confined process cannot replace a file or change its size, so someone else has.
      if (now?.ino !== old.ino || (now.isFile() && now.size !== old.size)) return [];
      const wasTouched = now.isFile() && now.mtimeMs !== old.mtimeMs;
      return wasTouched || now.mode !== old.mode || now.uid !== old.uid || now.gid !== old.gid ? path : [];
    });
}

function attempt<Result>(read: () => Result): Result | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}
