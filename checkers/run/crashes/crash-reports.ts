/** Finds the reports of crashed processes and threads in a program's output. `crash-formats.ts` lists them. */
import { stripVTControlCharacters } from 'node:util';
import { CRASH_FORMATS, type CrashFormat } from './crash-formats.ts';
import { crashingFunction } from './crashing-function.ts';
import { isClosedConnection } from './excuses.ts';
import { formatLogLine } from './log-lines.ts';
import { anomalyKindFromOutput } from './log-template.ts';
import { describeThrow, stackOfError } from './stack-frames.ts';
import { headingAfterText } from './unfinished-lines.ts';
import { deadlockedGoFunctions, deadlockedRubyMethods } from '../waiting-functions.ts';

export interface CrashReport {
  /** The line that shows the cause. */
  readonly text: string;
  /** `text` without what varies between runs. */
  readonly template: string;
  /** The program's innermost function in the report's stack, unless `text` names it. */
  readonly function: string | undefined;
  /** Such as `thrown in put (store.go:12)`, unless `text` names that line. */
  readonly place?: string | undefined;
  /** For a deadlock, the functions in which the threads wait. */
  readonly waiting?: string | undefined;
  /** The report's first line, and its number, starting at 1. */
  readonly heading: string;
  readonly line: number;
  /** Whether a thread ended only because its peer closed a connection, as the threads of simple servers do. */
  readonly isDisconnect: boolean;
}

/** How many lines after a heading are searched for the rest of the report. */
export const CONTEXT_LINES = 200;
const MAX_REPORTS = 100;
/** Only the start of a line is matched, which bounds the time that the patterns take. */
const MAX_HEADING_LENGTH = 1000;

/** Returns the first report of each template and function. Reads the lines once, in constant memory. */
export function findCrashReports(output: Iterable<string>, formats = CRASH_FORMATS): readonly CrashReport[] {
  const headings = new RegExp(formats.map(({ heading }) => heading.source).join('|'));
  const reports = new Map<string, CrashReport>();
  const open: { readonly heading: string; readonly line: number; readonly followingLines: string[] }[] = [];
  const closeFirst = (): void => {
    const { heading, line, followingLines } = open.shift()!;
    const report = parseReport(
      formats.find((format) => format.heading.test(heading))!,
      heading,
      followingLines,
    );
    if (report === undefined) return;
    const key = `${report.template} ${report.function}`;
    if (!reports.has(key)) reports.set(key, { ...report, line });
  };
  let line = 0;
  for (const raw of output) {
    line++;
    const text = raw.includes('\u001b') ? stripVTControlCharacters(raw) : raw;
    for (const { followingLines } of open) followingLines.push(text);
    if (open[0]?.followingLines.length === CONTEXT_LINES) closeFirst();
    const heading = text.slice(0, MAX_HEADING_LENGTH).trimEnd();
    const found = headings.test(heading) ? heading : headingAfterText(text, headings);
    if (reports.size < MAX_REPORTS && found !== undefined)
      open.push({ heading: found, line, followingLines: [] });
  }
  while (open.length > 0) closeFirst();
  return [...reports.values()];
}

/** Returns whether a line begins a report. That is enough for the last words of a process that is known to have ended. */
export function isCrashHeading(line: string): boolean {
  const format = CRASH_FORMATS.find(({ heading }) => heading.test(line));
  return format !== undefined && (format.cause === undefined || format.cause(line, []) !== undefined);
}

function parseReport(
  format: CrashFormat,
  heading: string,
  following: readonly string[],
): Omit<CrashReport, 'line'> | undefined {
  if (format.isComplete?.(following, heading) === false) return undefined;
  const cause = format.cause === undefined ? heading : format.cause(heading, following);
  if (cause === undefined) return undefined;
  const text = formatLogLine(cause.trim());
  // The lines after a report of one line are unrelated output.
  const stack = format.isComplete === undefined ? [] : following;
  const name = crashingFunction(heading, stack);
  return {
    text,
    template: anomalyKindFromOutput(text),
    function: name !== undefined && text.split(/[\s'`]/).includes(name) ? undefined : name,
    place: describeThrow(stackOfError([heading, ...following], 0), text),
    waiting: deadlockedGoFunctions(heading, stack) ?? deadlockedRubyMethods(heading, stack),
    heading,
    isDisconnect: isClosedConnection(text, stack),
  };
}
