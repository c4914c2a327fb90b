/**
 * Filters the files of a run, after its checks have read them. The plan and the other inputs of a replay must stay as they
 * are.
 */
import {
  appendFileSync,
  closeSync,
  fstatSync,
  openSync,
  readdirSync,
  readSync,
  renameSync,
  rmSync,
  writeFileSync,
  type Dirent,
} from 'node:fs';
import { join } from 'node:path';
import { compressBlock } from '../../history/blocks.ts';
import { readRunChunksSync } from '../../history/chunks.ts';
import { parseLogEntry } from '../../platform/os/node-log.ts';
import type { HideOptions, Secrets } from './secrets.ts';

type LineFilter = (line: string, secrets: Secrets) => string;

export const hideInLogLine: LineFilter = (line, secrets) =>
  parseLogEntry(line) === undefined ? secrets.hide(line) : secrets.hideInJson(line);

const HISTORY_OPTIONS: HideOptions = { hasLabels: true, skipsIssued: true };
const hideInHistoryLine: LineFilter = (line, secrets) => secrets.hideInJson(line, HISTORY_OPTIONS);

/** The files that can quote a program. The first match applies. A replay compares those that get labels. */
const FILTERS: readonly (readonly [name: RegExp, filter: LineFilter])[] = [
  [/^history\.jsonl(\.gz)?$/, hideInHistoryLine],
  [/^trace\.txt$/, (line, secrets) => secrets.hide(line, { hasLabels: true })],
  [
    /\.jsonl$|^(requests|sends|stacks|failed-calls|scripts|unsuccessful|crash(es)?|waiting|observations|lockstep|tests)\.json$/,
    (line, secrets) => secrets.hideInJson(line),
  ],
  [/\.log$|^(test-report|lockstep\.calls)$/, hideInLogLine],
];
const PIECE_BYTES = 256 * 1024;
/** So that a secret at the end of a piece is seen whole. */
const OVERLAP_BYTES = 4096;
/** The search for what a service has handed out is slow, so larger data is assumed to hold some. */
const MAX_SEARCHED_BYTES = 1024 * 1024;

export function hideInRunFiles(run: string, secrets: Secrets): void {
  for (const folder of [run, join(run, 'jobs'), ...subfoldersOf(join(run, 'nodes'))])
    for (const entry of entriesOf(folder)) {
      const [, filter] = FILTERS.find(([name]) => name.test(entry.name)) ?? [];
      if (filter !== undefined && entry.isFile())
        rewrite(join(folder, entry.name), (lines) => filterLines(lines, filter, secrets));
    }
}

/** Filters whole lines of a history. */
export const hideInHistory = (lines: Buffer, secrets: Secrets): Buffer =>
  filterLines(lines, hideInHistoryLine, secrets);

/** Returns the data files of the nodes that hold a secret. Such a file would be damaged by a change. */
export function findDataWithSecrets(run: string, secrets: Secrets): readonly string[] {
  const below = (folder: string): readonly string[] =>
    entriesOf(folder).flatMap((entry) =>
      entry.isDirectory() ? below(join(folder, entry.name)) : entry.isFile() ? join(folder, entry.name) : [],
    );
  const data = [join(run, 'nodes'), join(run, 'jobs')].flatMap(subfoldersOf).flatMap(subfoldersOf);
  return data.flatMap(below).filter((file) => holdsSecret(file, secrets));
}

function holdsSecret(file: string, secrets: Secrets): boolean {
  const piece = Buffer.allocUnsafe(PIECE_BYTES + OVERLAP_BYTES);
  let fd: number | undefined;
  try {
    fd = openSync(file, 'r');
    if (!secrets.issued.isEmpty && fstatSync(fd).size > MAX_SEARCHED_BYTES) return true;
    for (let at = 0, length; (length = readSync(fd, piece, 0, piece.length, at)) > 0; at += PIECE_BYTES) {
      const bytes = piece.subarray(0, length);
      if (secrets.occursIn(bytes.toString(secrets.isAscii ? 'latin1' : 'utf8'))) return true;
    }
    return false;
  } catch {
    return true;
  } finally {
    if (fd !== undefined) closeSync(fd);
  }
}

function entriesOf(folder: string): readonly Dirent[] {
  try {
    return readdirSync(folder, { withFileTypes: true });
  } catch {
    return [];
  }
}

const subfoldersOf = (folder: string): readonly string[] =>
  entriesOf(folder).flatMap((entry) => (entry.isDirectory() ? join(folder, entry.name) : []));

/** Output need not be text, so lines without a secret keep their bytes. */
function filterLines(lines: Buffer, filter: LineFilter, secrets: Secrets): Buffer {
  // The search for what a service has handed out is slow, and a history does not need it.
  const options = filter === hideInHistoryLine ? HISTORY_OPTIONS : undefined;
  if (!secrets.mayOccurIn(lines.toString(), options)) return lines;
  const shown = lines.toString('latin1').replaceAll(/[^\n]+/g, (raw) => {
    const line = Buffer.from(raw, 'latin1').toString();
    const hidden = secrets.mayOccurIn(line, options) ? filter(line, secrets) : line;
    return hidden === line ? raw : Buffer.from(hidden).toString('latin1');
  });
  return Buffer.from(shown, 'latin1');
}

function rewrite(file: string, change: (lines: Buffer) => Buffer): void {
  if (!wouldChange(file, change)) return;
  const draft = `${file}.new`;
  try {
    writeFileSync(draft, '');
    for (const lines of readWholeLines(file))
      appendFileSync(draft, file.endsWith('.gz') ? compressBlock(change(lines)) : change(lines));
    renameSync(draft, file);
  } finally {
    rmSync(draft, { force: true });
  }
}

function wouldChange(file: string, change: (lines: Buffer) => Buffer): boolean {
  for (const lines of readWholeLines(file)) if (!change(lines).equals(lines)) return true;
  return false;
}

/** Yields a file in pieces, of which none ends within a line. */
function* readWholeLines(file: string): Generator<Buffer> {
  let pending: Buffer[] = [];
  for (const chunk of readRunChunksSync(file))
    for (let at = 0; at < chunk.length; at += PIECE_BYTES) {
      const piece = chunk.subarray(at, at + PIECE_BYTES);
      const end = piece.lastIndexOf('\n') + 1;
      if (end > 0) {
        yield Buffer.concat([...pending, piece.subarray(0, end)]);
        pending = [];
      }
      // The reader reuses its buffer.
      if (end < piece.length) pending.push(Buffer.from(piece.subarray(end)));
    }
  if (pending.length > 0) yield Buffer.concat(pending);
}
