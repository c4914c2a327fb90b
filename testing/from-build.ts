/**
 * Makes tests import the built modules instead of their sources. Vitest would transform each source file and route
 * every imported name through a getter, which slows down both start-up and simulations.
 */
import { execSync } from 'node:child_process';
import { readdirSync, statSync } from 'node:fs';
import { dirname, join, relative, sep } from 'node:path';
import type { Plugin } from 'vitest/config';

const ROOT = join(import.meta.dirname, '..');
const SOURCE_FOLDERS = [
  'history',
  'platform',
  'tracer',
  'harness',
  'systems',
  'checkers',
  'nemesis',
  'workloads',
  'bench',
];
const PORCUPINE_FOLDER = 'checkers/porcupine';
/** Tests run from source. So do the test helpers of the harness and below, which find fixtures relative to their own location. */
const RUN_FROM_SOURCE_PATTERN = /\.test\.tsx?$|^testing\/|^(harness|platform|tracer)\/(.*\/)?testing\//;

const isBuilt = (file: string): boolean => /\.c?tsx?$/.test(file) && !RUN_FROM_SOURCE_PATTERN.test(file);

export const resolveFromBuildPlugin: Plugin = {
  name: 'from-build',
  enforce: 'pre',
  resolveId(source, importer) {
    if (importer === undefined || !source.startsWith('.')) return undefined;
    const file = relative(ROOT, join(dirname(importer), source)).replaceAll(sep, '/');
    if (!SOURCE_FOLDERS.includes(file.split('/')[0]!) || !isBuilt(file)) return undefined;
    const built = file.startsWith(PORCUPINE_FOLDER) ? file.replace('/src/', '/dist/') : `dist/${file}`;
    return join(ROOT, built.replace(/tsx?$/, 'js'));
  },
};

const modificationTime = (file: string): number =>
  statSync(join(ROOT, file), { throwIfNoEntry: false })?.mtimeMs ?? 0;

/** Vitest's global setup: builds if a source file is newer than the build, so that tests never run outdated code. */
export function setup(): void {
  const built = modificationTime('dist/bundled/precompiled.json');
  const sources = SOURCE_FOLDERS.flatMap((folder) =>
    readdirSync(join(ROOT, folder), { recursive: true, encoding: 'utf8' }).map((file) => `${folder}/${file}`),
  ).filter((file) => isBuilt(file) && !/\/(dist|node_modules)\//.test(file));
  if (sources.some((file) => modificationTime(file) > built))
    execSync('npm run --silent build', { cwd: ROOT, stdio: 'inherit' });
}
