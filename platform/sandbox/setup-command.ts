/** Runs the commands that set up the sandbox itself, such as `ip` and `mount`. They must not depend on other processes. */
import { describeFailure } from '../text/failure-cause.ts';
import { shellWord } from '../text/shell-words.ts';
import { elideMiddle } from '../text/text.ts';
import { runCommand } from './run-command.ts';

export interface SetupResult {
  readonly isOk: boolean;
  readonly output: string;
}

type SetupRunner = (argv: readonly string[], input: string) => SetupResult;

let delegatedRunner: SetupRunner | undefined;

/** Lets the sandbox's host run these commands in place of this process. */
export function delegateSetup(runner: SetupRunner): void {
  delegatedRunner = runner;
}

/** Rejects with the command and the likely cause if it fails. */
export async function runSetup(argv: readonly string[], input?: string): Promise<void> {
  if (delegatedRunner === undefined)
    return void (await runCommand(argv, input === undefined ? {} : { input }));
  const { isOk, output } = delegatedRunner(argv, input ?? '');
  const command = elideMiddle(argv.map(shellWord).join(' '));
  if (!isOk) throw new Error(describeFailure(`\`${command}\` failed`, output.split('\n')));
}
