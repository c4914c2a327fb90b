/**
 * Executes a run whose nodes are external programs in a child process, which is sandboxed if the machine allows
 * (`hosts/sandbox/enter.ts`). This module relays the child's events and forwards commands to the child.
 */
import { spawn, type ChildProcess } from 'node:child_process';
import { appendFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { builtModule } from '../built.ts';
import { LIFELINE, SANDBOX_STDIO, sandboxEnvironment } from '../hosts/sandbox/enter.ts';
import { withoutRedirections } from '../hosts/sandbox/environment.ts';
import { MAX_OUTPUT } from '../hosts/os/output-limit.ts';
import { hosts } from '../hosts/registry.ts';
import { Unprepared } from '../hosts/prepare.ts';
import { isSystemPath } from '../hosts/system.ts';
import { describeFailure } from '../words/failure-cause.ts';
import type { RunHandle } from './live.ts';
import type { Ending, Running } from './running.ts';
import type { Failure, FromSandbox, ToSandbox } from './sandbox-protocol.ts';
import { sandboxRunOf, sandboxStartOf } from './sandbox-run-of.ts';

const MAIN = fileURLToPath(builtModule(import.meta.url, 'sandbox-main'));
/** How many characters of the sandbox's output are kept to explain a crash. */
const OUTPUT_TAIL = 20_000;
/** How long the sandbox may take to end after an interrupt, in ms. A client module in an endless loop never would. */
const END_TIMEOUT = 15_000;

export const inSandbox: Running = async (plan, folder, options) => {
  const { live, signal, schedule, onEvent } = options;
  const run = sandboxRunOf(plan, folder.path, schedule);
  const launch = await sandboxStartOf(plan).launch([process.execPath, MAIN], run);
  const [program = '', ...args] = launch.argv;
  const isShipped = plan.system.described === undefined && !isSystemPath(plan.system.name);
  const sandbox = spawn(program, args, {
    // Use a separate session, so that Ctrl-C reaches only the harness, which ends the run gracefully.
    detached: true,
    stdio: [...SANDBOX_STDIO, 'ipc'],
    serialization: 'advanced',
    env: { ...withoutRedirections(sandboxEnvironment(), { isShipped }), ...launch.env },
  });
  const tell = (message: ToSandbox): void => {
    if (sandbox.connected) sandbox.send(message, () => undefined);
  };
  const output = captureOutput(sandbox, folder.clientLog);
  const handle = new Handle(tell);
  let ending: Ending | undefined;
  let failure: Failure | undefined;
  sandbox.on('message', (raw) => {
    const message = raw as FromSandbox;
    switch (message.kind) {
      case 'event':
        return onEvent(message.event);
      case 'handle':
        return live?.onHandle(handle);
      case 'may-end':
        return void live?.mayEnd?.(message.violation).then((ends) => tell({ kind: 'may-end', ends }));
      case 'fault-started':
        return handle.answered(message.id, message.isStarted);
      case 'over':
        ending = message.ending;
        return;
      case 'failed':
        failure = message.failure;
        return;
    }
  });
  let endTimer: NodeJS.Timeout | undefined;
  const end = (): void => {
    tell({ kind: 'end' });
    endTimer = setTimeout(() => {
      ending ??= { interrupted: true, seen: undefined };
      sandbox.stdio[LIFELINE]?.destroy();
    }, END_TIMEOUT);
  };
  signal.addEventListener('abort', end, { once: true });
  tell({
    kind: 'run',
    plan,
    schedule,
    folder: folder.path,
    looksOn: live !== undefined,
    asks: live?.mayEnd !== undefined,
  });
  if (signal.aborted) end();
  // All processes in the sandbox end when its first process exits.
  const how = await new Promise<string>((resolve) => {
    sandbox.once('error', (error) => resolve(error.message));
    sandbox.once('close', (code, killed) => resolve(killed ?? `exit code ${code}`));
  });
  signal.removeEventListener('abort', end);
  clearTimeout(endTimer);
  if (failure !== undefined) throw errorFrom(failure);
  if (ending !== undefined) return { ...ending, interrupted: signal.aborted };
  const availability = await hosts[plan.host].available?.();
  if (availability?.available === false)
    throw new Unprepared(`host ${plan.host} is not available: ${availability.why}`);
  throw new Error(describeFailure(`the sandbox ended unexpectedly (${how})`, output()));
};

/** Proxy that forwards dashboard commands to the sandbox. */
class Handle implements RunHandle {
  readonly #tell: (message: ToSandbox) => void;
  readonly #starting = new Map<number, (isStarted: boolean) => void>();
  #last = 0;

  constructor(tell: (message: ToSandbox) => void) {
    this.#tell = tell;
  }

  readonly pauseWorkload = (): void => this.#tell({ kind: 'call', call: 'pauseWorkload' });
  readonly resumeWorkload = (): void => this.#tell({ kind: 'call', call: 'resumeWorkload' });
  readonly healFault = (): void => this.#tell({ kind: 'call', call: 'healFault' });
  readonly end = (): void => this.#tell({ kind: 'call', call: 'end' });

  startFault(entry: Parameters<RunHandle['startFault']>[0]): Promise<boolean> {
    return new Promise((resolve) => {
      const id = ++this.#last;
      this.#starting.set(id, resolve);
      this.#tell({ kind: 'start-fault', id, entry });
    });
  }

  answered(id: number, isStarted: boolean): void {
    this.#starting.get(id)?.(isStarted);
    this.#starting.delete(id);
  }
}

/** Appends the sandbox's output, mostly that of client programs, to `file`. Returns a function that gives its last lines. */
function captureOutput({ stdout, stderr }: ChildProcess, file: string): () => readonly string[] {
  let tail = '';
  let size = 0;
  for (const stream of [stdout, stderr]) {
    stream?.setEncoding('utf8').on('data', (chunk: string) => {
      tail = (tail + chunk).slice(-OUTPUT_TAIL);
      if (size > MAX_OUTPUT) return;
      size += Buffer.byteLength(chunk);
      appendFileSync(file, size > MAX_OUTPUT ? '\n[faultline: output beyond 64 MiB is not kept]\n' : chunk);
    });
  }
  return () => tail.split('\n');
}

function errorFrom({ name, message, stack, code }: Failure): Error {
  if (name === 'Unprepared') return new Unprepared(message);
  return Object.assign(new Error(message), { name, stack, code });
}
