/**
 * Runs the built CLI inside the test process, which avoids Node's startup time. Tests of signals, terminals or crashes
 * need a real child process instead.
 */
import { fileURLToPath } from 'node:url';
import { failureOf } from '../failure.ts';
import { main } from '../program.ts';

export interface Answer {
  readonly exitCode: number;
  /** The standard output, without the trailing newline. */
  readonly stdout: string;
  readonly stderr: string;
}

const MAIN = fileURLToPath(new URL('../../../dist/harness/cli/main.js', import.meta.url));

/**
 * The previous command. Commands run one at a time, because they share the working directory, arguments and streams.
 */
let last: Promise<unknown> = Promise.resolve();

/** Runs `faultline ARGS` in `cwd`. */
export function faultlineIn(cwd: string, ...args: readonly string[]): Promise<Answer> {
  const answer = last.then(() => answerOf(cwd, args));
  last = answer.catch(() => undefined);
  return answer;
}

async function answerOf(cwd: string, args: readonly string[]): Promise<Answer> {
  const before = { cwd: process.cwd(), argv: process.argv, exitCode: process.exitCode };
  const stdout = held(process.stdout);
  const stderr = held(process.stderr);
  process.chdir(cwd);
  process.argv = [process.execPath, MAIN, ...args];
  process.exitCode = undefined;
  let thrown = '';
  try {
    await main();
  } catch (error) {
    const { line, exit } = failureOf(error);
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
function held(stream: NodeJS.WriteStream): { readonly text: () => string; readonly release: () => void } {
  const { write } = stream;
  const pieces: string[] = [];
  stream.write = (piece: string | Uint8Array) => {
    pieces.push(typeof piece === 'string' ? piece : Buffer.from(piece).toString());
    return true;
  };
  return { text: () => pieces.join(''), release: () => void (stream.write = write) };
}
