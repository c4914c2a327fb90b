/**
 * Runs an experiment on the simulated host, using the caller's recorder. The plan, its seeds and the Faultline version
 * fully determine the run.
 */
import { chosenInvariants } from '../../../checkers/invariants/choices.ts';
import { caveatEntry } from '../../../checkers/caveats.ts';
import { startStallWatch } from '../../../platform/node/stall-watch.ts';
import { runAsHarness, type Escape } from '../../hosts/javascript/sim/guard.ts';
import { simulationCaveats } from '../../hosts/javascript/sim/caveats.ts';
import type { UserCopier } from '../../hosts/javascript/system-copies.ts';
import { prepareSystem } from '../../hosts/prepare.ts';
import { SimHost } from '../../hosts/javascript/sim/index.ts';
import type { SimOptions } from '../../hosts/javascript/sim/options.ts';
import { loadModuleSystem, systemFileOf } from '../../hosts/system.ts';
import { isSystemPath } from '../../hosts/system-path.ts';
import { loadPlanWorkload, type Plan } from '../../plan/index.ts';
import { procedureModulesOf } from '../../plan/procedures.ts';
import { importProcedures } from './experiment/procedures.ts';
import { hostEventToEntry } from './recorders/host-events.ts';
import { StateWatcher } from './recorders/state-watcher.ts';
import {
  createCheckedRecorder,
  runInVirtualTime,
  simOptionsOf,
  type SimulationEnding,
  type SimulationOptions,
} from './virtual-run.ts';
import { revealed } from '../../secrets/kept.ts';

export type { SimulationOptions };

export async function runSimulation(given: Plan, givenOptions: SimulationOptions): Promise<SimulationEnding> {
  const plan = revealed(given);
  const escapes = new Set<Escape>();
  const procedures =
    procedureModulesOf(plan).length === 0
      ? new Map()
      : await (
          await import('../../hosts/javascript/sim/procedure-files.ts')
        ).withOwnFiles(() => importProcedures(plan), escapes);
  const options = { ...givenOptions, procedures, procedureEscapes: escapes };
  if (plan.system.described !== undefined)
    return (await import('./simulated-program.ts')).simulateProgram(plan, options);

  const system = await loadModuleSystem(plan.system.name, { destination: 'simulation' });
  // The built-in systems keep no state in modules and use no globals, which the lint rules ensure.
  if (!isSystemPath(plan.system.name)) {
    await prepareSystem(system, plan.system);
    return simulateSystem(plan, { system }, options);
  }

  const { copierOf, prepareDescription, withFreshClients } =
    await import('../../hosts/javascript/user-system.ts');
  const { guardSimulation } = await import('../../hosts/javascript/sim/globals/index.ts');
  const file = systemFileOf(plan.system.name);
  await prepareDescription(file, system, plan.system);
  startStallWatch(runAsHarness);
  const copier = await copierOf(file, system, plan.system, true);
  const stopGuard = guardSimulation(system.asynchronous === true);
  try {
    return await simulateSystem(plan, { system: await withFreshClients(system, copier), copier }, options);
  } finally {
    stopGuard();
  }
}

async function simulateSystem(
  plan: Plan,
  { system, copier }: Pick<SimOptions, 'system'> & { readonly copier?: UserCopier },
  options: SimulationOptions,
): Promise<SimulationEnding> {
  const { onEvent, onChange } = options;
  const workload = await loadPlanWorkload(plan.workload);
  // The statuses of the built-in systems are costly, and their invariants are written for samples.
  const invariants =
    copier && plan.checks.includes('invariants')
      ? chosenInvariants(system.invariants, plan.system.invariants)
      : undefined;
  const showState: SimOptions['onChange'] = (node, state, status) => {
    onChange?.(node, state, status);
    if (watcher!.isWatching) watcher!.onStatus(node, state, host.getNode(node).generation, status);
    else host.getNode(node).onChange = onChange;
  };
  const host: SimHost = new SimHost({
    system,
    copier,
    ...simOptionsOf(plan, options, () => timeline.now()),
    nodes: Array.from({ length: plan.system.nodes }, (_, i) => `n${i + 1}`),
    onEvent: (event) => {
      history.record(hostEventToEntry(event));
      onEvent?.({ kind: 'host', event, ms: timeline.now() });
    },
    onChange: invariants ? showState : onChange,
  });
  const { timeline } = host;
  const { history: recorder, ...watching } = createCheckedRecorder(
    plan,
    { system, workload, timeline },
    options,
  );
  const watcher = invariants && new StateWatcher(invariants, recorder, () => timeline.now());
  const history = watcher ?? recorder;
  try {
    await host.loadCopies();
    host.start();
    const ending = await runInVirtualTime(
      plan,
      { system, workload, host, timeline, history },
      options,
      watching,
      (limit, work) => host.runUntilSettled(limit, work),
    );

    for (const caveat of simulationCaveats(
      host,
      copier,
      plan.require.faults === 'some',
      options.procedureEscapes,
    ))
      history.record(caveatEntry(caveat));
    options.onEnd?.(host);
    return {
      ...ending,
      marks: host.marks,
      events: host.queue.executedCount,
      ...(copier && { messages: [...host.messageTypes], sentBytes: host.network.sentBytes }),
    };
  } finally {
    await host.stop();
  }
}
