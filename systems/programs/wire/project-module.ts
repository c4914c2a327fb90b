/** Loads optional client libraries, which users install in their own project. */
import { createRequire } from 'node:module';
import { join } from 'node:path';

/**
 * Loads the package `name` from the user's project. Throws an error with installation instructions if loading fails.
 * `whose` names the system in that error.
 */
export function requireFromProject(
  name: string,
  whose: string,
  load: (require: (path: string) => unknown) => unknown,
): unknown {
  try {
    return load(createRequire(join(process.cwd(), 'package.json')));
  } catch {
    throw new Error(`clients of ${whose} need its client library: npm install ${name}`);
  }
}
