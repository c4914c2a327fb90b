/** Finds the line that says why a program ended with an error. */
import type { CrashReport } from '../../../../checkers/run/crashes/crash-reports.ts';
import { formatLogLine } from '../../../../checkers/run/crashes/log-lines.ts';
import { anomalyKindFromOutput } from '../../../../checkers/run/crashes/log-template.ts';
import type { Line } from '../runner.ts';

/** Matches a line that may say why a program exits with an error, but not a frame of a stack trace. */
export const ERROR_LINE =
  /^(?!\s|\S+\(.*\)$|SUMMARY: |==\d+==).*(?:error|exception|fatal|fail|assert|panic|abort)/i;
/** A complaint that is further from the end of the output does not explain the exit. */
const MAX_ERROR_DISTANCE = 30;
/** Runtimes print long reports, such as the stacks of all threads, between the cause and their exit. */
export const MAX_CRASH_REPORT_LINES = 2000;

/** How the command ended, if it did not stall. */
export interface CommandExit {
  /** Undefined if a signal killed it. */
  readonly code: number | undefined;
  readonly description: string;
}

export interface ExitCause {
  readonly text: string;
  /** `text` without what varies between runs. */
  readonly template: string;
  /** Set if the cause is a crash. */
  readonly crash?: CrashReport;
}

/**
 * `lines` are the last that the program printed, and `crash` is its last crash report. If `isSudden`, as after a signal,
 * the program has had no chance to say why, so only a complaint in its last line is a cause.
 */
export function findExitCause(
  lines: readonly Line[],
  crash: CrashReport | undefined,
  isSudden: boolean,
): ExitCause | undefined {
  const shown = lines
    .filter(({ text }) => text !== '')
    .slice(-MAX_ERROR_DISTANCE)
    .map(({ text, number }) => ({ text: formatLogLine(text.replaceAll('\t', ' ')), number }));
  const lastLine = shown.at(-1)?.text.trim();
  const errorLine = shown.findLast(({ text }) => ERROR_LINE.test(text));
  const isFatal =
    crash !== undefined &&
    (lines.at(-1)?.number ?? Infinity) - crash.line < MAX_CRASH_REPORT_LINES &&
    (errorLine === undefined || errorLine.number <= crash.line + 1 || crash.text.includes(errorLine.text));
  if (isFatal) return { text: crash.text, template: crash.template, crash };
  const text = !isSudden
    ? (errorLine?.text ?? lastLine)
    : errorLine?.text === lastLine
      ? lastLine
      : undefined;
  return text === undefined ? undefined : { text, template: anomalyKindFromOutput(text) };
}

/** Appends a cause to how a program ended. */
export function withCause(ending: string, cause: ExitCause | undefined): { kind: string; summary: string } {
  return cause === undefined
    ? { kind: ending, summary: ending }
    : { kind: `${ending}: ${cause.template}`, summary: `${ending}: ${cause.text}` };
}
