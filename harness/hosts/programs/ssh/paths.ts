/** Translates the harness's paths to those on a machine. */
import { resolve } from 'node:path';
import { escapeRegExp } from '../../../../platform/text/escape.ts';

export interface PathOptions {
  /** The run's folder on the machine. */
  readonly remoteFolder: string;
  /** The node's folder in the local run folder, which corresponds to `remoteFolder`. */
  readonly localFolder: string;
  readonly planFolder: string;
  /** Absolute paths. Each is copied to the same path below `upload/`, so relative references between them still work. */
  readonly uploads: readonly string[];
}

export function isInside(path: string, folder: string): boolean {
  return path === folder || path.startsWith(folder.endsWith('/') ? folder : `${folder}/`);
}

/** Returns a function that translates the paths in a text. Paths of anything that was not uploaded stay as they are. */
export function createPathTranslator({
  remoteFolder,
  localFolder,
  planFolder,
  uploads,
}: PathOptions): (text: string) => string {
  const roots = [localFolder, planFolder, ...uploads]
    .toSorted((a, b) => b.length - a.length)
    .map(escapeRegExp);
  // A path starts a word, or follows a separator, a short option such as `-I`, or `file://`.
  const paths = new RegExp(
    String.raw`(?<=^|[^\w./-]|(?:^|\s)-\w|file://)(?:${roots.join('|')})[^\s'",:;)<>|&]*`,
    'g',
  );
  return (text) =>
    text.replaceAll(paths, (found) => {
      const path = resolve(found);
      const slash = found.endsWith('/') ? '/' : '';
      if (isInside(path, remoteFolder)) return found;
      if (isInside(path, localFolder)) return remoteFolder + path.slice(localFolder.length) + slash;
      const isCopied = uploads.some((upload) => isInside(path, upload));
      return isCopied || (path === planFolder && uploads.length > 0)
        ? `${remoteFolder}/upload${path}${slash}`
        : found;
    });
}
