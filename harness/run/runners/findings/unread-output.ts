/**
 * Tells apart the failures of a runner whose format is not known, so that a second failure does not pass as the first.
 *
 *  - Each line that looks like the result of a failed test is a cause of its own.
 *  - A line that only sums up the tests is never a cause.
 *  - If the summary counts failures that no line shows, a digest of the whole output stands for them. Almost any change of
 *    the output is then a new finding, which is the safe mistake.
 */
import { createHash } from 'node:crypto';
import { formatLogLine } from '../../../../checkers/run/crashes/log-lines.ts';
import { anomalyKindFromOutput } from '../../../../checkers/run/crashes/log-template.ts';
import { plural } from '../../../../platform/text/text.ts';
import { sumOf, type Line } from '../runner.ts';
import type { ExitCause } from './exit-cause.ts';
import { RELAYED_FAILURE } from './unexplained-exits.ts';

const FAILED_RESULT = [
  /\b(?:FAIL(?:ED|URE)?|NOT OK|NOK|KO|WRONG|MISMATCH|BROKEN)\b|[✗✘✖❌]|^\s*\d+\) \S/,
  /^\W*(?:not ok|fail(?:ed|ure)?(?! to)|error|wrong|mismatch)\b|\b(?:fail(?:ed|s)?|not ok|error)\W*$/i,
  /^\s*\S+[:(]\d+\)?:.*\b(?:error|fail|assert|expected)|(?:test|check|case|assertion).*\bfail(?:ed|s|ure)\b|\bexpected\b.*\b(?:got|but|actual)\b|\bgot\b.*\b(?:want|expected)\b/i,
];
const PASSED_RESULT =
  /^\W*(?:ok|pass(?:ed)?|skip(?:ped)?|xfail)\b|[✓✔]|\b(?:ok|pass(?:ed)?)\W*$(?<!not ok\W*)/i;
