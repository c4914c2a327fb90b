/**
 * Recognizes the reports that runtimes print when a process or thread crashes: panics, fatal signals, failed assertions,
 * sanitizer reports, deadlocks and uncaught exceptions. An exception that a program handles and logs has a stack trace
 * too, so a trace alone never counts: a report must begin with the runtime's own heading.
 */
import { stripVTControlCharacters } from 'node:util';
import { formatLogLine } from './log-lines.ts';
import { anomalyKindFromOutput } from './log-template.ts';

export interface CrashReport {
  /** The line that shows the cause. */
  readonly text: string;
  /** `text` without what varies between runs. */
  readonly template: string;
  /** The report's first line, and its number, starting at 1. */
  readonly heading: string;
  readonly line: number;
  /** Whether a thread ended only because its peer closed a connection, as the threads of simple servers do. */
  readonly isDisconnect: boolean;
}

interface CrashFormat {
  readonly heading: RegExp;
  /** Returns the cause, given the heading and the lines after it. Undefined means that the error was handled. */
  cause(heading: string, following: readonly string[]): string | undefined;
}

/** How many lines after a heading are searched for the cause. */
const CONTEXT_LINES = 200;
const MAX_REPORTS = 100;
/** Only the start of a line is matched, which bounds the time that the patterns take. */
const MAX_HEADING_LENGTH = 1000;
const DISCONNECT_PATTERN =
  /BrokenPipe|Broken pipe|ConnectionReset|Connection reset|ConnectionAborted|\bECONNRESET\b|\bEPIPE\b/;

