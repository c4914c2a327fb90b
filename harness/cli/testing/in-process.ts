/**
 * Runs the built CLI inside the test process, which avoids Node's startup time. Tests of signals, terminals or crashes
 * need a real child process instead.
 */
import { fileURLToPath } from 'node:url';
import { classifyError } from '../failure.ts';
import { main } from '../program.ts';

export interface CommandResult {
  readonly exitCode: number;
  /** The standard output, without the trailing newline. */
  readonly stdout: string;
  readonly stderr: string;
}

const CLI_PATH = fileURLToPath(new URL('../../../dist/harness/cli/main.js', import.meta.url));

/**
 * The previous command. Commands run one at a time, because they share the working directory, arguments and streams.
 */
let previousCommand: Promise<unknown> = Promise.resolve();

/** Runs `faultline ARGS` in `cwd`. */
export function faultlineIn(cwd: string, ...args: readonly string[]): Promise<CommandResult> {
  const answer = previousCommand.then(() => runCommandInProcess(cwd, args));
  previousCommand = answer.catch(() => undefined);
  return answer;
}

async function runCommandInProcess(cwd: string, args: readonly string[]): Promise<CommandResult> {
  const before = { cwd: process.cwd(), argv: process.argv, exitCode: process.exitCode };
  const stdout = captureWrites(process.stdout);
  const stderr = captureWrites(process.stderr);
  process.chdir(cwd);
  process.argv = [process.execPath, CLI_PATH, ...args];
  process.exitCode = undefined;
  let thrown = '';
  try {
    await main();
  } catch (error) {
    const { line, exit } = classifyError(error);
    process.exitCode = exit;
    thrown = `${line}\n`;
  } finally {
    stdout.release();
    stderr.release();
    process.chdir(before.cwd);
    process.argv = before.argv;
  }
  const exitCode = Number(process.exitCode ?? 0);
  process.exitCode = before.exitCode;
  const withoutEnd = (text: string): string => text.replace(/\n$/, '');
  return { exitCode, stdout: withoutEnd(stdout.text()), stderr: withoutEnd(stderr.text() + thrown) };
}

/** Captures writes to `stream` until `release` is called. */
function captureWrites(stream: NodeJS.WriteStream): {
  readonly text: () => string;
  readonly release: () => void;
} {
  const { write } = stream;
  const pieces: string[] = [];
  stream.write = (piece: string | Uint8Array) => {
    pieces.push(typeof piece === 'string' ? piece : Buffer.from(piece).toString());
    return true;
  };
  return { text: () => pieces.join(''), release: () => void (stream.write = write) };
}
