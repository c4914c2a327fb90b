/** Starts the sandbox process on this machine, with the command line that the plan's host returns. */
import { spawn } from 'node:child_process';
import type { Readable } from 'node:stream';
import { fileURLToPath } from 'node:url';
import { builtModule } from '../built.ts';
import type { SandboxRun } from '../hosts/definition.ts';
import { LIFELINE, SANDBOX_STDIO } from '../hosts/sandbox/enter.ts';
import type { Plan } from '../plan/index.ts';
import type { Channel } from '../rpc.ts';
import { sandboxStartOf } from './sandbox-run-of.ts';

export interface SandboxEnd {
  /** The exit code or signal, for an error message. */
  readonly how: string;
  /** The reason, if the host could not continue the run. */
  readonly abandoned: string | undefined;
}

export interface SandboxProcess {
  readonly channel: Channel;
  readonly output: readonly Readable[];
  /** Resolves when all processes in the sandbox have ended. */
  readonly ended: Promise<SandboxEnd>;
  kill(): void;
}

export interface SandboxStartRequest {
  readonly plan: Plan;
  readonly run: SandboxRun;
  readonly env: { readonly [name: string]: string };
}

export async function startSandbox({ plan, run, env }: SandboxStartRequest): Promise<SandboxProcess> {
  const main = fileURLToPath(builtModule(import.meta.url, 'sandbox-main'));
  const launch = await sandboxStartOf(plan).launch([process.execPath, main], run);
  const [program = '', ...args] = launch.argv;
  const child = spawn(program, args, {
    // Use a separate session, so that Ctrl-C reaches only the harness, which ends the run gracefully.
    detached: true,
    stdio: [...SANDBOX_STDIO, 'ipc'],
    serialization: 'advanced',
    env: { ...env, ...launch.env },
  });
  // All processes in the sandbox end when its first process exits.
  const exit = new Promise<string>((resolve) => {
    child.once('error', (error) => resolve(error.message));
    child.once('close', (code, signal) => resolve(signal ?? `exit code ${code}`));
  });
  return {
    channel: child,
    output: [child.stdout, child.stderr].filter((stream) => stream !== null),
    ended: exit.then((how) => ({ how, abandoned: launch.finish?.() })),
    kill: () => void child.stdio[LIFELINE]?.destroy(),
  };
}
