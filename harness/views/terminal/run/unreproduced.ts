import chalk from 'chalk';

/** For a run of a plan, whose `replay` names the changed files and the first step that differs. */
export function unreproducedLines(name: string): readonly string[] {
  return [
    chalk.yellow(`Not reproducible: a second run of ${name} did not show its failure.`),
    'The likely source is a file that has changed since, or a value that Faultline does not control. ' +
      '"faultline replay" names the first step that differs.',
  ];
}
