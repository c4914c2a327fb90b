/** Finds the source files that test runners name. Each file is read once, so an edit does not affect a running search. */
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { basename, isAbsolute, join, resolve } from 'node:path';

/** Bounds the search in a working directory that is not a project. */
const MAX_ENTRIES = 200_000;
const MAX_FILE_BYTES = 4 << 20;
const SKIPPED_FOLDER = /^(?:\..*|node_modules|target|vendor|site-packages|results)$/;

export class ProjectFiles {
  readonly cwd: string;
  readonly #contents = new Map<string, readonly string[]>();
  #pathsByName: Map<string, string[]> | undefined;

  constructor(cwd: string) {
    this.cwd = cwd;
  }

  /**
   * Returns the file that a runner calls `name`, which may be relative to an unknown folder. Among files with the same
   * end of their paths, prefers one that contains `word`.
   */
  find(name: string, word = ''): string | undefined {
    const direct = resolve(this.cwd, name);
    if (isAbsolute(name) && existsSync(direct)) return direct;
    const hasWord = (path: string): boolean => this.lines(path).some((line) => line.includes(word));
    if (existsSync(direct) && (name.includes('/') || hasWord(direct))) return direct;
    const wanted = name.split('/').reverse();
    const commonEnd = (path: string): number => {
      const parts = path.split('/').reverse();
      return parts.findIndex((part, at) => part !== wanted[at]);
    };
    return (this.#index().get(basename(name)) ?? []).toSorted(
      (one, other) => commonEnd(other) - commonEnd(one) || Number(hasWord(other)) - Number(hasWord(one)),
    )[0];
  }

  withExtension(extension: string): readonly string[] {
    return [...this.#index()].flatMap(([name, paths]) => (name.endsWith(extension) ? paths : []));
  }

  /** Returns no lines for a file that is missing, unreadable or too large for a source file. */
  lines(path: string): readonly string[] {
    return this.#contents.getOrInsertComputed(path, () => readSource(path)?.split('\n') ?? []);
  }

  /** Lists the files by name, the least deeply nested first. */
  #index(): ReadonlyMap<string, readonly string[]> {
    if (this.#pathsByName !== undefined) return this.#pathsByName;
    const paths = (this.#pathsByName = new Map<string, string[]>());
    const folders = [this.cwd];
    let count = 0;
    for (const folder of folders) {
      if (count > MAX_ENTRIES) break;
      for (const entry of listFolder(folder)) {
        count++;
        const path = join(folder, entry.name);
        if (entry.isFile() && paths.has(entry.name)) paths.get(entry.name)!.push(path);
        else if (entry.isFile()) paths.set(entry.name, [path]);
        else if (entry.isDirectory() && !SKIPPED_FOLDER.test(entry.name)) folders.push(path);
      }
    }
    return paths;
  }
}

export function readSource(path: string): string | undefined {
  try {
    const stat = statSync(path);
    return stat.isFile() && stat.size <= MAX_FILE_BYTES ? readFileSync(path, 'utf8') : undefined;
  } catch {
    return undefined;
  }
}

function listFolder(folder: string) {
  try {
    return readdirSync(folder, { withFileTypes: true }).sort((one, other) =>
      one.name < other.name ? -1 : 1,
    );
  } catch {
    return [];
  }
}
