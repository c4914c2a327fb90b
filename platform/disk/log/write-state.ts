/** Writes the files in which a state differs from the initial one into a scratch folder. */
import {
  chmodSync,
  closeSync,
  ftruncateSync,
  lchownSync,
  linkSync,
  lutimesSync,
  mkdirSync,
  openSync,
  symlinkSync,
  writevSync,
} from 'node:fs';
import { dirname } from 'node:path';
import { PAGE_BYTES } from '../pages.ts';
import type { Contents } from './contents.ts';
import type { NodeId } from './operations.ts';
import { identityOf, type DiskState, type StateFile } from './state.ts';

/** A path, and the real file that stands in its place, or null if there is none. */
export type Substitute = readonly [shown: string, real: string | null];

/** The limit of Linux for one `writev`. */
const MAX_VECTORS = 1024;
const PERMISSION_BITS = 0o1777;

const bytesOf = (path: string): Buffer => Buffer.from(path, 'latin1');

/** Nothing is written outside `folder`. A folder that both states have keeps its attributes. */
export function writeState(initial: DiskState, state: DiskState, folder: string): readonly Substitute[] {
  const substitutes: Substitute[] = [];
  const realPaths = new Map<string, string>();
  const firstNames = new Map<NodeId, string>();
  const isChanged = (path: string, file: StateFile): boolean => {
    const old = initial.get(path);
    if (old?.node !== file.node) return true;
    return (
      file.kind !== 'folder' &&
      (identityOf(old) !== identityOf(file) || old.attributes.modified !== file.attributes.modified)
    );
  };
  // The other names of a changed file must remain hard links to it.
  const changed = new Set(
    [...state].filter(([path, file]) => isChanged(path, file)).map(([, { node }]) => node),
  );
  for (const [path, file] of state) {
    const parent = realPaths.get(dirname(path));
    if (parent === undefined && !changed.has(file.node)) continue;
    const real =
      parent === undefined ? `${folder}/${substitutes.length}` : parent + path.slice(path.lastIndexOf('/'));
    if (parent === undefined) substitutes.push([path, real]);
    realPaths.set(path, real);
    const firstName = firstNames.get(file.node);
    if (firstName !== undefined) linkSync(bytesOf(firstName), bytesOf(real));
    else if (file.kind === 'folder') mkdirSync(bytesOf(real), 0o700);
    else if (file.kind === 'link') symlinkSync(bytesOf(file.target ?? ''), bytesOf(real));
    else writeContents(bytesOf(real), file.contents);
    firstNames.set(file.node, real);
  }
  const now = Date.now() / 1000;
  // Entries come first, because their folder may be closed.
  for (const [path, real] of [...realPaths].reverse()) setAttributes(bytesOf(real), state.get(path)!, now);
  for (const path of initial.keys()) {
    const parent = dirname(path);
    if (!state.has(path) && !realPaths.has(parent) && (parent === '/' || state.has(parent)))
      substitutes.push([path, null]);
  }
  return substitutes;
}

function writeContents(path: Buffer, { size, pages }: Contents): void {
  const file = openSync(path, 'wx', 0o600);
  try {
    const numbers = [...pages.keys()].sort((a, b) => a - b);
    for (let index = 0; index < numbers.length;) {
      const first = numbers[index]!;
      const run: Buffer[] = [];
      while (numbers[index] === first + run.length && run.length < MAX_VECTORS)
        run.push(pages.get(numbers[index++]!)!.bytes);
      // A state that the machine's own disk has cut short would be blamed on the program.
      if (writevSync(file, run, first * PAGE_BYTES) < run.length * PAGE_BYTES)
        throw Object.assign(new Error('ENOSPC: no space left in the temporary folder'), {
          code: 'ENOSPC',
          path: String(path),
        });
    }
    ftruncateSync(file, size);
  } finally {
    closeSync(file);
  }
}

function setAttributes(path: Buffer, { kind, attributes }: StateFile, now: number): void {
  const { mode, user, group, modified = now } = attributes;
  if (process.getuid?.() === 0 && (user !== 0 || group !== 0)) lchownSync(path, user, group);
  if (kind !== 'link') chmodSync(path, mode & PERMISSION_BITS);
  lutimesSync(path, modified, modified);
}
