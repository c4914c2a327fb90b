/** `faultline complete SHELL`: prints a completion script, and serves the requests that the script makes on Tab. */
import { Command } from 'commander';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { EXIT } from '../../exit-codes.ts';
import { printError, stdout } from '../../output.ts';
import { templateFolder } from '../../../../platform/node/templates.ts';

const SHELLS = ['bash', 'zsh', 'fish', 'powershell'] as const;

/** `commands` loads the named command, or all commands if there is no name. It is called only to complete words. */
export function completeCommand(
  commands: (name: string | undefined) => Promise<readonly Command[]>,
): Command {
  return new Command('complete')
    .description('print a shell completion script')
    .argument('[shell]', `one of ${SHELLS.join(', ')}`)
    .argument('[words...]', 'after --: the words typed so far; prints the possible completions')
    .allowExcessArguments()
    .addHelpText(
      'after',
      `
Completes commands, options, plan files, run folders and the names used in plans.

Examples:
  source <(faultline complete bash)                      # add to ~/.bashrc
  source <(faultline complete zsh)                       # add to ~/.zshrc
  faultline complete fish > ~/.config/fish/completions/faultline.fish
  faultline complete powershell >> $PROFILE
  faultline complete -- run plans/                       # the call that the scripts make`,
    )
    .action(async () => {
      // Read the raw arguments, because the words to complete may look like options of this command.
      const words = process.argv.slice(process.argv.indexOf('complete') + 1);
      if (words[0] === '--') {
        const { completeWords } = await import('./completions.ts');
        stdout.columns(await completeWords(commands, words.slice(1)));
        return;
      }
      const shell = SHELLS.find((name) => name === words[0]);
      if (shell === undefined) {
        printError(`complete: expected one of ${SHELLS.join(', ')}`);
        process.exitCode = EXIT.usage;
        return;
      }
      const file = `faultline.${shell === 'powershell' ? 'ps1' : shell}`;
      stdout.block(readFileSync(join(templateFolder('completion'), file), 'utf8'));
    });
}
