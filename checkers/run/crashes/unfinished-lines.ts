/**
 * Finds the heading of a crash report after other output that has not ended its line, such as the dots of a test runner.
 * A program may also quote such a heading, so the text before it must not look like a log entry, a label or a quotation.
 */

/** The first words of the headings in `crash-formats.ts`. */
const HEADING_START =
  /panic: |fatal error: |SIG[A-Z]+: |WARNING: (?:DATA RACE|\w+Sanitizer)|thread '|Exception (?:in|ignored in) |Process [\w-]+(?::\d+)*:$|Task exception was|Unhandled exception|Fatal Python error|#<Thread:|FATAL ERROR: |Assertion failed: |\*\*\* |(?:free|malloc|realloc)\(\): |double free or|terminate called|==\d+==|Segmentation fault|Bus error|Illegal instruction|(?<= )[\w.+-]+(?:: \S+:\d+: .*Assertion |:\d+:\d+: runtime error: )/;
/** The marks of finished tests, or the dots after a test's name. */
const PROGRESS = /(?:^|\.py )[.·sxXuEFPRSIW*]+$|\.\.\.? ?$|\.py(?:::\S+)? $/;
const QUOTING =
  /^\s|^\W*(?:\S+ ){0,2}\S*\d\d:\d\d:\d\d|(?:["'`=(#>|\]:-]|\\n) *$|recover|caught|handled|expect|\b(?:error|warn\w*|info|debug)\b|^E /i;
/** No stack follows these to confirm them. */
const ONE_LINE_REPORT =
  /^(?!panic|fatal|SIG|WARNING|thread|Exception|Process|Task|Unhandled|Fatal|FATAL|#<|==|terminate)/;
/** Only the end of a line is searched, which bounds the time that the patterns take. */
const MAX_LENGTH = 1000;

export function headingAfterText(line: string, headings: RegExp): string | undefined {
  const text = line.slice(-MAX_LENGTH).trimEnd();
  const start = text.search(HEADING_START);
  if (start <= 0) return undefined;
  const before = text.slice(0, start);
  const heading = text.slice(start);
  const isUnfinished = PROGRESS.test(before) || !(QUOTING.test(before) || ONE_LINE_REPORT.test(heading));
  return isUnfinished && headings.test(heading) ? heading : undefined;
}
