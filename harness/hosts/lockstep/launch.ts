/** Builds the command that runs a program under the tracer, in a sandbox. */
import { existsSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { builtModule } from '../../built.ts';
import type { SandboxLaunch, SandboxRun } from '../definition.ts';
import { setupScript } from '../netns/wiring.ts';
import { intoSandbox, LIFELINE } from '../sandbox/enter.ts';
import { claimProcessor } from './processor.ts';
import { SUMMARY_FILE, type TracerOptions, type TracerSummary } from './protocol.ts';
import { TUNING } from './tuning.ts';

/** The default for how long a thread may run without a system call, in seconds of CPU time. */
export const SPIN_LIMIT = 10;
/** The file descriptor of the sandbox's IPC channel. */
const CHANNEL = LIFELINE + 1;

/**
 * Node.js flags for the driver. V8's incremental marking paces itself by the clock, which stands still while the driver
 * runs. Background threads would only add thread switches, and the optimizing compiler costs more than it saves in a
 * short run.
 */
const DRIVER_FLAGS = ['--no-incremental-marking', '--single-threaded', '--no-opt'];

export interface TracerLaunch {
  /** Start with `SANDBOX_STDIO`. */
  readonly argv: readonly string[];
  /** Call once after the command has exited. Returns undefined if the tracer failed or was killed. */
  finish(): TracerSummary | undefined;
}

export async function launchTracer(options: Omit<TracerOptions, 'cpu'>): Promise<TracerLaunch> {
  const main = fileURLToPath(builtModule(import.meta.url, 'tracer/tracer-main'));
  const { cpu, release } = await claimProcessor();
  const folder = resolve(options.folder);
  const given: TracerOptions = {
    ...options,
    folder,
    cpu,
    visiblePaths: [...options.visiblePaths, folder, main],
  };
  // The IPC channel belongs to the driver, so the tracer's Node.js must not open it.
  const script = `${setupScript(TUNING)}unset NODE_CHANNEL_FD; exec "$@"`;
  return {
    argv: intoSandbox(['sh', '-c', script, 'faultline', process.execPath, main, JSON.stringify(given)]),
    finish() {
      release();
      return readSummary(folder);
    },
  };
}

export async function launchDriver(argv: readonly string[], run: SandboxRun): Promise<SandboxLaunch> {
  const { folder, visiblePaths, seeds, cpus } = run;
  const [node = process.execPath, ...args] = argv;
  const tracer = await launchTracer({
    argv: [node, ...DRIVER_FLAGS, ...args],
    seed: seeds.network,
    cpus,
    channel: CHANNEL,
    folder,
    visiblePaths,
    spinLimit: SPIN_LIMIT,
  });
  return {
    argv: tracer.argv,
    finish() {
      const end = tracer.finish()?.end;
      return end?.kind === 'unsupported' ? end.reason : undefined;
    },
  };
}

/** Returns undefined if `folder` holds no complete run of the tracer. */
export function readSummary(folder: string): TracerSummary | undefined {
  const file = join(folder, SUMMARY_FILE);
  try {
    return existsSync(file) ? (JSON.parse(readFileSync(file, 'utf8')) as TracerSummary) : undefined;
  } catch {
    return undefined;
  }
}
