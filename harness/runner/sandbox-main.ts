/** Entry point of the child process, usually sandboxed, that starts the program and runs and records the experiment. */
import type { RecordedFault } from '../../nemesis/index.ts';
import type { SystemTraits } from '../../systems/contract.ts';
import { isProgram } from '../../systems/program.ts';
import { diskPlanOf } from '../hosts/program/disk/disk-plan.ts';
import { startProgramHost } from '../hosts/program/host.ts';
import { Namespaces } from '../hosts/netns/namespaces.ts';
import type { HostOptions } from '../hosts/host.ts';
import { Proxies } from '../hosts/proxies/proxies.ts';
import type { Plan } from '../plan/index.ts';
import { RunFolder } from '../store/run-folder.ts';
import type { Live, RunHandle } from './live.ts';
import { realRun } from './process-run.ts';
import type { FromSandbox, ToSandbox } from './sandbox-protocol.ts';

const stop = new AbortController();
let handle: RunHandle | undefined;
let decide: ((ends: boolean) => void) | undefined;

const tell = (message: FromSandbox, sent = (): void => {}): void => void process.send?.(message, sent);

function startHost(
  system: SystemTraits,
  options: HostOptions,
  plan: Plan,
  schedule?: readonly RecordedFault[],
) {
  if (!isProgram(system)) throw new Error(`${system.name} is no program`);
  const { args = [], program, user } = plan.system;
  // A replay keeps the plan's faults too, because they decide what a crash loses even if they never started.
  const faults = [
    ...plan.nemesis,
    ...[...(plan.schedule ?? []), ...(schedule ?? [])].map(({ effect }) => effect),
  ];
  const { nodes, seed, directory, onStranger = () => undefined } = options;
  const backend =
    plan.host === 'proxies'
      ? new Proxies({ nodes, seed, onStranger, ports: system.program.ports ?? [] })
      : new Namespaces({
          nodes,
          needed: pathsUsedBy(plan, directory),
          isShaped: faults.some(({ fault }) => fault === 'delay' || fault === 'packet'),
        });
  return startProgramHost(backend, {
    ...options,
    system,
    args,
    executable: program,
    user,
    disks: diskPlanOf(faults),
  });
}

/** Returns the paths that the sandbox must not hide. */
function pathsUsedBy({ system, workload }: Plan, directory: string): readonly string[] {
  const named = [system.name, system.program, system.described?.folder, workload.name];
  const own = [directory, process.cwd(), process.execPath, import.meta.dirname];
  return [...own, ...named.flatMap((path) => path ?? [])];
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
    const ending = await realRun((...given) => startHost(...given, schedule), plan, new RunFolder(folder), {
      out: folder,
      signal: stop.signal,
      onEvent: (event) => tell({ kind: 'event', event }),
      reproduce: () => [],
      ...(schedule && { schedule }),
      ...(looksOn && { live }),
    });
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
