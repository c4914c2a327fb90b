/**
 * Locates the built JavaScript of a module. Child processes and worker threads always start from the build, even if
 * their parent runs from TypeScript source in a test.
 *
 * The package contains only the bundle (`build/bundle.js`), which Node.js loads in a third of the time that the compiled
 * modules take. In a checkout, the compiled modules are used while the bundle is out of date.
 */
// Use `require`: an `import` of a built-in module evaluates all its lazy exports, which costs every command several
// milliseconds.
const { statSync } = process.getBuiltinModule('node:fs');
const { fileURLToPath } = process.getBuiltinModule('node:url');

const packageRoot = new URL(import.meta.url.endsWith('.js') ? '../../../' : '../../', import.meta.url);
const distFolder = new URL('dist/', packageRoot);

/**
 * `name` is a module's path relative to the folder of `importerUrl`, which is the caller's `import.meta.url`. Write it as a
 * string literal: the build finds the entry points of the bundle by these calls.
 */
export function builtModule(importerUrl: string, name: string): URL {
  return bundledFile(`${name.split('/').at(-1)}.js`) ?? compiledFile(importerUrl, `${name}.js`);
}

/** Locates a file as the compiler wrote it. It must be listed under `files` in `package.json`. */
export function compiledFile(importerUrl: string, path: string): URL {
  if (importerUrl.endsWith('.js')) return new URL(`./${path}`, importerUrl);
  return new URL(`./${path}`, new URL(importerUrl.slice(packageRoot.href.length), distFolder));
}

/** Returns the path of a file or folder of the package, such as `plans`. */
export function packagePath(path: string): string {
  return fileURLToPath(new URL(path, packageRoot));
}

/** Returns the folder of Faultline's own modules, with a final separator: `dist/`, or the repository under test. */
export function ownModulesFolder(): string {
  return fileURLToPath(import.meta.url.endsWith('.js') ? distFolder : packageRoot);
}

/** Returns the folder of the code that child processes and worker threads run. */
export function codeFolder(): string {
  return fileURLToPath(new URL(bundledFile('start.js') === undefined ? '.' : 'bundled/', distFolder));
}

/** Returns a digest of Faultline's code, which distinguishes builds of one version. */
export function codeDigest(): string {
  const { readFileSync } = process.getBuiltinModule('node:fs');
  const written = bundledFile('digest.txt');
  if (written !== undefined) return readFileSync(written, 'utf8');
  // The compiler's record has a hash of every source file.
  const record = readFileSync(new URL('.tsbuildinfo', distFolder));
  return process
    .getBuiltinModule('node:crypto')
    .createHash('sha256')
    .update(record)
    .digest('hex')
    .slice(0, 8);
}

/** Returns the file if it exists and is no older than any `.tsbuildinfo`. Published packages lack those files. */
function bundledFile(name: string): URL | undefined {
  const file = new URL(`bundled/${name}`, distFolder);
  const modifiedAt = modificationTime(file);
  if (modifiedAt === undefined) return undefined;
  const records = ['.tsbuildinfo', '../checkers/porcupine/dist/.tsbuildinfo'];
  return records.every((record) => modifiedAt >= (modificationTime(new URL(record, distFolder)) ?? 0))
    ? file
    : undefined;
}

function modificationTime(file: URL): number | undefined {
  return statSync(fileURLToPath(file), { throwIfNoEntry: false })?.mtimeMs;
}
