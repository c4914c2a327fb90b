/** Digests of what must match on client and worker for a seed to produce the same run: the plan and the user's system. */
import { createHash } from 'node:crypto';
import { existsSync, readFileSync, readdirSync, statSync } from 'node:fs';
import { dirname, join, relative, resolve, sep } from 'node:path';
import { stringifyPlan, type Plan } from '../../../plan/index.ts';

/** Files that are not published or do not affect a run. */
const EXCLUDED_FILES = /\.test\.|\.d\.[cm]?ts$|^(fixtures|testing|bench|node_modules)$/;
const RELATIVE_IMPORT = /\b(?:from|import|require)\s*\(?\s*['"](\.\.?\/[^'"\n]*)['"]/g;
/** Suffixes that a path given to `require` may omit. */
const MODULE_SUFFIXES = ['', '.js', '.json', '/index.js'];

/**
 * Hashes the code in a folder recursively or, for a file, the code files beside it. Also hashes every file that this code
 * imports by a relative path. The subfolders beside a file are not hashed whole, because they may hold results.
 */
export function digestOf(path: string): string {
  const isFolder = statSync(path, { throwIfNoEntry: false })?.isDirectory() === true;
  const root = resolve(isFolder ? path : dirname(path));
  const hash = createHash('sha256');
  // A Set also iterates over the items that are added during the loop.
  const files = new Set(listCodeFiles(root, isFolder));
  for (const file of files) {
    const content = readFileSync(file);
    hash.update(relative(root, file).replaceAll(sep, '/')).update(content);
    for (const [, specifier] of content.toString().matchAll(RELATIVE_IMPORT)) {
      const imported = MODULE_SUFFIXES.map((ending) => resolve(dirname(file), specifier!) + ending).find(
        isFile,
      );
      if (imported !== undefined) files.add(imported);
    }
  }
  return hash.digest('hex').slice(0, 8);
}

function listCodeFiles(folder: string, isRecursive: boolean): string[] {
  return readdirSync(folder, { withFileTypes: true })
    .filter(({ name }) => !EXCLUDED_FILES.test(name))
    .sort((a, b) => (a.name < b.name ? -1 : 1))
    .flatMap((entry) => {
      const path = join(folder, entry.name);
      if (entry.isDirectory()) return isRecursive ? listCodeFiles(path, true) : [];
      return /\.([cm]?js|ts)$/.test(entry.name) ? [path] : [];
    });
}

function isFile(path: string): boolean {
  return existsSync(path) && statSync(path).isFile();
}

/** Hashes the resolved plan, regardless of how its file is formatted. */
export function digestOfPlan(plan: Plan): string {
  return createHash('sha256').update(stringifyPlan(plan, process.cwd())).digest('hex').slice(0, 8);
}
