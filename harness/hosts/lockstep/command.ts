/** Runs one command under the tracer, without the harness's driver. */
import { spawn } from 'node:child_process';
import { closeSync, openSync } from 'node:fs';
import { join } from 'node:path';
import { LIFELINE, sandboxEnvironment } from '../sandbox/enter.ts';
import { launchTracer, SPIN_LIMIT } from './launch.ts';
import type { TracerOptions, TracerSummary } from './protocol.ts';

export const OUTPUT_FILE = 'output.log';

export interface CommandOptions {
  readonly seed: number;
  /** An existing folder, which receives the command's output and the tracer's files. */
  readonly folder: string;
  /** The limit of virtual time, in ms. */
  readonly timeout?: number;
  readonly spinLimit?: number;
  readonly cpus?: number | undefined;
  readonly holds?: TracerOptions['holds'];
  /** The working directory. Defaults to that of the harness. */
  readonly cwd?: string;
  /** Kills the command. */
  readonly signal?: AbortSignal;
}

/** Resolves with undefined if the command was killed or the tracer failed, in which case the output says why. */
export async function runInLockstep(
  argv: readonly string[],
  { seed, cpus, holds, folder, timeout, spinLimit = SPIN_LIMIT, cwd = process.cwd(), signal }: CommandOptions,
): Promise<TracerSummary | undefined> {
  const tracer = await launchTracer({
    argv,
    seed,
    cpus,
    holds,
    folder,
    visiblePaths: [cwd],
    spinLimit,
    ...(timeout !== undefined && { timeout }),
  });
  // Always a file, because a program behaves differently on a terminal or a pipe.
  const output = openSync(join(folder, OUTPUT_FILE), 'a');
  const [program = '', ...args] = tracer.argv;
  const sandbox = spawn(program, args, {
    cwd,
    detached: true,
    env: sandboxEnvironment(),
    stdio: ['ignore', output, output, 'pipe'],
  });
  closeSync(output);
  const kill = (): void => void sandbox.stdio[LIFELINE]?.destroy();
  if (signal?.aborted === true) kill();
  signal?.addEventListener('abort', kill);
  await new Promise((resolve) => sandbox.once('error', resolve).once('close', resolve));
  signal?.removeEventListener('abort', kill);
  return tracer.finish();
}
