/** Implements `faultline script`. */
import chalk from 'chalk';
import { errorText } from '../../../../systems/programs/kit/outcome.ts';
import {
  meetsExpectation,
  parseScript,
  scriptLines,
  ScriptMistake,
  type ScriptStep,
} from '../../../run/sql/script.ts';
import { secretsOf } from '../../../secrets/secrets.ts';
import { readTextFile, TextEncodingError } from '../../../../platform/node/text-file.ts';
import { printableLine } from '../../../../platform/text/printable.ts';
import { plural } from '../../../../platform/text/text.ts';
import { EXIT, type ExitCode } from '../../exit-codes.ts';
import { printError, stdout } from '../../output.ts';
import { runTaskOnDatabase, planOfDatabase, type SqlCliOptions } from './database.ts';

export async function script(database: string, file: string, options: SqlCliOptions): Promise<ExitCode> {
  let steps: readonly ScriptStep[];
  try {
    steps = parseScript(readTextFile(file));
  } catch (error) {
    if (error instanceof ScriptMistake)
      for (const { line, message } of error.problems) printError(`${file}:${line}: ${message}`);
    else
      printError(
        error instanceof TextEncodingError ? error.message : `cannot read ${file}: ${errorText(error)}`,
      );
    return EXIT.usage;
  }
  if (!steps.some(({ session }) => session !== undefined)) {
    printError(`${file} names no session; end a line with a comment such as "-- T1"`);
    return EXIT.usage;
  }
  const plan = await planOfDatabase(database, options);
  if (plan === undefined) return EXIT.usage;
  const { result, release } = await runTaskOnDatabase(plan, { kind: 'script', steps });
  if (result === undefined) return EXIT.interrupted;
  const compared = steps.map((step, at) => {
    // Match results to steps per session, because a session sends no more steps after one that gets no answer.
    const position = steps.slice(0, at).filter(({ session }) => session === step.session).length;
    const actual = result.filter(({ session }) => session === step.session)[position]?.expected ?? 'not sent';
    const isFailure = /^(waits, then )?(error|no answer)|^not sent/.test(actual);
    return {
      ...step,
      actual,
      differs: step.expected === undefined ? isFailure : !meetsExpectation(actual, step.expected),
    };
  });
  const differences = compared.filter(({ differs }) => differs).length;
  const shown = secretsOf(plan).hideIn(compared);
  if (options.json) stdout.json({ release, steps: shown });
  else {
    for (const { text, session, expected = 'success', actual, differs } of shown) {
      const line = printableLine(scriptLines([{ text, session, expected: actual }])[0]!);
      const note = session === undefined ? ` -- ${actual}` : `  (expected: ${expected})`;
      stdout.line(differs ? chalk.red(`${line}${printableLine(note)}`) : line);
    }
    const summary =
      differences === 0 ? 'every result is as expected' : `${plural(differences, 'unexpected result')}`;
    stdout.line(chalk.bold(`-- ${printableLine(release)}: ${summary}`));
  }
  return differences === 0 ? EXIT.met : EXIT.violated;
}
