/** The harness's end of a tracer's process, which runs in a sandbox of its own. */
import { spawn, type ChildProcess } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { createInterface } from 'node:readline';
import type { Duplex, Readable } from 'node:stream';
import { setImmediate } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { builtModule } from '../../platform/node/built.ts';
import { announceSlowStep } from '../../platform/node/slow-steps.ts';
import { withDeferredCertificates } from '../../platform/sandbox/certificates.ts';
import { PARENT_PIPE_FD, SANDBOX_STDIO } from '../../platform/sandbox/enter.ts';
import { isolatedCommand, machineIsolation, NO_NAMESPACES } from '../../platform/sandbox/isolation.ts';
import { ProcessorClaim } from './processor.ts';
import {
  IPC_FILE,
  REQUEST_FD,
  type FolderAlias,
  type TracerOptions,
  type TracerReply,
  type TracerRequest,
  type TracerStart,
} from './protocol.ts';

/** If set to 1, each run gets the file `CALLS_FILE`. */
const CALL_LOG_VARIABLE = 'FAULTLINE_CALL_LOG';
/** For processes that serve many runs. By default, V8 lets the garbage of earlier runs grow to several times the live heap. */
export const HEAP_FLAGS = ['--heap-growing-percent=50', '--max-semi-space-size=8'];
/** The tracer has one processor, so waking other threads for each small garbage collection only costs time. */
const TRACER_FLAGS = ['--single-threaded-gc', ...HEAP_FLAGS];
/** Runs a command, and then removes the folder `$0` and the IPC objects of a run that was cut short. */
const REMOVE_SCRATCH_SCRIPT = `"$@"; code=$?
[ ! -s "$0/run/${IPC_FILE}" ] || ipcrm $(cat "$0/run/${IPC_FILE}") 2>/dev/null
rm -rf "$0" 2>/dev/null || { chmod -R u+rwx "$0"; rm -rf "$0"; }
exit $code`;

/** What all runs of one tracer have in common. */
export interface TracerSetup extends Pick<TracerStart, 'usesRealFiles'> {
  readonly cwd: string;
  readonly env: Readonly<Record<string, string>>;
  readonly alias?: FolderAlias | undefined;
  /** A driver remembers when it started, so it serves only runs with the same date. */
  readonly startTime?: number | undefined;
  /** What the tracer runs: commands, a new driver each time, or one driver for all runs. */
  readonly use: 'commands' | 'drivers' | 'one driver';
}

export class TracerProcess {
  /** Has the driver's IPC channel. */
  readonly child: ChildProcess;
  /** The output of the tracer and the driver. */
  readonly output: readonly Readable[];
  /** Resolves with the exit code or signal, as text, when all processes in the sandbox have ended. */
  readonly whenExited: Promise<string>;
  readonly processor: ProcessorClaim;
  /** False once the tracer has ended, or has reported that it cannot return to its first state. */
  isReusable = true;
  hasDriver = false;
  readonly #mainScript: string;
  readonly #requests: Duplex;
  #onReply: (reply: TracerReply | undefined) => void = () => undefined;

  static async start(setup: TracerSetup): Promise<TracerProcess> {
    return new TracerProcess(setup, await ProcessorClaim.acquire());
  }

  private constructor({ cwd, env, alias, use, usesRealFiles }: TracerSetup, processor: ProcessorClaim) {
    this.processor = processor;
    this.#mainScript = fileURLToPath(builtModule(import.meta.url, '../main/tracer-main'));
    // The IPC channel belongs to the driver, so the tracer's Node.js must not open it.
    const script = `unset NODE_CHANNEL_FD ${CALL_LOG_VARIABLE}; exec "$@"`;
    // Namespaces would hide `/tmp`, the user's groups and the holders of locks. The tracer still isolates the network.
    const isolation = { ...machineIsolation(), ...(usesRealFiles === true && NO_NAMESPACES) };
    const scratch = `/tmp/.faultline-${randomBytes(6).toString('hex')}`;
    const start: TracerStart = { alias, isolation, scratch, usesRealFiles };
    const tracer = [process.execPath, ...TRACER_FLAGS, this.#mainScript, JSON.stringify(start)];
    const [program = '', ...args] = [
      ...(isolation.mounts ? [] : ['sh', '-c', REMOVE_SCRATCH_SCRIPT, scratch]),
      ...isolatedCommand(['sh', '-c', script, 'faultline', ...tracer], isolation),
    ];
    const child = spawn(program, args, {
      cwd,
      // A separate session, so that Ctrl-C reaches only the harness, which ends the run gracefully.
      detached: true,
      env: withDeferredCertificates(env),
      stdio: [...SANDBOX_STDIO, use === 'commands' ? 'ignore' : 'ipc', 'pipe'],
      serialization: 'advanced',
    });
    this.child = child;
    this.output = [child.stdout!, child.stderr!];
    this.#requests = child.stdio.at(REQUEST_FD) as Duplex;
    createInterface(this.#requests)
      .on('line', (line) => {
        const message = JSON.parse(line) as TracerReply | string;
        if (typeof message === 'string') announceSlowStep(message);
        else this.#onReply(message);
      })
      .on('error', () => undefined);
    this.#requests.on('error', () => undefined);
    this.whenExited = new Promise<string>((resolve) => {
      child.once('error', (error) => resolve(error.message));
      child.once('close', (code, signal) => resolve(signal ?? `exit code ${code}`));
    }).finally(() => {
      processor.release();
      this.isReusable = false;
      this.#onReply(undefined);
    });
  }

  /** Resolves with undefined if the tracer failed or was killed. By then, all of the run's output has been read. */
  async request(action: TracerRequest['action'], options: TracerOptions): Promise<TracerReply | undefined> {
    // A tracer that could not return to its first state is still waiting for a request.
    if (!this.isReusable) return this.close().then(() => undefined);
    const request: TracerRequest = {
      action,
      options: { ...options, visiblePaths: [...options.visiblePaths, options.folder, this.#mainScript] },
      startedAt: Date.now(),
      cpu: this.processor.cpu,
      logsCalls: process.env[CALL_LOG_VARIABLE] === '1',
    };
    this.#requests.write(`${JSON.stringify(request)}\n`);
    const reply = await new Promise<TracerReply | undefined>((resolve) => (this.#onReply = resolve));
    this.isReusable &&= reply?.isReusable === true;
    this.hasDriver = reply?.hasDriver === true;
    if (reply?.summary !== undefined)
      this.processor.addRun(Date.now() - request.startedAt, reply.summary.cpuMs);
    // Output and messages were written before the reply, but to other pipes. One more poll finds them.
    await setImmediate();
    await setImmediate();
    return reply;
  }

  /** Ends a tracer that is between two runs. */
  async close(): Promise<void> {
    this.#requests.end();
    for (const stream of this.output) stream.resume();
    await this.whenExited;
  }

  kill(): void {
    this.isReusable = false;
    this.child.stdio[PARENT_PIPE_FD]?.destroy();
  }
}
