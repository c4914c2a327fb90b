/** Reads the node logs of a run folder for a time range. Skips missing or unsafe files. */
import { closeSync, openSync, readSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { nodesIn, timedLogIn } from '../store/node-logs.ts';
import { isSafeFile } from '../store/run-files.ts';
import type { LogLine } from './page/data.ts';

/** Limits on lines per node and characters per line. */
const MAX_LINES = 200;
const MAX_LINE = 400;
/** Maximum number of bytes to read from the end of a log. */
const MAX_READ = 16 * 1024 * 1024;

/**
 * `from` and `until` are ms since the start of the run. `epoch` is the start of the run in Unix ms, for the logs of
 * real processes. Pass undefined for a simulation, whose log times are already relative.
 */
export function logsAround(
  folder: string,
  from: number,
  until: number,
  epoch: number | undefined,
): { readonly [node: string]: readonly LogLine[] } {
  const found = nodesIn(folder).flatMap((node) => {
    const file = timedLogIn(join(folder, node));
    if (!isSafeFile(dirname(folder), file)) return [];
    const lines = linesOf(file, epoch ?? 0).filter(({ time }) => time >= from && time <= until);
    return [[node, lines.slice(-MAX_LINES)] as const];
  });
  return Object.fromEntries(found);
}

function linesOf(file: string, epoch: number): LogLine[] {
  return tail(file)
    .split('\n')
    .flatMap((line): LogLine[] => {
      let entry: unknown;
      try {
        entry = JSON.parse(line);
      } catch {
        return [];
      }
      if (typeof entry !== 'object' || entry === null) return [];
      const { time, event, data } = entry as {
        readonly time?: unknown;
        readonly event?: unknown;
        readonly data?: unknown;
      };
      if (typeof time !== 'number' || typeof event !== 'string') return [];
      const text = data === undefined ? event : `${event} ${JSON.stringify(data)}`;
      return [{ time: time - epoch, text: text.length > MAX_LINE ? `${text.slice(0, MAX_LINE)}…` : text }];
    });
}

function tail(file: string): string {
  const { size } = statSync(file);
  const bytes = Buffer.alloc(Math.min(size, MAX_READ));
  const fd = openSync(file, 'r');
  try {
    const read = readSync(fd, bytes, 0, bytes.length, size - bytes.length);
    return bytes.toString('utf8', 0, read);
  } finally {
    closeSync(fd);
  }
}
