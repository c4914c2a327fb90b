/** Entry point of the child process, usually sandboxed, that starts the program and runs and records the experiment. */
import type { SystemTraits } from '../../../../systems/contract.ts';
import { isProgram } from '../../../../systems/program.ts';
import { resetRunState } from '../../../../systems/programs/kit/run-state.ts';
import { createCredentialInjector } from '../../../hosts/programs/attached/access.ts';
import { portResolver } from '../../../plan/system/client-ports.ts';
import { diskPlanOf, plannedMoments } from '../../../hosts/programs/fuse/disk-plan.ts';
import { startProgramHost } from '../../../hosts/programs/nodes/host.ts';
import { restoreCertificates } from '../../../../platform/sandbox/certificates.ts';
import type { SandboxRun } from '../../../hosts/definition.ts';
import type { HostOptions } from '../../../hosts/host.ts';
import { planTopology, type Plan } from '../../../plan/index.ts';
import { faultsOfProcedures, scriptsOf } from '../../../plan/procedures.ts';
import { describeUserModules } from '../../../plan/system/user-code.ts';
import { forgetImportedFiles } from '../../../../platform/node/modules/import-file.ts';
import { connect, serializeError } from '../../../../platform/node/rpc.ts';
import { RunFolder } from '../../../store/run-folder.ts';
import type { LiveControl, RunHandle } from '../live.ts';
import { hosts } from '../../../hosts/registry.ts';
import type { RunExecutor, RunOptions } from '../executor.ts';
import { runInRealTime } from '../process-run.ts';
import type { RunRequest, SandboxApi, SandboxOwner } from './sandbox-protocol.ts';
import { buildSandboxRun, sandboxStartForPlan, listUpgradeFolders } from './sandbox-run-of.ts';

restoreCertificates();
let stopController = new AbortController();
let runHandle: RunHandle | undefined;

const harnessPeer = connect<SandboxOwner, SandboxApi>(process, {
  calls: { startFault: (entry) => runHandle?.startFault(entry) ?? false },
  events: {
    run: (request) => void executeRequest(request),
    interrupt: () => stopController.abort(),
    command: (name) => runHandle?.[name](),
  },
});

async function startHost(
  system: SystemTraits,
  options: HostOptions,
  plan: Plan,
  run: SandboxRun,
  { schedule = [], copy }: RunOptions,
) {
  if (!isProgram(system)) throw new Error(`${system.name} is not a program`);
  const { program, user, described, extension } = plan.system;
  const start = sandboxStartForPlan(plan);
  const topology = planTopology(plan);
  const portOf = portResolver(system, (described ?? extension)?.client, topology.kinds);
  if ('attach' in start)
    return start.attach({
      ...options,
      system,
      topology,
      portOf,
      settings: (described ?? extension)!,
    });
  const { onForeignConnection = () => undefined } = options;
  const backend = await start.backend(run, {
    ports: system.program.ports ?? [],
    settings: described ?? extension,
    directory: options.directory,
    onForeignConnection,
  });
  return startProgramHost(backend, {
    ...options,
    system,
    topology,
    portOf,
    aliasesOf: (node) => run.identities[node]?.aliases ?? [],
    upgrades: listUpgradeFolders(run.faults),
    executable: program,
    bin: plan.system.bin,
    user,
    copy,
    scriptPaths: scriptsOf(plan).length > 0 ? run.visiblePaths : undefined,
    hasPrivateLocalhost: plan.privateLocalhost === true,
    planFolder: (described ?? extension)?.folder,
    withCredentials: createCredentialInjector({ folder: '/', ...(described ?? extension) }),
    moments: plannedMoments([...plan.nemesis, ...(plan.schedule ?? [])]),
    disks: {
      ...diskPlanOf(
        [...plan.nemesis, ...(plan.schedule ?? []), ...schedule],
        plan.traceFiles,
        faultsOfProcedures(
          [...plan.nemesis, ...(plan.schedule ?? []).map(({ effect }) => effect)],
          plan.host,
        ),
      ),
      hasUnsyncedStartup: plan.unsyncedStartup === true,
    },
  });
}

const programExecutor: RunExecutor = (plan, folder, options) => {
  const run = buildSandboxRun(plan, folder.path, options);
  return runInRealTime((...args) => startHost(...args, run, options), plan, folder, options);
};

async function executeRequest({
  plan,
  folder,
  schedule,
  log,
  task,
  copy,
  cutOff,
  question,
  isLive,
  asks,
}: RunRequest): Promise<void> {
  resetRunState();
  stopController = new AbortController();
  const liveControl: LiveControl = {
    onHandle: (handle) => {
      runHandle = handle;
      void harnessPeer.emit('controllable');
    },
    ...(asks && { mayEnd: (violation) => harnessPeer.call('mayEnd', violation) }),
  };
  try {
    const running =
      hosts[plan.host].runs === 'maelstrom'
        ? (await import('../stdio-run.ts')).tracedStdioExecutor
        : programExecutor;
    const ending = await running(plan, new RunFolder(folder), {
      resultsFolder: folder,
      signal: stopController.signal,
      onEvent: (event) => void harnessPeer.emit('event', event),
      reproduce: () => [],
      log,
      task,
      copy,
      cutOff,
      question,
      ...(schedule && { schedule }),
      ...(isLive && { liveControl }),
    });
    await harnessPeer.emit('over', ending);
  } catch (error) {
    await harnessPeer.emit('failed', serializeError(error));
  }
  const start = sandboxStartForPlan(plan);
  if ('endRun' in start && (await start.endRun()))
    return describeUserModules(plan) === undefined ? undefined : forgetImportedFiles();
  // Exit explicitly, which also ends any remaining client programs and connections.
  process.exit();
}
