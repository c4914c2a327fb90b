/**
 * One injection of a fault by the plan's commands. A shell in its own session runs `start`, waits until a pipe from this
 * process closes, and then runs `stop`. So the fault is undone even if the harness is killed.
 */
import { spawn, type ChildProcess } from 'node:child_process';
import { closeSync, fstatSync, mkdtempSync, openSync, readSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { shellWord } from '../../../../platform/text/shell-words.ts';

/** How much of a failed command's output is shown, in bytes. */
const OUTPUT_TAIL_BYTES = 4096;

export interface GuardedFaultOptions {
  readonly start: readonly string[];
  readonly stop: readonly string[];
  readonly cwd: string;
}

export class GuardedFault {
  /** Rejects if `start` fails. `stop` must still be called, because `start` may have done a part of its work. */
  readonly whenStarted: Promise<void>;
  readonly #shell: ChildProcess;
  readonly #whenStopped: Promise<void>;

  constructor({ start, stop, cwd }: GuardedFaultOptions) {
    const run = (words: readonly string[]): string =>
      `(exec ${words.map(shellWord).join(' ')}) </dev/null 3>&-`;
    // Handle SIGPIPE instead of ignoring it, because `start` and `stop` would inherit an ignored signal.
    const script = `trap : PIPE; ${run(start)}; echo $? >&3; read -r _; ${run(stop)}`;
    const output = anonymousFile();
    this.#shell = spawn('sh', ['-c', script], {
      cwd,
      detached: true,
      stdio: ['pipe', output, output, 'pipe'],
    });
    const failure = (words: readonly string[], code: unknown): Error =>
      new Error(`\`${words.join(' ')}\` exited with ${String(code)}${lastLineOf(output)}`);
    this.whenStarted = new Promise((resolve, reject) => {
      this.#shell.once('error', reject);
      this.#shell.stdio[3]?.once('data', (text: Buffer) =>
        Number(text) === 0 ? resolve() : reject(failure(start, Number(text))),
      );
    });
    this.#whenStopped = new Promise<void>((resolve, reject) => {
      this.#shell.once('error', reject);
      this.#shell.once('close', (code, signal) =>
        code === 0 ? resolve() : reject(failure(stop, signal ?? code)),
      );
    }).finally(() => closeSync(output));
    this.#whenStopped.catch(() => undefined); // `stop` reports the error
    this.#shell.stdin?.on('error', () => undefined);
  }

  /** Rejects if the `stop` command fails. */
  stop(): Promise<void> {
    this.#shell.stdin?.end();
    return this.#whenStopped;
  }
}

/** A file instead of a pipe, because a server that `stop` starts inherits the descriptor and outlives the run. */
function anonymousFile(): number {
  const folder = mkdtempSync(join(tmpdir(), 'faultline-'));
  const file = openSync(join(folder, 'output'), 'a+');
  rmSync(folder, { recursive: true });
  return file;
}

function lastLineOf(file: number): string {
  const tail = Buffer.alloc(OUTPUT_TAIL_BYTES);
  const length = readSync(
    file,
    tail,
    0,
    OUTPUT_TAIL_BYTES,
    Math.max(0, fstatSync(file).size - OUTPUT_TAIL_BYTES),
  );
  const line = tail.toString('utf8', 0, length).trim().split('\n').at(-1);
  return line ? `: ${line}` : '';
}
