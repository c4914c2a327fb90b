/** Finds the line of a failed program's output that most likely says why the program failed. */
import { stripVTControlCharacters } from 'node:util';
import { elideMiddle } from './text.ts';

/** Lines that a runtime prints only when it aborts. A dump of any length may follow them. */
const ABORT_LINE = combinePatterns(
  /^SIG[A-Z]+: /, // Go, on a signal
  /^Exception in thread "main"/, // Java
  /^# +(SIG[A-Z]+|Internal Error) \(/, // the JVM itself
  /^thread 'main'.* (panicked at|has overflowed its stack)/, // Rust
  /^(FATAL ERROR|Fatal Python error): /, // Node.js, Python
  /: Assertion .* failed|^terminate called |^\*\*\* .* \*\*\*: terminated|ERROR: \w+Sanitizer/, // C, C++
  /crashed by signal|=== ASSERTION FAILED ===/, // Redis
);

/** Counts as an abort only before a stack, because a list of settings may contain `panic: false`. */
const GO_ABORT_LINE = /^(panic|fatal error): /;
const GO_STACK = /^goroutine \d+ |^runtime stack:/;

/** Error lines that count only near the end of the output, because programs can survive them. Strongest first. */
const ERROR_LINE_PATTERNS = [
  GO_ABORT_LINE,
  /\bPANIC\b|"level":"panic"/,
  combinePatterns(
    /^(Uncaught |Caused by: |Exception in thread ".*" )?[\w.$]*(Error|Exception)( \[\w+\])?(:|$)/,
    /^thread '.*'.* panicked at/,
    /\b(FATAL|Fatal|CRITICAL)\b|\bfatal:|level"?[:=]"?fatal|^F\d{4} | [CF] \| /,
  ),
  /\berror\b|\b(cannot|can't|could not|couldn't|unable to|failed|invalid|unknown|unrecognized|illegal|denied|corrupt\w*)\b|not (found|defined)|no such|no space|already in use/i,
];

/** Matches messages that only look like a cause: PostgreSQL logs refused connections as FATAL, and npm ends with general advice. */
const HARMLESS_LINE = combinePatterns(
  /FATAL: +(the database system is|terminating connection)/,
  /^npm (error|ERR!)( enoent)?\s*($|A complete log|This is related to npm|\S+\.log$)/,
);
/** Matches a line of a stack trace. Frames are indented in most languages; Go indents only every other line. */
const STACK_FRAME = /^\s|^goroutine \d+|^created by |^[\w./*()[\]{}-]+\(.*\)$/;
const USAGE_LINE = /^\s*usage( of \S+)?:/i;
/** Lines whose message is on the next line. */
const CONTINUED_LINE =
  /panicked at \S+:$|^terminate called after|=== ASSERTION FAILED ===|FATAL CONFIG FILE ERROR/;

/** How many lines from the end are searched for errors, not counting stack frames. */
const MAX_SEARCHED_LINES = 10;
const TAIL_LINES = 3;
const MAX_CAUSE_LENGTH = 400;

/** Returns the line that looks like the cause, or undefined if none does. `output` is oldest first. */
export function failureCause(output: readonly string[]): string | undefined {
  const lines = output.map(stripVTControlCharacters).filter((line) => line.trim() !== '');
  const index = lastAbort(lines) ?? usageError(lines) ?? recentError(lines);
  if (index === undefined) return undefined;
  const cause = lines.slice(index, index + (CONTINUED_LINE.test(lines[index]!) ? 2 : 1));
  return elideMiddle(cause.map((line) => line.trim()).join(' '), MAX_CAUSE_LENGTH);
}

/** Returns one line: `exitDescription`, then the likely cause or else the end of its output. */
export function describeFailure(exitDescription: string, output: readonly string[]): string {
  const cause = failureCause(output);
  if (cause !== undefined) return `${exitDescription}: ${cause}`;
  const tail = outputTail(output);
  return tail === '' ? exitDescription : `${exitDescription}; last output: ${tail}`;
}

/** A command failed. `message` has the likely cause, and `fullMessage` all of the output. */
export class CommandError extends Error {
  readonly fullMessage: string;
  readonly output: string;

  constructor(exitDescription: string, output: string) {
    super(describeFailure(exitDescription, output.split('\n')));
    this.output = output;
    this.fullMessage = output.trim() === '' ? exitDescription : `${exitDescription}: ${output}`;
  }
}

/** Returns the last few lines of `output`, joined into one. */
export function outputTail(output: readonly string[]): string {
  const lines = output.map((line) => stripVTControlCharacters(line).trim()).filter((line) => line !== '');
  return lines
    .slice(-TAIL_LINES)
    .map((line) => elideMiddle(line, MAX_CAUSE_LENGTH))
    .join(' | ');
}

/** Most argument parsers print the error before the usage text; Python's prints it last. */
function usageError(lines: readonly string[]): number | undefined {
  const usage = lines.findIndex((line) => USAGE_LINE.test(line));
  if (usage === -1) return undefined;
  if (/^\S+: error: /.test(lines.at(-1)!)) return lines.length - 1;
  const first = Math.max(0, usage - TAIL_LINES);
  const error = lines
    .slice(first, usage)
    .findIndex((line) => ERROR_LINE_PATTERNS.some((pattern) => pattern.test(line)));
  return error === -1 ? Math.max(0, usage - 1) : first + error;
}

function recentError(lines: readonly string[]): number | undefined {
  const recent = [...lines.keys()]
    .filter((index) => !STACK_FRAME.test(lines[index]!) && !HARMLESS_LINE.test(lines[index]!))
    .slice(-MAX_SEARCHED_LINES);
  for (const pattern of ERROR_LINE_PATTERNS) {
    const index = recent.findLast((candidate) => pattern.test(lines[candidate]!));
    if (index !== undefined) return index;
  }
  return undefined;
}

function lastAbort(lines: readonly string[]): number | undefined {
  const lastStack = lines.findLastIndex((line) => GO_STACK.test(line));
  const index = lines.findLastIndex(
    (line, at) => ABORT_LINE.test(line) || (at < lastStack && GO_ABORT_LINE.test(line)),
  );
  return index === -1 ? undefined : index;
}

function combinePatterns(...patterns: readonly RegExp[]): RegExp {
  return new RegExp(patterns.map(({ source }) => source).join('|'));
}
