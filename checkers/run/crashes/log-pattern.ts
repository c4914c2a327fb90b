/**
 * Searches node logs for a forbidden pattern. Each matching line is a violation, and each template of such lines is one
 * kind of anomaly. The history is not used.
 *
 * If no line matched, and a log could not be read or lacks some output, the verdict is unknown.
 *
 * `details`: `LogPatternDetails`.
 */
import { stripVTControlCharacters } from 'node:util';
import { firstOfEachKind, type Anomaly } from '../../anomalies.ts';
import { CHANCE, INVALID, valid, type Conclusion } from '../../conclusion.ts';
import type { Checker, CheckResult } from '../../types.ts';
import {
  LostOutputTracker,
  NODE_LOG,
  extractOutputLine,
  formatLogLine,
  jsonStringValues,
  type LogLines,
} from './log-lines.ts';
import { anomalyKindFromOutput } from './log-template.ts';

export type LogPatternDetails = {
  /** The regular expression as a string. */
  readonly pattern: string;
  readonly logs: number;
  readonly lines: number;
  readonly matches: { readonly count: number; readonly first: readonly LogMatch[] };
  readonly problems: readonly { readonly node: string; readonly file: string; readonly error: string }[];
};

export type LogMatch = {
  readonly node: string;
  readonly file: string;
  /** The line number, starting at 1. */
  readonly line: number;
  /** The line, with control characters escaped and truncated if long. */
  readonly text: string;
};

export interface LogPatternOptions {
  /** The forbidden pattern. Defaults to `PANIC_PATTERN`. */
  readonly logPattern?: string | undefined;
  /** Returns the logs, with each node's `node.log` before its other logs. A history that is not from a run has none. */
  readonly logs?: (() => Iterable<LogLines>) | undefined;
}

/** Matches the panics and fatal errors of Go, Rust, Java, C and C++ programs. */
export const PANIC_PATTERN =
  "^panic: |^fatal error: |^thread '.*' panicked at |^Exception in thread \"|Assertion .* failed|ERROR: \\w+Sanitizer|Segmentation fault";

/** After this many, only the first match of each template is listed. */
const MAX_LISTED_MATCHES = 32;
/** Limit on templates, for lines that vary in a way that a template does not remove. */
const MAX_TEMPLATES = 100;
const TEMPLATE_OVERFLOW_TEXT = `more than ${MAX_TEMPLATES} different lines`;

export class LogPatternChecker implements Checker {
  readonly #pattern: RegExp;
  readonly #readLogs: () => Iterable<LogLines>;
  readonly #matches = { count: 0, first: [] as LogMatch[] };
  readonly #anomalies = new Map<string, Anomaly>();
  /** The matching lines of the current node's `node.log` whose originals have not been read yet, with their counts. */
  readonly #copiedLineCounts = new Map<string, number>();

  constructor(pattern: RegExp, logs: () => Iterable<LogLines>) {
    // The `g` and `y` flags would make `test` stateful.
    this.#pattern = new RegExp(pattern.source, pattern.flags.replace(/[gy]/g, ''));
    this.#readLogs = logs;
  }

  push(): void {
    // This check does not use the history.
  }

