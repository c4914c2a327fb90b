/** Disables colors if `NO_COLOR` is set (see no-color.org). Chalk does not check this variable itself. */
import chalk, { chalkStderr } from 'chalk';

export function respectNoColour({ NO_COLOR, FORCE_COLOR }: NodeJS.ProcessEnv): void {
  if ((NO_COLOR ?? '') === '' || FORCE_COLOR !== undefined) return;
  chalk.level = 0;
  chalkStderr.level = 0;
}
