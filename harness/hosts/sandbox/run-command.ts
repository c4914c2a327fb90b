import { execa } from 'execa';
import { describeFailure } from '../../words/failure-cause.ts';
import { shellWord } from '../../words/shell-words.ts';
import { elided } from '../../words/text.ts';
import { sandboxEnvironment } from './enter.ts';

export interface CommandOptions {
  readonly cwd?: string;
  readonly env?: { readonly [name: string]: string };
  readonly input?: string;
  /** The timeout in ms. */
  readonly timeout?: number;
  /** The command as an error shows it, without wrappers such as `nsenter`. Defaults to `argv`. */
  readonly shownAs?: readonly string[];
}

/** Runs a command and returns its stdout. Rejects with the command and the likely cause if it fails. */
export async function runCommand(argv: readonly string[], options: CommandOptions = {}): Promise<string> {
  const [file = '', ...args] = argv;
  const { env, input, cwd, timeout, shownAs = argv } = options;
  const { failed, stdout, stderr, exitCode, signal, timedOut, code } = await execa(file, args, {
    reject: false,
    env: { ...sandboxEnvironment(), ...env },
    extendEnv: false,
    ...(cwd !== undefined && { cwd }),
    ...(timeout !== undefined && { timeout, killSignal: 'SIGKILL' as const }),
    ...(input === undefined ? { stdin: 'ignore' as const } : { input }),
  });
  if (!failed) return stdout;
  const how = timedOut
    ? `timed out after ${(timeout ?? 0) / 1000} s`
    : code === 'ENOENT'
      ? 'was not found'
      : signal === undefined
        ? `exited with code ${exitCode}`
        : `was killed by ${signal}`;
  const command = elided(shownAs.map(shellWord).join(' '));
  throw new Error(describeFailure(`\`${command}\` ${how}`, `${stdout}\n${stderr}`.split('\n')));
}