  finish(): CheckResult {
    const problems: LogPatternDetails['problems'][number][] = [];
    const lost = new LostOutputTracker();
    let logs = 0;
    let lines = 0;
    let previous: string | undefined;
    for (const log of this.#readLogs()) {
      const { node, file } = log;
      if (node !== previous) this.#copiedLineCounts.clear();
      previous = node;
      logs++;
      let line = 0;
      try {
        for (const text of log.lines) {
          line++;
          lost.push(log, text);
          if (this.#isMatch(text)) this.#add({ node, file, line }, extractOutputLine(text));
        }
      } catch (error) {
        problems.push({ node, file, error: error instanceof Error ? error.message : String(error) });
      }
      lines += line;
    }
    for (const node of lost.nodes)
      problems.push({
        node,
        file: 'output.log',
        error: 'output beyond its size limit was removed; log less',
      });
    const pattern = String(this.#pattern);
    const details: LogPatternDetails = { pattern, logs, lines, matches: this.#matches, problems };
    const anomalies = firstOfEachKind(this.#anomalies.values());
    return {
      checker: 'log-pattern',
      ...conclusionOf(details),
      summary: summaryOf(details),
      ...(anomalies.length > 0 && { anomalies }),
      details,
    };
  }

  /** A JavaScript node's `env.log()` writes JSON lines, so an anchored pattern is also tried on their strings. */
  #isMatch(line: string): boolean {
    if (this.#pattern.test(line)) return true;
    return (
      this.#pattern.source.includes('^') && jsonStringValues(line).some((text) => this.#pattern.test(text))
    );
  }

  #add(place: Omit<LogMatch, 'text'>, output: string): void {
    const match = { ...place, text: formatLogLine(output) };
    // The copy in `node.log` has no colours and no trailing spaces.
    const plainLine = formatLogLine(stripVTControlCharacters(output).trimEnd());
    const copies = this.#copiedLineCounts.get(plainLine) ?? 0;
    if (place.file === NODE_LOG) this.#copiedLineCounts.set(plainLine, copies + 1);
    else if (copies > 0) return void this.#copiedLineCounts.set(plainLine, copies - 1);
    this.#matches.count++;
    const template = anomalyKindFromOutput(plainLine);
    const isNewKind = !this.#anomalies.has(template) && this.#anomalies.size < MAX_TEMPLATES;
    if (isNewKind || this.#matches.first.length < MAX_LISTED_MATCHES) this.#matches.first.push(match);
    if (this.#anomalies.has(template)) return;
    const summary = describeLogMatch(match);
    if (isNewKind)
      // Name `node.log` in the kind, so that it does not depend on whether the line was copied there.
      this.#anomalies.set(template, {
        kind: anomalyKindFromOutput(describeLogMatch({ ...place, file: NODE_LOG, text: plainLine })),
        summary,
      });
    else this.#anomalies.set(TEMPLATE_OVERFLOW_TEXT, { kind: TEMPLATE_OVERFLOW_TEXT, summary });
  }
}

/** Returns why a forbidden line may be missing from the anomalies of an invalid check. */
export function whyLinesAreUnchecked(
  details: LogPatternDetails,
  anomalies: readonly Anomaly[],
): string | undefined {
  if (anomalies.some(({ kind }) => kind === TEMPLATE_OVERFLOW_TEXT))
    return `no verdict on further lines, because ${TEMPLATE_OVERFLOW_TEXT} match; exclude the frequent message from \`logPattern\``;
  return details.problems.length === 0
    ? undefined
    : summaryOf({ ...details, matches: { count: 0, first: [] } });
}

/** Returns the details with only the line that `anomaly` describes. */
export function detailsOfLogLine(details: LogPatternDetails, { summary }: Anomaly): LogPatternDetails {
  const first = details.matches.first.filter((match) => describeLogMatch(match) === summary);
  return { ...details, matches: { count: 1, first } };
}

function describeLogMatch({ node, line, file, text }: LogMatch): string {
  return `${node} logged, on line ${line} of ${file}: ${text}`;
}

function conclusionOf({ matches, problems, logs }: LogPatternDetails): Conclusion {
  if (matches.count > 0) return INVALID;
  return problems.length > 0 || logs === 0 ? CHANCE : valid(logs);
}

function summaryOf({ pattern, matches, problems, logs, lines }: LogPatternDetails): string {
  const match = matches.first[0];
  if (match) return `${describeLogMatch(match)}${matches.count > 1 ? `, and ${matches.count - 1} more` : ''}`;
  const problem = problems[0];
  if (problem) return `${problem.file} of ${problem.node} could not be read: ${problem.error}`;
  if (logs === 0) return 'there are no logs';
  return `no line matches ${pattern} (${lines} lines in ${logs} ${logs === 1 ? 'log' : 'logs'})`;
}
