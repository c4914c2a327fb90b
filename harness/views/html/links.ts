/** The addresses by which a page refers to files and other pages. They differ between a saved page and `serve`. */
import { existsSync } from 'node:fs';
import { dirname, join, relative, resolve, sep } from 'node:path';

export const REPORT_FILE = 'report.html';

/** Paths are absolute. A result is undefined if the reader could not open the target. */
export interface Links {
  /** The list of all results. */
  readonly home?: string;
  file(path: string): string | undefined;
  /** The listing of a folder. */
  folder(path: string): string | undefined;
  /** The page of a run folder. */
  run(path: string): string | undefined;
}

/** Returns the links of a page that is saved as `page`. They are relative, so they survive a move of the results. */
export function linksForSavedPage(page: string): Links {
  const to = (path: string): string => `./${urlPath(relative(dirname(resolve(page)), path))}`;
  return {
    file: to,
    folder: to,
    run: (path) => (existsSync(join(path, REPORT_FILE)) ? to(join(path, REPORT_FILE)) : undefined),
  };
}

export function urlPath(path: string): string {
  return path.split(sep).map(encodeURIComponent).join('/');
}
