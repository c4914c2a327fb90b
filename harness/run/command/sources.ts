/** Tells whether the sources of a build have changed. The products cannot, because they differ from machine to machine. */
import { createHash } from 'node:crypto';
import { existsSync, readdirSync, type Dirent } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { SUMMARY_FILE, hashOfFile } from '../../../tracer/index.ts';

const MANIFESTS = ['go.work', 'go.mod', 'Cargo.toml'];
const SOURCE_FILE = /\.(?:go|rs|c|cc|cpp|h|hpp|s|S)$|^(?:go\.(?:mod|work)|Cargo\.toml)$/;
/** Marks a folder of build products, such as Cargo's `target`. */
const CACHE_TAG = 'CACHEDIR.TAG';
const SKIPPED_FOLDER = /^(?:\..*|node_modules)$/;

/** Returns a digest of the Go, Rust and C sources of the module or workspace around `folder`. */
export function digestOfSources(folder: string): string {
  const root = outermostModule(folder) ?? folder;
  const hash = createHash('sha256');
  for (const file of sourceFiles(root)) hash.update(`${relative(root, file)}\0${hashOfFile(file)}\0`);
  return hash.digest('hex').slice(0, 16);
}

/** Does not look above the root of a Git work tree. */
function outermostModule(folder: string): string | undefined {
  const isTop = folder === dirname(folder) || existsSync(join(folder, '.git'));
  const outer = isTop ? undefined : outermostModule(dirname(folder));
  return outer ?? (MANIFESTS.some((name) => existsSync(join(folder, name))) ? folder : undefined);
}

function* sourceFiles(folder: string): Generator<string> {
  for (const entry of entriesOf(folder)) {
    const path = join(folder, entry.name);
    if (!entry.isDirectory()) {
      if (SOURCE_FILE.test(entry.name)) yield path;
    } else if (!SKIPPED_FOLDER.test(entry.name) && !isOutputFolder(path)) yield* sourceFiles(path);
  }
}

/** The folder of a seed may have sources that the seed wrote. */
const isOutputFolder = (path: string): boolean =>
  existsSync(join(path, CACHE_TAG)) || existsSync(join(path, SUMMARY_FILE));

function entriesOf(folder: string): readonly Dirent[] {
  try {
    return readdirSync(folder, { withFileTypes: true }).sort((one, other) =>
      one.name < other.name ? -1 : 1,
    );
  } catch {
    return []; // the compiler cannot read it either
  }
}
