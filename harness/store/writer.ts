/**
 * Stores what is not part of a run's raw folder, which `hideInRunFiles` filters as a whole. Text passes through the same filter.
 * A program cannot be filtered, so one that may hold a secret goes to the private cache.
 */
import { appendFileSync, existsSync, realpathSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { userCacheFolder } from '../../platform/os/cache-folder.ts';
import { makeFolder } from '../../platform/os/make-folder.ts';
import { hideInHistory } from '../secrets/run-files.ts';
import type { Secrets } from '../secrets/secrets.ts';

/** Each piece has whole lines. */
export function storeHistory(file: string, pieces: readonly Buffer[], secrets: Secrets): void {
  store(
    file,
    pieces.values().map((lines) => hideInHistory(lines, secrets)),
  );
}

const withheldFolder = (): string => join(userCacheFolder(), 'faultline', 'programs');

/** If `storeProgram` has put `file` into the cache of any machine, returns its place in that of this one. */
export const withheldHere = (file: string): string | undefined =>
  /[\\/]faultline[\\/]programs[\\/][^\\/]+$/.test(file) ? join(withheldFolder(), basename(file)) : undefined;

/** The name of `file` must depend on the content. Returns the real path at which the program is stored. */
export function storeProgram(
  file: string,
  program: Buffer,
  secrets: Secrets,
  mayBePrivate: () => boolean,
): string {
  const withheld = join(withheldFolder(), basename(file));
  const stored = [withheld, file].find(existsSync);
  if (stored !== undefined) return realpathSync(stored);

  const isPrivate = secrets.hasKnownSecret(program) || mayBePrivate();
  if (isPrivate) makeFolder(withheldFolder(), 0o700);
  store(isPrivate ? withheld : file, [program]);
  return realpathSync(isPrivate ? withheld : file);
}

/** Another process may be storing the same file. */
function store(file: string, pieces: Iterable<Buffer>): void {
  const draft = `${file}.${crypto.randomUUID()}`;
  makeFolder(dirname(file));
  try {
    writeFileSync(draft, '');
    for (const piece of pieces) appendFileSync(draft, piece);
    renameSync(draft, file);
  } finally {
    rmSync(draft, { force: true });
  }
}
