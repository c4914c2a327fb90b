/** The output of a GoogleTest program, also with `--gtest_brief`. */
import type { TestRunner } from '../runner.ts';
import type { Place } from '../test-failure.ts';

const FAILURE = /(?:(\S+):(\d+)|unknown file): Failure$/;
const MARKER = /\[(?: RUN {6}| {7}OK | {2}FAILED {2}| {2}SKIPPED | {2}PASSED {2}|={10}|-{10})\] /;
const TEST = /\[(?: RUN {6}| {2}(FAILED) {2})\] ([\w/]+\.[\w/]+)/;
const SUMMARY = /^\[={10}\] \d+ tests? from .* ran\./;
const MAX_MESSAGE_LINES = 6;

export const GOOGLETEST: TestRunner = {
  name: 'GoogleTest',
  sign: /^\[={10}\] (?:Running )?\d+ tests? from |^\[ {2}(?:PASSED {2}\] \d+ tests?\.|FAILED {2}\] [\w/]+\.)|^This program contains tests written using Google Test/,
  exitCodes: [1],
  read({ lines }, report) {
    let pending: { places: Place[]; texts: string[]; line: number }[] = [];
    let running: string | undefined;
    let isInSummary = false;
    const flush = (test = running ?? 'set-up or tear-down'): void => {
      for (const { places, texts, line } of pending) report.fail({ test, ...summarize(texts), places, line });
      pending = [];
    };
    for (const { text, number } of lines) {
      const failure = FAILURE.exec(text);
      if (failure !== null) {
        const places = failure[1] === undefined ? [] : [{ file: failure[1], line: Number(failure[2]) }];
        pending.push({ places, texts: [], line: number });
      } else if (MARKER.test(text)) {
        const [, failed, test] = TEST.exec(text) ?? [];
        const isResult = failed !== undefined && (!isInSummary || pending.length > 0);
        if (isResult && pending.length === 0) pending.push({ places: [], texts: [], line: number });
        flush(isResult ? test : undefined);
        running = failed === undefined ? test : undefined;
        isInSummary = SUMMARY.test(text) || (isInSummary && !/^\[(?:=| RUN)/.test(text));
      } else if (pending.length > 0 && pending.at(-1)!.texts.length < MAX_MESSAGE_LINES)
        pending.at(-1)!.texts.push(text.trim());
      const passed = /\[ {7}OK \] (\S+)/.exec(text)?.[1];
      if (passed !== undefined) report.pass(passed);
      const total = /^ *(\d+) FAILED TESTS?$/.exec(text)?.[1];
      if (total !== undefined) report.failureTotals.push(Number(total));
      report.passed += Number(/^\[ {2}PASSED {2}\] (\d+) tests?\./.exec(text)?.[1] ?? 0);
      report.skipped += Number(/^\[ {2}SKIPPED \] (\d+) tests?[,.]/.exec(text)?.[1] ?? 0);
      if (isInSummary && (MARKER.test(text) || /^ *\d+ FAILED TEST/.test(text))) report.end(number);
    }
    report.hasEndedEarly = running !== undefined;
    flush();
  },
};

/** What the test prints later follows the message without a mark, so only its start identifies it. */
function summarize(texts: readonly string[]): { message: string; detail: string } {
  const [first = ''] = texts;
  const length = first === 'Failed' || first.endsWith(':') ? 2 : 1;
  const message = texts.slice(0, length).join(' ').trim();
  return {
    message: message.replace(/^C\+\+ exception with description "(.*)" thrown/, 'exception ($1) thrown'),
    detail: texts.slice(length).join(' ').trim(),
  };
}
