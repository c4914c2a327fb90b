/** Runs a command until its process exits. execa alone waits for the pipes, which a process in the background may hold for ever. */
import { execa, type Options } from 'execa';
import type { ChildProcess } from 'node:child_process';
import type { Socket } from 'node:net';

/** How long the output may take to arrive after the exit, in ms. Only a command that leaves a process behind waits that long. */
const DRAIN_MS = 200;

export interface CommandExit {
  readonly failed: boolean;
  readonly timedOut: boolean;
  readonly stdout: string;
  readonly stderr: string;
  readonly exitCode?: number | undefined;
  readonly signal?: string | undefined;
  /** The code of the error, if the process could not be started. */
  readonly code?: string | undefined;
}

type RunOptions = Pick<Options, 'cwd' | 'env' | 'extendEnv' | 'detached' | 'timeout'> & {
  readonly input?: string | undefined;
  /** Gives every byte of the output, in Base64. Otherwise it is text without its last line break. */
  readonly keepsBytes?: boolean;
  readonly onSpawn?: (child: Pick<ChildProcess, 'pid' | 'killed' | 'once'>) => void;
};

/** Never rejects. The process is killed at the `timeout`. */
export async function runToExit(
  file: string,
  args: readonly string[],
  { timeout, input, keepsBytes, onSpawn, ...options }: RunOptions,
): Promise<CommandExit> {
  const child = execa(file, args, {
    ...options,
    reject: false,
    buffer: false,
    ...(input === undefined ? { stdin: 'ignore' as const } : { input }),
  });
  onSpawn?.(child.nodeChildProcess);
  const streams = [child.stdout, child.stderr] as Socket[];
  let isOver = false;
  const outputs = streams.map((stream) => {
    const chunks: Buffer[] = [];
    stream.on('data', (chunk: Buffer) => isOver || chunks.push(chunk));
    return chunks;
  });

  let timedOut = false;
  let timer = timeout ? setTimeout(() => (timedOut = child.kill('SIGKILL')), timeout) : undefined;
  const exited = new Promise<Omit<CommandExit, 'stdout' | 'stderr' | 'timedOut'>>((resolve) => {
    child.nodeChildProcess.once('exit', (exitCode, signal) => {
      clearTimeout(timer);
      const finish = (): void => {
        // The pipes stay open, because closing them would end a background process when it next writes.
        for (const stream of streams) stream.unref();
        resolve({ failed: exitCode !== 0, exitCode: exitCode ?? undefined, signal: signal ?? undefined });
      };
      // A busy event loop must read the pipes once more after the timer.
      timer = setTimeout(() => setImmediate(finish), DRAIN_MS);
    });
  });
  const { failed, exitCode, signal, code } = await Promise.race([child, exited]);
  clearTimeout(timer);
  isOver = true;
  const [stdout = '', stderr = ''] = outputs
    .map((chunks) => Buffer.concat(chunks))
    .map((bytes) => (keepsBytes ? bytes.toString('base64') : bytes.toString().replace(/\r?\n$/, '')));
  return { failed, timedOut, stdout, stderr, exitCode, signal, code };
}
