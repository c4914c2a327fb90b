/**
 * Filters the files of a run, after its checks have read them. The plan and the other inputs of a replay must stay as they
 * are, and so do the nodes' data files.
 */
import { appendFileSync, existsSync, readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { compressBlock } from '../../history/blocks.ts';
import { readRunChunksSync } from '../../history/chunks.ts';
import { parseLogEntry } from '../../platform/os/node-log.ts';
import type { Secrets } from './secrets.ts';

type LineFilter = (line: string, secrets: Secrets) => string;

export const hideInLogLine: LineFilter = (line, secrets) =>
  parseLogEntry(line) === undefined ? secrets.hide(line) : secrets.hideInJson(line);

/** The files that can quote a program. The first match applies. A replay compares those that get labels. */
const FILTERS: readonly (readonly [name: RegExp, filter: LineFilter])[] = [
  [
    /^history\.jsonl(\.gz)?$/,
    (line, secrets) => secrets.hideInJson(line, { hasLabels: true, skipsIssued: true }),
  ],
  [/^trace\.txt$/, (line, secrets) => secrets.hide(line, { hasLabels: true })],
  [/\.jsonl$|^(requests|sends|stacks|failed-calls)\.json$/, (line, secrets) => secrets.hideInJson(line)],
  [/\.log$/, hideInLogLine],
];
const PIECE_BYTES = 256 * 1024;

/** CI jobs look for this name, so that they do not upload a run that was killed. */
const UNFILTERED_FILE = 'UNFILTERED.txt';

/** Marks a run's folder until `hideInRunFiles` has filtered it. */
export function markUnfiltered(run: string): void {
  const text =
    'This run is in progress, or was killed. Its history and logs may hold secrets, so do not publish this folder.\n';
  writeFileSync(join(run, UNFILTERED_FILE), text);
}

export function hideInRunFiles(run: string, secrets: Secrets): void {
  const entriesOf = (folder: string) =>
    existsSync(folder) ? readdirSync(folder, { withFileTypes: true }) : [];
  const nodes = entriesOf(join(run, 'nodes')).filter((entry) => entry.isDirectory());

  for (const folder of [run, join(run, 'jobs'), ...nodes.map(({ name }) => join(run, 'nodes', name))])
    for (const entry of entriesOf(folder)) {
      const [, filter] = FILTERS.find(([name]) => name.test(entry.name)) ?? [];
      if (filter !== undefined && entry.isFile())
        rewrite(join(folder, entry.name), (lines) => filterLines(lines, filter, secrets));
    }
  rmSync(join(run, UNFILTERED_FILE), { force: true });
}

/** Output need not be text, so lines without a secret keep their bytes. */
function filterLines(lines: Buffer, filter: LineFilter, secrets: Secrets): Buffer {
  if (!secrets.mayOccurIn(lines.toString())) return lines;
  const shown = lines.toString('latin1').replaceAll(/[^\n]+/g, (raw) => {
    const line = Buffer.from(raw, 'latin1').toString();
    const hidden = secrets.mayOccurIn(line) ? filter(line, secrets) : line;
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
