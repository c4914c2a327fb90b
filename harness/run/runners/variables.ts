/** How the environment of tests differs from that of the user's shell. */
import { sandboxEnvironment } from '../../../platform/sandbox/enter.ts';
import { tracedEnvironment } from '../../../tracer/index.ts';

/** Defaults for every command. Without its output, all failures of a test of CTest look alike. */
const RUNNER_VARIABLES = { CTEST_OUTPUT_ON_FAILURE: '1' } as const;

export const commandEnvironment = (): Record<string, string> => ({
  ...RUNNER_VARIABLES,
  ...sandboxEnvironment(),
});

/** Variables that shells, terminals and launchers set, and on which no test depends. */
const INCIDENTAL_VARIABLES =
  /^(?:_|PWD|OLDPWD|SHLVL|INIT_CWD|COLUMNS|LINES|WINDOWID|STY|TMUX.*|COLOR(?:TERM)?|LS_COLORS|NODE|EDITOR|INVOCATION_ID|JOURNAL_STREAM|SSH_(?:CLIENT|CONNECTION|TTY)|(?:TERM|XDG_SESSION|VSCODE|ITERM|KITTY|GNOME|npm|VITEST|NODE_CHANNEL|FAULTLINE)_.*)$/;
const MAX_NAMES_PER_PREFIX = 3;

/** Returns a sentence that names the user's variables which the tests of `argv` do not get, if there are any. */
export function removedVariableNotes(argv: readonly string[]): readonly string[] {
  const { env } = tracedEnvironment(sandboxEnvironment(), { isCommand: true });
  const removed = Object.keys(process.env)
    .filter((name) => !(name in env) && !INCIDENTAL_VARIABLES.test(name))
    .filter((name) => !argv.some((word) => word.startsWith(`${name}=`)))
    .sort();
  const names = removed.map((name) => {
    const prefix = `${name.split('_', 1)[0]}_`;
    return removed.filter((other) => other.startsWith(prefix)).length > MAX_NAMES_PER_PREFIX
      ? `${prefix}*`
      : name;
  });
  if (names.length === 0) return [];
  return [
    `The tests did not get ${[...new Set(names)].join(', ')}. To pass a variable, start the command with env NAME=VALUE.`,
  ];
}
