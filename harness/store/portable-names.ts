/** File names that Windows accepts. GitHub refuses a whole artifact if one of its names is not such a name. */
import { existsSync, readdirSync, renameSync } from 'node:fs';
import { join } from 'node:path';

export function portableName(name: string): string {
  return name.replace(
    /[":<>|*?\r\n]/g,
    (character) => `%${Buffer.from(character).toString('hex').toUpperCase()}`,
  );
}

/** Renames the entries below `folder`. Follows no links, and replaces no file. */
export function makeNamesPortable(folder: string): void {
  try {
    for (const entry of readdirSync(folder, { withFileTypes: true })) {
      const path = join(folder, entry.name);
      if (entry.isDirectory()) makeNamesPortable(path);
      const portable = join(folder, portableName(entry.name));
      if (portable !== path && !existsSync(portable)) renameSync(path, portable);
    }
  } catch {
    // A folder that is missing, or that a node has closed, must not cost the run its verdict.
  }
}
