/**
 * Locates the built JavaScript of a module. Child processes and worker threads always start from the build, even if
 * their parent runs from TypeScript source in a test.
 *
 * Frequently started programs are also bundled into a few files each (`bundle.js`), because Node.js takes three times
 * as long to load their modules individually.
 */
import { statSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

const root = new URL('../', import.meta.url);
const dist = import.meta.url.endsWith('.js') ? root : new URL('dist/', root);

/** `name` is a module in the folder of `beside`, the caller's `import.meta.url`. */
export function builtModule(beside: string, name: string, extension = '.js'): URL {
  const bundle = new URL(`bundled/${name}${extension}`, dist);
  if (isCurrent(bundle)) return bundle;
  if (beside.endsWith('.js')) return new URL(`./${name}${extension}`, beside);
  const place = beside.slice(root.href.length);
  return new URL(`./${name}${extension}`, new URL(place, dist));
}

/** Returns whether the bundle exists and is no older than any `.tsbuildinfo`. Published packages lack those files. */
function isCurrent(bundle: URL): boolean {
  const made = changed(bundle);
  if (made === undefined) return false;
  const notes = ['.tsbuildinfo', '../checkers/porcupine/dist/.tsbuildinfo'];
  return notes.every((note) => made >= (changed(new URL(note, dist)) ?? 0));
}

function changed(file: URL): number | undefined {
  return statSync(fileURLToPath(file), { throwIfNoEntry: false })?.mtimeMs;
}
