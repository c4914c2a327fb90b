/** Reads the node logs of a run folder for a time range. Skips missing or unsafe files. */
import { dirname, join } from 'node:path';
import { StringDecoder } from 'node:string_decoder';
import { readChunksSync } from '../../history/chunks.ts';
import { describeBusyPlace, parseUserFrames } from '../../platform/node/busy-stack.ts';
import { parseLogEntry } from '../../platform/os/node-log.ts';
import { listNodes, timestampedLogPath } from './node-logs.ts';
import { isSafeFile } from './run-files.ts';

export interface LogLine {
  readonly time: number;
  readonly text: string;
}

/** Limits on lines per node and characters per line. */
const MAX_LINES = 200;
const MAX_LINE_LENGTH = 400;
/** Bounds the memory for a file without line ends. */
const MAX_RECORD_LENGTH = 1024 * 1024;

/**
 * `from` and `until` are ms since the start of the run. `epoch` is the start of the run in Unix ms, for the logs of
 * real processes. Pass undefined for a simulation, whose log times are already relative.
 */
export function readLogsInInterval(
  folder: string,
  from: number,
  until: number,
  epoch: number | undefined,
): { readonly [node: string]: readonly LogLine[] } {
  const found = logFilesIn(folder).map(({ node, file }) => {
    const lines: LogLine[] = [];
    for (const line of logLines(file, epoch ?? 0))
      if (line.time >= from && line.time <= until) lines.push(line);
    return [node, lines.slice(-MAX_LINES)] as const;
  });
  return Object.fromEntries(found);
}

/** `folder` is the `nodes` folder of a run. */
export function logFilesIn(folder: string): readonly { readonly node: string; readonly file: string }[] {
  return listNodes(folder)
    .map((node) => ({ node, file: timestampedLogPath(join(folder, node)) }))
    .filter(({ file }) => isSafeFile(dirname(folder), file));
}

/** Yields the lines of a timestamped log. Skips lines of another format. */
export function* logLines(file: string, epoch: number): Generator<LogLine> {
  const decoder = new StringDecoder();
  let rest = '';
  for (const chunk of readChunksSync(file)) {
    const lines = (rest + decoder.write(chunk)).split('\n');
    rest = lines.pop()!.slice(0, MAX_RECORD_LENGTH);
    for (const line of lines) yield* parseLogLine(line, epoch);
  }
  yield* parseLogLine(rest, epoch);
}

function parseLogLine(line: string, epoch: number): LogLine[] {
  const entry = parseLogEntry(line);
  if (entry === undefined) return [];
  const { time, event, data } = entry;
  const text = data === undefined ? event : (thrownText(event, data) ?? `${event} ${JSON.stringify(data)}`);
  return [
    { time: time - epoch, text: text.length > MAX_LINE_LENGTH ? `${text.slice(0, MAX_LINE_LENGTH)}…` : text },
  ];
}

/** The nodes of `defineSystem` log the whole stack of an error, of which the user's first line is shown. */
function thrownText(event: string, data: unknown): string | undefined {
  const { in: name, error } = Object(data) as { in?: unknown; error?: unknown };
  if (event !== 'threw' || typeof name !== 'string' || typeof error !== 'string') return undefined;
  const place = describeBusyPlace(parseUserFrames(error));
  return `${name}() threw ${error.split('\n', 1)[0]}${place === undefined ? '' : `, in ${place}`}`;
}
