/** The lines with which the script of a build separates its programs. */
import { parseFailure, parseHeading, PROGRAM_HEADING } from '../build/script.ts';
import type { TestRunner } from '../runner.ts';
import { withoutLineNumber } from './cargo.ts';

export const BUILT_PROGRAMS: TestRunner = {
  name: 'the build',
  sign: PROGRAM_HEADING,
  exitCodes: [],
  read({ lines }, report) {
    let program: { kind: string; from: number; hasHarness: boolean } | undefined;
    // To cargo, an example or a target with a harness of its own is one test, which passes by exiting with 0.
    const finish = (): void => {
      if (program !== undefined && program.kind !== 'go test' && !program.hasHarness) report.passed++;
    };
    let last = 0;
    for (const { text, number } of lines) {
      last = number;
      const heading = parseHeading(text);
      const failure = parseFailure(text);
      if (heading !== undefined) {
        finish();
        report.sections.push({ ...heading, line: number });
        program = { kind: heading.kind, from: number, hasHarness: false };
      } else if (program !== undefined && failure !== undefined) {
        // Cargo ends the name of a program with a hash of the compiler and its settings.
        const name = withoutLineNumber(failure.label).replace(/-[\da-f]{16}\b/, '');
        const isTest = program.kind === 'doc test';
        report.failProgram({ name, isTest, ending: failure.code, from: program.from, to: number });
        report.exitCodes.add(failure.code);
      } else if (program !== undefined)
        program.hasHarness ||= /^running \d+ tests?$|^\d+ tests?, \d+ benchmarks?$/.test(text);
    }
    finish();
    if (report.programs.length > 0) report.end(last);
  },
};
