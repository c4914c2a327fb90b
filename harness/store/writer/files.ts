/**
 * The writer: with `folders.ts`, the only code that stores something for the user. `eslint.config.js` enforces that.
 * Every file passes through the filter for secrets unless `FORMATS` exempts it. A file in a raw folder does so when that folder is stored.
 */
import {
  appendFileSync,
  closeSync,
  existsSync,
  fsyncSync,
  openSync,
  realpathSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { compressBlock } from '../../../history/blocks.ts';
import { userCacheFolder } from '../../../platform/os/cache-folder.ts';
import { makeFolder } from '../../../platform/os/make-folder.ts';
import { committedTextFilter } from '../../secrets/committed.ts';
import type { SystemSettings } from '../../secrets/credentials.ts';
import { hideInContents, type Format } from '../../secrets/formats.ts';
import { secretsOfResults, type Secrets } from '../../secrets/secrets.ts';
import { isInRawFolder } from '../raw-folders.ts';
import { unlessDiskFull } from '../storage-error.ts';

/** The first match applies, and any other file is text. */
const FORMATS: readonly (readonly [name: RegExp, format: Format | undefined])[] = [
  // A replay needs these as they are. They have what the user wrote in a plan, and references in place of typed secrets (`secrets/kept.ts`).
  [/\.yaml$|^(command|schedule)\.json$/, undefined],
  // It also needs these, which have only paths, digests and numbers.
  [/^(run|surroundings|inputs|files|originals|holds|order|shrunk)\.json$|^lockstep\.steps$/, undefined],
  [/^history\.jsonl(\.gz)?$/, 'history'],
  [/^trace\.txt$/, 'trace'],
  [/\.jsonl?$/, 'json'],
];

/** Returns undefined for a file that is stored as it is. */
export const formatOf = (file: string): Format | undefined =>
  (FORMATS.find(([name]) => name.test(basename(file))) ?? [, 'text' as const])[1];

/** Each piece of a list has whole lines. */
type Contents = string | Uint8Array | IteratorObject<Buffer>;

export interface StoreOptions {
  /** For a file whose name does not tell, such as one that the user has named. */
  readonly format?: Format;
  /** By default, those of the environment and of the `.env` files of the current folder. */
  readonly secrets?: Secrets | undefined;
}

/**
 * Creates `file` in place of whatever has that name, so it never writes through a link. After a crash, the file is complete or unchanged.
 * Like the other functions here, it throws file system errors.
 */
export function storeFile(
  file: string,
  contents: Contents,
  options?: StoreOptions & { mode?: number },
): void {
  replace(file, filtered(file, contents, options), options?.mode);
}

export const storeJson = (file: string, value: unknown, options?: StoreOptions): void =>
  storeFile(file, `${JSON.stringify(value, null, 2)}\n`, options);

/** For a file that the user has named, which may be a link, a pipe or a device. */
export function storeOutput(file: string, text: string, format: Format): void {
  writeFileSync(file, Buffer.concat([...filtered(file, text, { format })]));
}

export function appendLines(file: string, lines: string | Buffer, options?: StoreOptions): void {
  for (const piece of filtered(file, lines, options)) appendFileSync(file, piece);
}

/** For a file that users commit, which has a stricter filter. `render` applies it to each value, so that the syntax stays intact. */
export function storeCommitted(
  file: string,
  system: SystemSettings | undefined,
  render: (hide: (value: string) => string) => string,
): void {
  writeFileSync(file, render(committedTextFilter(system)));
}

const withheldFolder = (): string => join(userCacheFolder(), 'faultline', 'programs');

/** If `storeProgram` has put `file` into the cache of any machine, returns its place in that of this one. */
export const withheldHere = (file: string): string | undefined =>
  /[\\/]faultline[\\/]programs[\\/][^\\/]+$/.test(file) ? join(withheldFolder(), basename(file)) : undefined;

/**
 * A program cannot be filtered, so one that may hold a secret goes to the private cache. The name of `file` must depend on the content.
 * Returns the real path at which the program is stored.
 */
export function storeProgram(
  file: string,
  program: Buffer,
  secrets: Secrets,
  mayBePrivate: () => boolean,
): string {
  const withheld = join(withheldFolder(), basename(file));
  const stored = [withheld, file].find(existsSync);
  if (stored !== undefined) return realpathSync(stored);

  const storeAt = (target: string, folderMode?: number): string => {
    makeFolder(dirname(target), folderMode);
    replace(target, [program]);
    return realpathSync(target);
  };
  const isPrivate = secrets.hasKnownSecret(program) || mayBePrivate();
  return (isPrivate ? undefined : unlessDiskFull(() => storeAt(file))) ?? storeAt(withheld, 0o700);
}

/** Returns the pieces to write. In a raw folder, it filters only if it is given the secrets. */
function filtered(file: string, contents: Contents, options: StoreOptions = {}): Iterable<Buffer> {
  const pieces =
    typeof contents === 'string' || contents instanceof Uint8Array
      ? [Buffer.from(contents)].values()
      : contents;
  const { format = formatOf(file) } = options;
  if (format === undefined || (options.secrets === undefined && isInRawFolder(file))) return pieces;

  const { secrets = secretsOfResults(file) } = options;
  return pieces.map((piece) => {
    const shown = hideInContents(piece, format, secrets);
    return basename(file) === 'history.jsonl.gz' ? compressBlock(shown) : shown;
  });
}

/** Another process or thread may be storing the same file. */
function replace(file: string, pieces: Iterable<Buffer>, mode?: number): void {
  // An import of this module would slow down the start of `check`.
  const { threadId } = process.getBuiltinModule('node:worker_threads');
  const draft = `${file}.${process.pid}-${threadId}.draft`;
  rmSync(draft, { force: true });
  try {
    const fd = openSync(draft, 'wx', mode);
    try {
      for (const piece of pieces) writeFileSync(fd, piece);
      if (!isInRawFolder(file)) fsyncSync(fd);
    } finally {
      closeSync(fd);
    }
    renameSync(draft, file);
  } catch (error) {
    rmSync(draft, { force: true });
    throw error;
  }
}