const CRASH_FORMATS: readonly CrashFormat[] = [
  // Go
  { heading: /^panic: /, cause: (line, following) => (isRecovered(line, following) ? undefined : line) },
  {
    heading: /^fatal error: (?!.*No such file)|^SIG(SEGV|BUS|ILL|FPE|ABRT): |^WARNING: DATA RACE/,
    cause: headingAsCause,
  },
  // Rust. Newer releases print the thread's id, and the message on the next line.
  {
    heading: /^thread '.*'( \(\d+\))? (panicked at |has overflowed its stack)/,
    cause: (line, [next]) =>
      `${line.replace(/^thread '.*?'( \(\d+\))? /, 'a thread ')}${line.endsWith(':') ? ` ${next ?? ''}` : ''}`,
  },
  // Java
  {
    heading: /^Exception in thread ".*" /,
    cause: (line) => line.replace(/^Exception in thread ".*?" /, 'uncaught '),
  },
  { heading: /^# +(SIG[A-Z]+|Internal Error) \(|^Found one Java-level deadlock/, cause: headingAsCause },
  // Python: threads, processes, and the callbacks and tasks of asyncio.
  {
    heading:
      /^Exception in thread [^"].*:$|^Exception ignored in thread started by|^Process [\w-]+(:\d+)*:$|(^|:)(Exception in callback |Task exception was never retrieved|Unhandled exception in client_connected_cb)/,
    cause: (_, following) => pythonException(following),
  },
  { heading: /^Fatal Python error: /, cause: headingAsCause },
  // Ruby
  { heading: /^#<Thread:.* terminated with exception/, cause: (line, [next]) => next ?? line },
  // Node.js and .NET
  { heading: /^FATAL ERROR: .*(heap|Allocation|v8::)|^Unhandled exception\. /, cause: headingAsCause },
  // C and C++
  {
    heading:
      /^\S+: \S+:\d+: .*Assertion .* failed|^Assertion failed: |^\*\*\* .* \*\*\*: terminated|^(free|malloc|realloc)\(\): |^double free or corruption/,
    cause: headingAsCause,
  },
  {
    heading: /^terminate called /,
    cause: (line, [next]) => (next?.includes('what():') ? `${line} ${next.trim()}` : line),
  },
  {
    heading: /^(==\d+== ?)?(ERROR|WARNING): \w+Sanitizer: /,
    cause: (line, following) => following.find((one) => one.startsWith('SUMMARY: ')) ?? line,
  },
  { heading: /^\S+:\d+:\d+: runtime error: /, cause: headingAsCause },
  // A supervisor or a shell that outlives its child. Faults use SIGKILL and SIGTERM, which do not count.
  {
    heading:
      /\b(was terminated by|exited on|crashed by|got) signal:? (4|6|7|8|11)\b|(^|\d+ )(Segmentation fault|Bus error|Illegal instruction|Aborted +\(core dumped\))/,
    cause: (line) => line.replace(/^.*?(\bLOG: +|\[alert\] \S+ | # )/, ''),
  },
];

const CRASH_HEADING_PATTERN = new RegExp(CRASH_FORMATS.map(({ heading }) => heading.source).join('|'));

/** Returns the first report of each template in a program's output. Reads the lines once, in constant memory. */
export function findCrashReports(output: Iterable<string>): readonly CrashReport[] {
  const reports = new Map<string, CrashReport>();
  const open: { readonly heading: string; readonly line: number; readonly followingLines: string[] }[] = [];
  const closeFirst = (): void => {
    const { heading, line, followingLines } = open.shift()!;
    const cause = CRASH_FORMATS.find((format) => format.heading.test(heading))!.cause(
      heading,
      followingLines,
    );
    if (cause === undefined) return;
    const text = formatLogLine(cause.trim());
    const template = anomalyKindFromOutput(text);
    if (!reports.has(template))
      reports.set(template, { text, template, heading, line, isDisconnect: DISCONNECT_PATTERN.test(text) });
  };
  let line = 0;
  for (const raw of output) {
    line++;
    const text = raw.includes('\u001b') ? stripVTControlCharacters(raw) : raw;
    for (const { followingLines } of open) followingLines.push(text);
    if (open[0]?.followingLines.length === CONTEXT_LINES) closeFirst();
    const heading = text.slice(0, MAX_HEADING_LENGTH).trimEnd();
    if (reports.size < MAX_REPORTS && CRASH_HEADING_PATTERN.test(heading))
      open.push({ heading, line, followingLines: [] });
  }
  while (open.length > 0) closeFirst();
  return [...reports.values()];
}

function headingAsCause(line: string): string {
  return line;
}

/** A handler of `recover` may print the word "panic" itself, with a stack that begins in `debug.Stack`. */
function isRecovered(line: string, following: readonly string[]): boolean {
  if (/\[recovered[\],]/.test(line)) return false;
  return (
    /\brecover/i.test(line) || following.slice(0, 4).some((one) => one.startsWith('runtime/debug.Stack'))
  );
}

/** Returns the exception that ends a traceback, with the function that raised it. */
function pythonException(lines: readonly string[]): string | undefined {
  const start = lines.findIndex((line) => line.includes('Traceback (most recent call last):'));
  if (start === -1 || start > 5) return undefined;
  let raisedIn: string | undefined;
  let exception: string | undefined;
  for (const line of lines.slice(start + 1)) {
    if (exception === undefined) {
      const frame = /^[\s|]+File "(?:.*\/)?(.*)", line (\d+), in (.*)/.exec(line);
      if (frame !== null) raisedIn = `${frame[3]} (${frame[1]}:${frame[2]})`;
      exception = /^[A-Za-z_][\w.]*(: .*)?$/.exec(line)?.[0];
    } else if (/^(During handling of the above|The above exception was)/.test(line)) {
      // The last of several chained exceptions is the one that was not caught.
      exception = undefined;
    } else if (line !== '') break;
  }
  if (/^(KeyboardInterrupt|SystemExit|asyncio\.(exceptions\.)?CancelledError)/.test(exception ?? ''))
    return undefined;
  return `uncaught ${exception ?? 'exception'}${raisedIn === undefined ? '' : ` in ${raisedIn}`}`;
}
