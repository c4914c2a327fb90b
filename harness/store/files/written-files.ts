/**
 * Keeps what a seed has written. `written.json` lists every change. Any file may hold a secret that the seed has read, so
 * the contents go to the private cache. On request, files of the project are copied to `written/` instead.
 */
import { mkdirSync, readFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import {
  fromBytePath,
  hashOfFile,
  readChanges,
  RESTORED_VARIABLES,
  saveBlob,
  type FileChange,
} from '../../../tracer/index.ts';
import { isWithin } from '../project.ts';
import { portableName } from '../portable-names.ts';
import { CREDENTIAL_FILE } from '../../secrets/credentials.ts';
import { storeFile } from '../writer/files.ts';

const WRITTEN_FOLDER = 'written';
const LIMITS = { files: 2000, bytes: 256 * 1024 ** 2 } as const;
const HIDDEN_PATH = /(^|\/)\./;
/** Shorter values occur in any file by chance. */
const MIN_VALUE_LENGTH = 8;

/** Where the contents of written files are kept. */
export type WrittenContents = 'results' | 'cache' | 'nowhere';

/** `root` is the project's, as the seed saw it. */
export function keepWrittenFiles(
  folder: string,
  store: string,
  root: string | undefined,
  place: WrittenContents,
): void {
  const values = Object.entries(process.env).flatMap(([name, value = '']) =>
    value.length < MIN_VALUE_LENGTH || RESTORED_VARIABLES.test(name) || isWithin(root ?? '', value)
      ? []
      : [value],
  );
  const isPublic = (path: string): boolean =>
    root !== undefined &&
    isWithin(path, root) &&
    ![HIDDEN_PATH, CREDENTIAL_FILE].some((pattern) => pattern.test(relative(root, path)));
  let bytesLeft: number = LIMITS.bytes;

  function keep(path: string, { after, origin }: FileChange): string | undefined {
    const source = after?.kind === 'file' && after.size <= bytesLeft ? fromBytePath(after.source) : undefined;
    const sha256 = source === undefined ? undefined : hashOfFile(source);
    if (source === undefined || sha256 === undefined) return undefined;
    bytesLeft -= after!.size;
    const contents =
      place === 'results' &&
      isPublic(path) &&
      isPublic(origin ? fromBytePath(origin.source) : path) &&
      readFileSync(source);
    if (!contents || values.some((value) => contents.includes(value))) return saveBlob(source, sha256);
    const copy = join(WRITTEN_FOLDER, portableName(relative(root!, path)));
    mkdirSync(dirname(join(folder, copy)), { recursive: true });
    storeFile(join(folder, copy), contents, { mode: (after!.mode & 0o777) | 0o600 });
    return copy;
  }

  const changes = readChanges(store)
    .filter(({ looksUnchanged }) => looksUnchanged !== true)
    .map((change) => ({ change, path: fromBytePath(change.path) }))
    .filter(
      ({ path }) =>
        !values.some((value) => !value.startsWith('/') && path.includes(value) && !root?.includes(value)),
    )
    .sort((a, b) => Number(isPublic(b.path)) - Number(isPublic(a.path)))
    .slice(0, LIMITS.files)
    .map(({ change, path }) => ({
      path,
      change: change.after === undefined ? 'removed' : change.before === undefined ? 'created' : 'changed',
      kind: (change.after ?? change.before)!.kind,
      copy: place === 'nowhere' ? undefined : keep(path, change),
    }));
  if (changes.length > 0)
    storeFile(join(folder, `${WRITTEN_FOLDER}.json`), `${JSON.stringify(changes, null, 1)}\n`);
}

export function holdsVariableValue(text: string): boolean {
  return Object.values(process.env).some(
    (value = '') => value.length >= MIN_VALUE_LENGTH && text.includes(value),
  );
}
