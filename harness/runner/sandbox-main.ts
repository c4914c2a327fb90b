/** Entry point of the child process, usually sandboxed, that starts the program and runs and records the experiment. */
import type { RecordedFault } from '../../nemesis/index.ts';
import type { SystemTraits } from '../../systems/contract.ts';
import { isProgram } from '../../systems/program.ts';
import { diskPlanOf } from '../hosts/program/disk/disk-plan.ts';
import { startProgramHost } from '../hosts/program/host.ts';
import type { SandboxRun } from '../hosts/definition.ts';
import type { HostOptions } from '../hosts/host.ts';
import type { Plan } from '../plan/index.ts';
import { RunFolder } from '../store/run-folder.ts';
import type { Live, RunHandle } from './live.ts';
import { realRun } from './process-run.ts';
import type { FromSandbox, ToSandbox } from './sandbox-protocol.ts';
import { sandboxRunOf, sandboxStartOf } from './sandbox-run-of.ts';

const stop = new AbortController();
let handle: RunHandle | undefined;
let decide: ((ends: boolean) => void) | undefined;

const tell = (message: FromSandbox, sent = (): void => {}): void => void process.send?.(message, sent);

async function startHost(
  system: SystemTraits,
  options: HostOptions,
  plan: Plan,
  run: SandboxRun,
  schedule: readonly RecordedFault[] = [],
) {
  if (!isProgram(system)) throw new Error(`${system.name} is not a program`);
  const { args = [], program, user } = plan.system;
  const { onStranger = () => undefined } = options;
  const backend = await sandboxStartOf(plan).backend(run, { ports: system.program.ports ?? [], onStranger });
  return startProgramHost(backend, {
    ...options,
    system,
    args,
    executable: program,
    bin: plan.system.bin,
    user,
    disks: diskPlanOf([...plan.nemesis, ...(plan.schedule ?? []), ...schedule], plan.traceFiles),
  });
}

process.on('message', (raw) => {
  const message = raw as ToSandbox;
  switch (message.kind) {
    case 'run':
      return void make(message);
    case 'end':
      return stop.abort();
    case 'may-end':
      return decide?.(message.ends);
    case 'start-fault':
      return void Promise.resolve(handle?.startFault(message.entry) ?? false).then((isStarted) =>
        tell({ kind: 'fault-started', id: message.id, isStarted }),
      );
    case 'call':
      return handle?.[message.call]();
  }
});

async function make({ plan, folder, schedule, looksOn, asks }: Extract<ToSandbox, { kind: 'run' }>) {
  const live: Live = {
    onHandle: (given) => {
      handle = given;
      tell({ kind: 'handle' });
    },
    ...(asks && {
      mayEnd: (violation) =>
        new Promise<boolean>((resolve) => {
          decide = resolve;
          tell({ kind: 'may-end', violation });
        }),
    }),
  };
  try {
    const run = sandboxRunOf(plan, folder, schedule);
    const ending = await realRun(
      (...given) => startHost(...given, run, schedule),
      plan,
      new RunFolder(folder),
      {
        out: folder,
        signal: stop.signal,
        onEvent: (event) => tell({ kind: 'event', event }),
        reproduce: () => [],
        ...(schedule && { schedule }),
        ...(looksOn && { live }),
      },
    );
    tell({ kind: 'over', ending }, end);
  } catch (error) {
    const { name, message, stack } = error instanceof Error ? error : new Error(String(error));
    tell({ kind: 'failed', failure: { name, message, stack, code: codeOf(error) } }, end);
  }
}

/** Exits the sandbox process, which also ends any remaining client programs and connections. */
function end(): void {
  process.exit();
}

/** Returns the first system error code in the error's chain of causes. */
function codeOf(error: unknown): string | undefined {
  for (let at = error; at instanceof Error; at = at.cause) {
    if ('code' in at && typeof at.code === 'string') return at.code;
  }
  return undefined;
}
