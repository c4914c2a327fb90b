/**
 * Selects the lines from the middle of a long output on which a verdict may depend: the results of tests, and the first
 * few copies of each message that may start a failure, with the lines after it.
 */
const FAILURE_WORDS =
  /panic|fatal|FATAL|Fatal|fail|FAIL|Fail|error:|Error|[Ee]xception|Traceback|Sanitizer|DATA RACE|SIG[A-Z]{3}|signal|terminate|overflowed|deadlock|corrupt|\(\): |Segmentation|Bus error|Illegal instr|Aborted|not ok|^Process /m;
const RESULT_LINE =
  /^[ \t]*(?:(?:---|===) [A-Z]|(?:not )?ok\b|test |running \d|PASS|Tests? |Ran \d|OK\b|1\.\.\d|# |\[(?:go|cargo|doc|nextest| +OK| RUN|=====))| \.\.\. |passed|PASSED/m;
const FOLLOWING_LINES = 40;
const MAX_COPIES = { failure: 3, result: 1000 } as const;
const MAX_LINE_LENGTH = 4096;

/** All text is in Latin-1, so that any bytes survive. */
export class OutputEvidence {
  readonly lines: string[] = [];
  bytes = 0;
  readonly #copies = new Map<string, number>();
  /** The middle may begin inside a line or a report. */
  #followingLeft = FOLLOWING_LINES;

  /** `text` consists of whole lines, unless a line is very long. */
  add(text: string): void {
    if (this.#followingLeft > 0 || FAILURE_WORDS.test(text) || RESULT_LINE.test(text))
      for (const line of text.replace(/\n$/, '').split('\n')) this.#addLine(line);
  }

  #addLine(whole: string): void {
    const at = whole.search(FAILURE_WORDS);
    const from = Math.max(0, at - MAX_LINE_LENGTH / 2);
    const line = whole.slice(from, from + MAX_LINE_LENGTH);
    const isResult = RESULT_LINE.test(line) && this.#count(line) <= MAX_COPIES.result;
    if (at >= 0 && (isResult || this.#count(line.replace(/\d+/g, '#')) <= MAX_COPIES.failure))
      this.#followingLeft = FOLLOWING_LINES;
    if (this.#followingLeft-- <= 0 && !isResult) return;
    this.bytes += line.length + 1;
    this.lines.push(detached(line));
  }

  #count(key: string): number {
    const count = (this.#copies.get(key) ?? 0) + 1;
    this.#copies.set(count === 1 ? detached(key) : key, count);
    return count;
  }
}

/** A slice of a string would keep its whole chunk in memory. */
const detached = (text: string): string => Buffer.from(text, 'latin1').toString('latin1');
