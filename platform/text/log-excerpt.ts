/**
 * The end of a log, as a part of an error's message. No single line reliably says why a program failed to start, but the
 * last few do. The excerpt is plain text, because errors cross processes and queues as their messages.
 */
import { stripVTControlCharacters } from 'node:util';
import { endsWithException } from '../../checkers/run/crashes/crash-formats.ts';
import {
  describeThrow,
  stackOfError,
  stackOfLastException,
} from '../../checkers/run/crashes/stack-frames.ts';
import { failureCause } from './failure-cause.ts';
import { elideMiddle } from './text.ts';

const MAX_LINES = 10;
const MAX_LINE_LENGTH = 400;
const HEADING = /\nthe last lines of ([^\n]+):(?=\n {2}\| )/;

/** Indentation alone marks no frame: Node.js indents the `cause` of an error, and validators their lists of problems. */
const STACK_FRAMES = [
  /^[ \t]+(at |from \S+:\d|\.\.\. \d+ |\d+: +(0x|\S+$)).*/gm, // JavaScript, Java, Ruby, Rust
  /^ {2}File ".*(\n {4}.*)*/gm, // Python
  /^goroutine \d+ .*|^.*\n\t\S+\.(go|s):\d+.*/gm,
];
/** A bracket, a marker below a line of code, or an unset member of an error. */
const EMPTY_LINE = /^[^\p{L}\d]*$|^\s+\w+: undefined,?$/u;

/** Returns the text to append to a message. `log` is a path within the run's folder. */
export function logExcerpt(log: string, output: readonly string[]): string {
  const text = stripVTControlCharacters(output.join('\n')).replaceAll('\r', '');
  const lines = STACK_FRAMES.reduce((rest, frame) => rest.replace(frame, ''), text)
    .split('\n')
    .filter((line) => !EMPTY_LINE.test(line))
    .slice(-MAX_LINES)
    .map((line) => `\n  | ${elideMiddle(line.replaceAll('\t', '  ').trimEnd(), MAX_LINE_LENGTH)}`);
  return lines.length === 0
    ? ''
    : `\nthe last lines of ${log}:${lines.join('')}${throwLine(text.split('\n'))}`;
}

/** The excerpt omits the stack, of which one frame matters. */
function throwLine(output: readonly string[]): string {
  const cause = failureCause(output) ?? '';
  const at = output.findLastIndex(
    (line) => /^\S/.test(line) && (cause.startsWith(line.trimEnd()) || line.startsWith(cause.slice(0, 100))),
  );
  const stack = cause === '' || at < 0 ? [] : stackOfError(output, at);
  const place = describeThrow(
    stack.length === 0 && endsWithException(output) ? stackOfLastException(output) : stack,
    cause,
  );
  return place === undefined ? '' : `\n${place}`;
}

/** `excerpt` is empty or starts with a line break. */
export function splitExcerpt(message: string): { readonly summary: string; readonly excerpt: string } {
  const start = HEADING.exec(message)?.index ?? message.length;
  return { summary: message.slice(0, start), excerpt: message.slice(start) };
}

/** Replaces the path of the excerpt's log. */
export function relocateExcerpt(message: string, pathOf: (log: string) => string): string {
  return message.replace(HEADING, (_, log: string) => `\nthe last lines of ${pathOf(log)}:`);
}
