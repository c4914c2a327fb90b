/** Formats a line of a node's JSON log. Lines that are not valid log entries are shown unchanged. */
import { formatRunTime } from '../../../../platform/text/text.ts';
import { numberCell, span, type Line } from '../spans.ts';
import { parseLogEntry } from '../../../../platform/os/node-log.ts';

/** Text is truncated to this length, which is more than any terminal can show. */
const MAX_TEXT_LENGTH = 500;

/** Formats one log line. `epoch` is the start of the run as a Unix time in ms. */
export function logLine(text: string, epoch: number): Line {
  const read = parseLogEntry(text);
  if (read === undefined) return [span(text.slice(0, MAX_TEXT_LENGTH), 'dim')];
  const data = read.data === undefined ? '' : JSON.stringify(read.data).slice(0, MAX_TEXT_LENGTH);
  return [
    numberCell(formatRunTime(Math.max(0, read.time - epoch)), 11, 'dim'),
    span('  '),
    span(read.event.slice(0, MAX_TEXT_LENGTH), 'bold'),
    span(` ${data}`),
  ];
}
