/** The lines with which `make` reports a failed recipe. It exits with 2, whatever the recipe's exit code. */
import type { TestRunner } from '../runner.ts';

const FAILED_RECIPE =
  /^g?make(?:\[\d+\])?: \*\*\* \[(?:.*:\d+: )?(.+?)\] (?:Error (\d+)|([A-Z][a-z].*?)(?: \(core dumped\))?)$/;
const OWN_LINE = /^g?make(?:\[\d+\])?: /;

export const MAKE: TestRunner = {
  name: 'make',
  sign: FAILED_RECIPE,
  exitCodes: [2],
  isWrapper: true,
  read({ lines }, report) {
    let from = 0;
    let hasOutput = true;
    for (const { text, number } of lines) {
      const [, name, code, signal] = FAILED_RECIPE.exec(text) ?? [];
      // A recursive `make` reports the same failure at each level.
      if (name !== undefined && (hasOutput || code !== '2'))
        report.failProgram({ name, isTest: false, ending: signal ?? Number(code), from, to: number });
      if (name !== undefined) {
        from = number;
        hasOutput = false;
      } else if (!OWN_LINE.test(text)) hasOutput = true;
      if (OWN_LINE.test(text) && !hasOutput) report.end(number);
    }
  },
};
