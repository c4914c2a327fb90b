/** Runs one command under the tracer, without the harness's driver. */
import { appendFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { sandboxEnvironment } from '../../platform/sandbox/enter.ts';
import { tracedEnvironment } from './environment.ts';
import type { ViewOptions } from './files/protocol.ts';
import { Scratch } from './files/scratch.ts';
import { Lease } from './pool.ts';
import {
  OUTPUT_FILE,
  DEFAULT_SPIN_LIMIT_SECONDS,
  type FolderAlias,
  type TracerOptions,
  type TracerSummary,
} from './protocol.ts';

export { OUTPUT_FILE };

/** `folder` must exist. It also receives the command's output. */
export interface CommandOptions extends Omit<
  TracerOptions,
  'argv' | 'isDriver' | 'visiblePaths' | 'spinLimit' | 'view'
> {
  /** By default, the command has a view of the files that is discarded. With `shared`, it changes the real ones outside `/tmp`, and with `real`, all. */
  readonly files?: ViewOptions | 'shared' | 'real';
  readonly spinLimit?: number;
  /** The working directory. Defaults to that of the harness. */
  readonly cwd?: string;
  /** Defaults to what a command gets of the harness's environment. */
  readonly env?: Readonly<Record<string, string>>;
  readonly alias?: FolderAlias | undefined;
  /** Kills the command. */
  readonly signal?: AbortSignal;
}

/** Resolves with undefined if the command was killed or the tracer failed, in which case the output says why. */
export async function runInLockstep(
  argv: readonly string[],
  { files, ...options }: CommandOptions,
): Promise<TracerSummary | undefined> {
  if (files !== undefined) return trace(argv, files, options);
  const scratch = new Scratch();
  return trace(argv, { store: scratch.createStore() }, options).finally(() => scratch.close());
}

async function trace(
  argv: readonly string[],
  files: NonNullable<CommandOptions['files']>,
  {
    folder,
    spinLimit = DEFAULT_SPIN_LIMIT_SECONDS,
    cwd = process.cwd(),
    env,
    alias,
    signal,
    ...rest
  }: CommandOptions,
): Promise<TracerSummary | undefined> {
  env ??= tracedEnvironment(sandboxEnvironment(), { isCommand: true }).env;
  const view = typeof files === 'object' ? files : undefined;
  const lease = await Lease.acquire({ cwd, env, alias, use: 'commands', usesRealFiles: files === 'real' });
  const { tracer } = lease;
  const report = (text: Buffer | string): void => appendFileSync(join(folder, OUTPUT_FILE), text);
  const kill = (): void => tracer.kill();
  report('');
  for (const stream of tracer.output) stream.on('data', report);
  if (signal?.aborted === true) kill();
  signal?.addEventListener('abort', kill);
  const options = {
    ...rest,
    argv,
    view,
    isDriver: false,
    folder: resolve(folder),
    visiblePaths: [cwd, alias?.shownAs ?? cwd, view?.store ?? cwd],
    spinLimit,
  };
  const reply = await tracer.request('trace', options);
  signal?.removeEventListener('abort', kill);
  for (const stream of tracer.output) stream.off('data', report);
  await lease.release();
  return reply?.summary;
}
