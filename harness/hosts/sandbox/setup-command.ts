/** Runs the commands that set up the sandbox itself, such as `ip` and `mount`. They must not depend on other processes. */
import { describeFailure } from '../../words/failure-cause.ts';
import { shellWord } from '../../words/shell-words.ts';
import { elided } from '../../words/text.ts';
import { runCommand } from './run-command.ts';

export interface SetupResult {
  readonly isOk: boolean;
  readonly output: string;
}

type Runner = (argv: readonly string[], input: string) => SetupResult;

let delegate: Runner | undefined;

/** Lets the sandbox's host run these commands in place of this process. */
export function delegateSetup(runner: Runner): void {
  delegate = runner;
}

/** Rejects with the command and the likely cause if it fails. */
export async function runSetup(argv: readonly string[], input?: string): Promise<void> {
  if (delegate === undefined) return void (await runCommand(argv, input === undefined ? {} : { input }));
  const { isOk, output } = delegate(argv, input ?? '');
  const command = elided(argv.map(shellWord).join(' '));
  if (!isOk) throw new Error(describeFailure(`\`${command}\` failed`, output.split('\n')));
}
