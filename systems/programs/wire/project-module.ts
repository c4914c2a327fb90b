/** Loads optional client libraries, which users install in their own project. */
import { createRequire } from 'node:module';
import { join } from 'node:path';

/**
 * Loads the package `name` from the user's project. Throws an error with installation instructions if loading fails.
 * `systemName` names the system in that error.
 */
export function requireFromProject(
  name: string,
  systemName: string,
  load: (require: (path: string) => unknown) => unknown,
): unknown {
  try {
    return load(createRequire(join(process.cwd(), 'package.json')));
  } catch {
    throw new Error(`clients of ${systemName} need its client library: npm install ${name}`);
  }
}
