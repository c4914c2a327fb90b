/** The output of Mocha, which exits with the number of failures. */
import type { TestRunner } from '../runner.ts';
import { blocksOf, linesBefore, splitMessage } from './blocks.ts';
import { stackPlaces } from './stack-frames.ts';
import { hasSetting, programName, withFile, withOptions } from './command-line.ts';
import { retryScript } from './scripted-retries.ts';

const TOTAL = /^ {2}(\d+) (?:(passing) \(.*|(pending)|failing)$/;
const FAILURE = /^ {2}\d+\) (.*)/;
const CONFIGURATION_FILES = [
  'package.json',
  ...['js', 'cjs', 'json', 'jsonc', 'yml', 'yaml'].map((extension) => `.mocharc.${extension}`),
];

export const MOCHA: TestRunner = {
  name: 'Mocha',
  sign: TOTAL,
  exitCodes: [1],
  matches: (argv) => /^_?mocha(?:\.js)?$/.test(programName(argv)),
  mayPrintNoTotals: (argv) => hasSetting(/reporter|^-R|^--config/, argv, CONFIGURATION_FILES),
  withReportFile: (argv, file) =>
    withFile(withOptions(argv, `--require=${file}.cjs`), `${file}.cjs`, retryScript(file)),
  read({ lines }, report) {
    let remaining = 0;
    for (const { heading, body } of blocksOf(lines, (text) => TOTAL.test(text) || FAILURE.test(text))) {
      const [, count, passing, pending] = TOTAL.exec(heading.text) ?? [];
      if (count !== undefined && pending === undefined)
        report.failureTotals.push(passing === undefined ? Number(count) : 0);
      if (passing !== undefined) report.passed += Number(count);
      else if (pending !== undefined) report.skipped += Number(count);
      else if (count !== undefined) report.exitCodes.add(Math.min((remaining = Number(count)), 255));
      else if (remaining > 0) {
        // The title has one line for each suite.
        const own = [FAILURE.exec(heading.text)![1]!, ...linesBefore(body, /^\S/)];
        const length = own.findIndex((line) => line.endsWith(':')) + 1;
        const test = own
          .slice(0, length)
          .map((line) => line.trim())
          .join(' > ')
          .slice(0, -1);
        const message = splitMessage(linesBefore(own.slice(length), /^\s+at /));
        report.fail({ test, ...message, places: stackPlaces(own), line: heading.number });
        // Mocha leaves out the remaining tests of a suite whose hook has failed.
        report.hasEndedEarly ||= /"(?:before all|before each|after each)" hook/.test(test);
        remaining--;
      }
      if (remaining === 0 && heading.number > 0) report.end(heading.number);
    }
  },
};
