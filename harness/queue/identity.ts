/**
 * Digests of what must match on client and worker for a seed to produce the same run: the exact Faultline build and the
 * files of the user's system.
 */
import { createHash } from 'node:crypto';
import { readFileSync, readdirSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { builtModule } from '../built.ts';
import { stringifyPlan, type Plan } from '../plan/index.ts';
import { version } from '../runner/environment.ts';

/** Files that are not published or do not affect a run. */
const LEFT_OUT = /\.test\.|\.d\.[cm]?ts$|^(fixtures|testing|bench|node_modules)$/;

let known: string | undefined;

/** Returns the version with a code digest, such as `0.1.0 (3f2a9c41)`, to distinguish builds of one version. */
export function programVersion(): string {
  const folder = dirname(fileURLToPath(builtModule(import.meta.url, 'identity')));
  return (known ??= `${version()} (${digestOf(join(folder, '../..'))})`);
}

/** Hashes the code in a folder recursively. For a file, hashes the code files in the same folder. */
export function digestOf(path: string): string {
  const isFolder = statSync(path, { throwIfNoEntry: false })?.isDirectory() === true;
  const hash = createHash('sha256');
  const add = (at: string, name: string): void => {
    for (const entry of readdirSync(at, { withFileTypes: true }).sort((a, b) => (a.name < b.name ? -1 : 1))) {
      if (LEFT_OUT.test(entry.name)) continue;
      const inner = `${name}/${entry.name}`;
      if (entry.isDirectory() && isFolder) add(join(at, entry.name), inner);
      else if (/\.([cm]?js|ts)$/.test(entry.name))
        hash.update(inner).update(readFileSync(join(at, entry.name)));
    }
  };
  add(isFolder ? path : dirname(path), '');
  return hash.digest('hex').slice(0, 8);
}

/** Hashes the resolved plan, regardless of how its file is formatted. */
export function digestOfPlan(plan: Plan): string {
  return createHash('sha256').update(stringifyPlan(plan, process.cwd())).digest('hex').slice(0, 8);
}
