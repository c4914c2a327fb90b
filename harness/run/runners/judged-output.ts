/**
 * Reads the lines of a command's output that are judged. Judging takes several passes, during which no signal is handled,
 * so the middle of an output with very many lines is reduced to its evidence, as the tracer does with very many bytes.
 */
import { readFileSync, statSync } from 'node:fs';
import { OutputEvidence } from '../../../tracer/index.ts';
import { readLogLines } from '../../judge/logs.ts';
import { isSafeFile } from '../../store/run-files.ts';

/** This many lines of the start are read in full, and as many of the end. */
const WHOLE_LINES = 50_000;
const CHUNK_BYTES = 64 * 1024;
const NEWLINE = 0x0a;

/** The last long output, because each is read several times in a row. */
let cached: { readonly key: string; readonly lines: readonly string[] | undefined } | undefined;

export function judgedLines(folder: string, outputFile: string): Iterable<string> {
  const { ino, size, ctimeMs } = statSync(outputFile);
  if (size <= 2 * WHOLE_LINES || !isSafeFile(folder, outputFile)) return readLogLines(folder, outputFile);
  const key = [outputFile, ino, size, ctimeMs].join();
  if (cached?.key !== key) cached = { key, lines: condense(readFileSync(outputFile)) };
  return cached.lines ?? readLogLines(folder, outputFile);
}

/** Returns undefined if the output has no middle. */
export function condense(output: Buffer, wholeLines = WHOLE_LINES): readonly string[] | undefined {
  let from = 0;
  let to = output.length - 1;
  for (let count = 0; count < wholeLines; count++) {
    from = output.indexOf(NEWLINE, from) + 1;
    to = output.lastIndexOf(NEWLINE, to - 1);
    if (from === 0 || to < from) return undefined;
  }
  const evidence = new OutputEvidence();
  for (let start = from; start <= to;) {
    const end = output.indexOf(NEWLINE, Math.min(start + CHUNK_BYTES, to)) + 1;
    evidence.add(output.toString('latin1', start, end));
    start = end;
  }
  const middle = Buffer.from(evidence.lines.map((line) => `${line}\n`).join(''), 'latin1');
  return Buffer.concat([output.subarray(0, from), middle, output.subarray(to + 1)])
    .toString()
    .replace(/\r?\n$/, '')
    .split(/\r?\n/);
}
