/** Starts the sandbox process of a run under the tracer. There it is called the driver. */
import { resolve } from 'node:path';
import { PassThrough } from 'node:stream';
import type { SandboxEnd, SandboxProcess, SandboxRun } from '../../definition.ts';
import {
  DEFAULT_SPIN_LIMIT_SECONDS,
  HEAP_FLAGS,
  Lease,
  unmatchedText,
  type TracerOptions,
} from '../../../../tracer/index.ts';

/**
 * Node.js flags for the driver. V8's incremental marking paces itself by the clock, which stands still while the driver
 * runs. Background threads would only add thread switches. The driver spends its time in Node.js's built-in functions,
 * so the optimizing compiler costs more than it saves.
 */
const DRIVER_FLAGS = ['--no-incremental-marking', '--single-threaded', '--no-opt', ...HEAP_FLAGS];
const MAX_ATTEMPTS = 3;

export async function startDriver(
  [node = process.execPath, ...args]: readonly string[],
  run: SandboxRun,
  env: Readonly<Record<string, string>>,
): Promise<SandboxProcess> {
  const { folder, visiblePaths, seeds, branches, cpus, holds, coverage, alias, isReusable } = run;
  const options: TracerOptions = {
    argv: [node, ...DRIVER_FLAGS, ...args],
    isDriver: true,
    seed: seeds.network,
    branches,
    cpus,
    holds,
    coverage,
    folder: resolve(folder),
    visiblePaths,
    startTime: run.startTime,
    referenceTime: run.referenceTime,
    spinLimit: DEFAULT_SPIN_LIMIT_SECONDS,
    tools: run.tools,
  };
  const setup = {
    cwd: process.cwd(),
    env,
    alias,
    startTime: run.startTime,
    use: isReusable ? 'one driver' : 'drivers',
  } as const;
  const { lease, output } = await leaseTracer(setup, options);
  const { tracer } = lease;
  const whenEnded = tracer.request('trace', options).then(async (reply): Promise<SandboxEnd> => {
    const end = reply?.summary?.end;
    tracer.output.forEach((stream, index) => stream.unpipe(output[index]).resume());
    // A driver that has ended may have left messages unread, which must not reach the next one.
    if (end?.kind !== 'exited' || end.code !== 0) tracer.isReusable = false;
    await lease.release();
    const exitDescription =
      end?.kind === 'exited' ? `exit code ${end.code}` : end?.kind === 'killed' ? end.signal : undefined;
    return {
      how: exitDescription ?? (await tracer.whenExited),
      mistake: unmatchedText('holds.in', reply?.summary?.holds?.unmatched),
      abandoned: end?.kind === 'unsupported' ? end.reason : undefined,
    };
  });
  return { channel: tracer.child, output, whenEnded, kill: () => tracer.kill() };
}

/** A run that is alone takes the same two steps as one in a campaign, so that both have the same hash. */
async function leaseTracer(
  setup: Parameters<typeof Lease.acquire>[0],
  options: TracerOptions,
  attemptsLeft = MAX_ATTEMPTS,
): Promise<{ readonly lease: Lease; readonly output: readonly PassThrough[] }> {
  const lease = await Lease.acquire(setup);
  const { tracer } = lease;
  const output = tracer.output.map((stream) => stream.pipe(new PassThrough()));
  const reply =
    setup.use === 'one driver' && !tracer.hasDriver
      ? await tracer.request('start driver', options)
      : undefined;
  if (reply?.isReusable !== false || attemptsLeft === 1) return { lease, output };
  // The sandbox changes by itself if a mount of the machine goes away meanwhile.
  await lease.release();
  return leaseTracer(setup, options, attemptsLeft - 1);
}
