/** The output of `cargo nextest run` in a script. The output of each failed test is that of Rust's test harness. */
import type { FailedProgram, TestRunner } from '../runner.ts';

const STATUS = /^ *(?:TRY \d+ )?([A-Z][A-Z+ -]*?) \[[ >]*[\d.]+s\] (?:\([^)]*\) )?(\S.*)/;
const FAILED_STATUS = /^(?:FAIL.*|TIMEOUT|TMT|ABORT|SIG\w+|LEAK-FAIL|LKFAIL)$/;
const SUMMARY = /^ +Summary \[ *[\d.]+s\] [\d/]+ tests? run: /;

export const NEXTEST: TestRunner = {
  name: 'nextest',
  sign: SUMMARY,
  exitCodes: [100],
  earlyEnd: /^ +Summary \[.*\] \d+\/\d+ tests? run: /,
  read({ lines }, report) {
    const failed = new Map<string, FailedProgram>();
    let open: Omit<FailedProgram, 'to'> | undefined;
    for (const { text, number } of lines) {
      const [, status, name] = STATUS.exec(text) ?? [];
      const isEnd = SUMMARY.test(text) || text === 'error: test run failed';
      if (status === undefined && !isEnd) continue;
      // A failed test is listed twice, with its output in one of the places.
      if (open !== undefined && (!failed.has(open.name) || number > open.from + 2))
        failed.set(open.name, { ...open, to: number });
      open =
        status !== undefined && FAILED_STATUS.test(status)
          ? { name: name!, isTest: true, ending: status.startsWith('FAIL') ? 'failed' : status, from: number }
          : undefined;
      // A flaky test has failed before it passed.
      if (SUMMARY.test(text)) report.addCounts(text.replace(' flaky', ' failed'));
      if (isEnd) report.end(number);
    }
    for (const program of failed.values()) report.failProgram(program);
  },
};
