/** Runs an experiment on a program whose commands start Node.js, on the simulated host. */
import { realpathSync } from 'node:fs';
import { caveatEntry } from '../../../checkers/caveats.ts';
import { startStallWatch } from '../../../platform/node/stall-watch.ts';
import type { ProgramSystem } from '../../../systems/program.ts';
import { resetRunState } from '../../../systems/programs/kit/run-state.ts';
import { simulationCaveats } from '../../hosts/javascript/sim/caveats.ts';
import { guardSimulation } from '../../hosts/javascript/sim/globals/index.ts';
import { runAsHarness } from '../../hosts/javascript/sim/guard.ts';
import { SimProgramHost } from '../../hosts/javascript/sim/programs/host.ts';
import { diskPlanOf } from '../../hosts/programs/fuse/disk-plan.ts';
import { onlineProgramInvariants } from '../../judge/program-invariants.ts';
import { loadPlanWorkload, planTopology, type Plan } from '../../plan/index.ts';
import { loadPlanSystem } from '../../plan/system/system-of.ts';
import { hostEventToEntry, recordOverwrites, waitingEntry } from './recorders/host-events.ts';
import { shouldRecordStatuses, statusEntry } from './recorders/statuses.ts';
import { startupFaults } from './startup-faults.ts';
import {
  createCheckedRecorder,
  runInVirtualTime,
  simOptionsOf,
  type SimulationEnding,
  type SimulationOptions,
} from './virtual-run.ts';
import { createCredentialInjector } from '../../hosts/programs/attached/access.ts';
import { withLoginFromEnvFile } from '../../plan/system/login.ts';

export async function simulateProgram(plan: Plan, options: SimulationOptions): Promise<SimulationEnding> {
  const { onEvent, schedule = [] } = options;
  const workload = await loadPlanWorkload(plan.workload);
  const invariants = await onlineProgramInvariants(plan);
  resetRunState();
  startStallWatch(runAsHarness);

  const host: SimProgramHost = new SimProgramHost({
    ...simOptionsOf(plan, options, () => timeline.now()),
    system: (await loadPlanSystem(plan.system)) as ProgramSystem,
    topology: planTopology(plan),
    folder: realpathSync(plan.system.described!.folder),
    isCrashPowerLoss: diskPlanOf([...plan.nemesis, ...(plan.schedule ?? []), ...schedule]).isCrashPowerLoss,
    withCredentials: createCredentialInjector(withLoginFromEnvFile(plan.system).described!),
    hasUnsyncedStartup: plan.unsyncedStartup === true,
    onEvent: (event) => {
      history.record(hostEventToEntry(event));
      onEvent?.({ kind: 'host', event, ms: timeline.now() });
    },
    onWaiting: (...wait) => history.record(waitingEntry(plan, ...wait)),
    onOverwrite: recordOverwrites(plan, (entry) => history.record(entry)),
    onRestarted: (node) => history.record({ process: 'host', type: 'info', f: 'node.restarted', node }),
    onStatus: (node, status) => shouldRecordStatuses(plan) && history.record(statusEntry(node, 'up', status)),
    onNotice: (text) => onEvent?.({ kind: 'notice', text }),
  });
  const { system, timeline } = host;
  const checked = { system: { ...system, ...(invariants && { invariants }) }, workload, timeline };
  const { history, ...watching } = createCheckedRecorder(plan, checked, options);

  const stopGuard = guardSimulation(true);
  try {
    const runPhase =
      plan.startup && startupFaults(plan, { timeline, history, onEvent: onEvent ?? (() => {}) });
    await host.runUntilSettled(Infinity, host.startProgram(runPhase));
    const ending = await runInVirtualTime(
      plan,
      { system, workload, host, timeline, history },
      options,
      watching,
      (limit, work) => host.runUntilSettled(timeline.now() + limit, work),
    );

    for (const caveat of simulationCaveats(
      host,
      undefined,
      plan.require.faults === 'some',
      options.procedureEscapes,
    ))
      history.record(caveatEntry(caveat));
    options.onEnd?.(host);
    return { ...ending, marks: host.marks, events: host.queue.executedCount, traces: tracesOf(host) };
  } finally {
    stopGuard();
    await host.stop();
  }
}

function tracesOf(host: SimProgramHost): SimulationEnding['traces'] {
  const files = host.fileMoments.traces;
  const torn = host.nodes.reduce((sum, node) => sum + host.getNode(node).volume.tornWrites, 0);
  const hasWritten = Object.values(files).some(({ kinds }) =>
    kinds.some(({ operation }) => operation === 'write'),
  );
  return { files, sends: host.sendKinds(), tornWrites: hasWritten ? torn : undefined };
}