/** A program's log has errors that it has handled, and other ones in each seed. */
const LOG_LINE =
  /^\W*(?:\S+ ){0,2}\S*\d\d:\d\d:\d\d|^\{"|^(?:time|ts|level)=|^\W*(?:WARN|INFO|DEBUG)|^==\d+==/;
const OUTCOME_WORD = /^(?:fail(?:s|ed|ing|ures?)?|errors?|errored|pass(?:ed|es|ing)?|succe\w+|ok)$/;
const SUMMARY_WORD =
  /^(?:(?:test|subtest|check|case|suite|spec|example|scenario|step|assertion|run|result|total|file|skip|warning|second|sec|pending|omission|notification|program)s?|summary|status|overall|final|skipped|ignored|executed|ran|done|finished|completed?|detected|found|time|elapsed|duration|took|build|unit|doctest|some|all|not|no|one|or|more|the|there|was|were|is|are|ha(?:s|ve|d)|of|out|in|with|and|m?s)$/;
/** The number in `test 7` or `parse_2` is a part of a name. Other numbers are values. */
const NUMBERED_NAME =
  /(?:test|case|check|spec|step)(?:[a-z_]*|[ #-]+)\d+\b|\b[a-z]\w*_\d+\b|(?<=\bFAIL\w*\W+)[a-z]+\d+\b/gi;
/** Matches a last line that is the same for many errors: a bracket, a rule, or the version that Node.js prints. */
const EMPTY_ENDING = /^[^\p{L}\d]*$|^Node\.js v\d/u;
const MAX_CAUSES = 20;
const MAX_DIGESTED_LINES = 100_000;

/** Whether a line has only counts and general words, such as `Result: FAIL` or `3 tests, 1 failure`. */
function isSummary(text: string): boolean {
  if (
    /\d+ (?:tests? )?passed\b.*\d+ (?:tests? )?failed\b|\d+ failed\b.*\d+ passed\b|passed\W+\d+.*failed\W+\d+|failed\W+\d+.*passed\W+\d+|\b\d+(?: of | out of |\/)\d+ (?:tests|checks) failed/i.test(
      text,
    )
  )
    return true;
  const words = text.toLowerCase().match(/[\p{L}_]+/gu) ?? [];
  return (
    text.match(NUMBERED_NAME) === null &&
    words.some((word) => OUTCOME_WORD.test(word)) &&
    words.every((word) => OUTCOME_WORD.test(word) || SUMMARY_WORD.test(word))
  );
}

const countOfFailures = (summary: string): number =>
  /(?:fail\w*|errors?) *[:=] *\d+(?! *\w*\/| of)/i.test(summary) && !/\d failed/i.test(summary)
    ? sumOf(/(?:fail\w*|errors?) *[:=] *(\d+)/gi, summary)
    : sumOf(/(\d+)(?:(?: of | out of |\/)\d+)? (?:(?!pass)[a-z()]+ )?(?:fail|error)/gi, summary);

function templateOf(text: string): string {
  const names = text.match(NUMBERED_NAME);
  return anomalyKindFromOutput(text) + (names === null ? '' : ` (${names.join(', ')})`);
}

/** Reads the output of one failed program, line by line. */
export class UnreadOutput {
  /** The texts of the failed results by their templates. */
  readonly #results = new Map<string, string>();
  readonly #templates = new Set<string>();
  /** A result that ends with a colon continues in the next line. */
  #heading: string | undefined;
  #hasLookalikes = false;
  #summary: string | undefined;
  #lastWords: string | undefined;
  #counted = 0;

  push({ text: raw }: Line): void {
    const text = formatLogLine(raw.replaceAll('\t', ' ')).trim();
    if (text === '' || LOG_LINE.test(text)) return;
    if (!EMPTY_ENDING.test(text)) this.#lastWords = text;
    if (isSummary(text)) {
      this.#counted = Math.max(this.#counted, countOfFailures(text));
      if (this.#counted > 0 && countOfFailures(text) === this.#counted) this.#summary = text;
      return;
    }
    if (RELAYED_FAILURE.test(text) || PASSED_RESULT.test(text)) return;
    if (this.#templates.size < MAX_DIGESTED_LINES) this.#templates.add(templateOf(text));
    const heading = this.#heading;
    this.#heading = undefined;
    if (heading !== undefined) this.#addResult(`${heading} ${text}`);
    else if (!FAILED_RESULT.some((pattern) => pattern.test(text))) return;
    else if (text.endsWith(':')) this.#heading = text;
    else this.#addResult(text);
  }

  /** `last` is the cause that the end of the output suggests. It comes first, unless it is a summary. */
  causes(last: ExitCause | undefined): readonly ExitCause[] {
    const isSummed =
      last !== undefined &&
      last.crash === undefined &&
      (isSummary(last.text) || RELAYED_FAILURE.test(last.text) || EMPTY_ENDING.test(last.text));
    const results = [...this.#results].map(([template, text]) => ({ text, template }));
    const same = last && results.find(({ text }) => text.includes(last.text.trim()));
    const first = last === undefined || isSummed ? [] : [last.crash === undefined ? (same ?? last) : last];
    const causes = [...first, ...results.filter((result) => isSummed || result !== same)];
    const isIncomplete =
      (isSummed && causes.length === 0) ||
      causes.length > MAX_CAUSES ||
      this.#counted > causes.length ||
      (this.#counted > 1 && this.#hasLookalikes);
    return isIncomplete ? [...causes.slice(0, MAX_CAUSES), this.#unnamedFailures(last)] : causes;
  }

  #addResult(text: string): void {
    const template = templateOf(text);
    const earlier = this.#results.get(template);
    this.#hasLookalikes ||= earlier !== undefined && earlier !== text;
    if (earlier !== undefined || this.#results.size <= MAX_CAUSES) this.#results.set(template, text);
  }

  #unnamedFailures(last: ExitCause | undefined): ExitCause {
    // The order of lines depends on the seed.
    const digest = createHash('sha256')
      .update([...this.#templates].sort().join('\n'))
      .digest('hex')
      .slice(0, 6);
    const failures = this.#counted > 0 ? plural(this.#counted, 'unnamed failure') : 'unnamed failures';
    const ending = last && EMPTY_ENDING.test(last.text) ? this.#lastWords : last?.text;
    return { text: this.#summary ?? ending ?? failures, template: `${failures} (output@${digest})` };
  }
}
