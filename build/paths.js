/** The folders of the build. */
import { join, relative, sep } from 'node:path';

export const ROOT = join(import.meta.dirname, '..');
export const DIST = join(ROOT, 'dist');
export const BUNDLED = join(DIST, 'bundled');

/** Returns the path of `file` relative to `folder`, with forward slashes. */
export const relativePath = (folder, file) => relative(folder, file).split(sep).join('/');
