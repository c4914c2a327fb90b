/** Starts the sandbox process on this machine, with the command line that the plan's host returns. */
import { spawn } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { builtModule } from '../../../../platform/node/built.ts';
import type { SandboxProcess, SandboxRun } from '../../../hosts/definition.ts';
import { PARENT_PIPE_FD, SANDBOX_STDIO } from '../../../../platform/sandbox/enter.ts';
import type { Plan } from '../../../plan/index.ts';
import { sandboxStartForPlan } from './sandbox-run-of.ts';

export interface SandboxStartRequest {
  readonly plan: Plan;
  readonly run: SandboxRun;
  readonly env: { readonly [name: string]: string };
}

/** `wrapper` is a command that runs the sandbox process. */
export async function startSandbox(
  { plan, run, env }: SandboxStartRequest,
  wrapper: readonly string[] = [],
): Promise<SandboxProcess> {
  const main = fileURLToPath(builtModule(import.meta.url, 'sandbox-main'));
  const start = sandboxStartForPlan(plan);
  if ('spawn' in start) return start.spawn([process.execPath, main], run, env);
  const launch = await start.launch([...wrapper, process.execPath, main], run);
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
    whenEnded: exit.then((exitDescription) => ({ how: exitDescription, abandoned: undefined })),
    kill: () => void child.stdio[PARENT_PIPE_FD]?.destroy(),
  };
}
