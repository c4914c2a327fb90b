/**
 * Runs an experiment on Maelstrom nodes in lockstep (`hosts/stdio/lockstep.ts`). The plan and its seeds determine the
 * run, provided that no node uses its own timers.
 */
import { createBranching } from '../../../nemesis/branching.ts';
import { Lockstep } from '../../hosts/stdio/lockstep.ts';
import { startStdioHost } from '../../hosts/stdio/host.ts';
import { prepareSystem } from '../../hosts/prepare.ts';
import { nodeNames, loadPlanWorkload, type Plan } from '../../plan/index.ts';
import { loadPlanSystem } from '../../plan/system/system-of.ts';
import type { RunFolder } from '../../store/run-folder.ts';
import { HistoryWriter } from '../../../history/writer.ts';
import { importProcedures } from './experiment/procedures.ts';
import { hostEventToEntry } from './recorders/host-events.ts';
import type { ExecutionResult, RunOptions } from './executor.ts';
import { deriveStreamSeed } from './seeds.ts';
import {
  runInVirtualTime,
  createCheckedRecorder,
  type SimulationEnding,
  type SimulationOptions,
} from './virtual-run.ts';
import type { StdioNodeOptions } from './stdio-options.ts';
import { storeJson } from '../../store/writer/files.ts';

interface LockstepOptions extends Omit<
  SimulationOptions,
  'onLog' | 'onFate' | 'onMark' | 'onChange' | 'trace' | 'onEnd'
> {
  /** Parent directory of the nodes' folders. */
  readonly directory: string;
  readonly nodeOptions: StdioNodeOptions;
}

async function runPlanInLockstep(
  plan: Plan,
  options: LockstepOptions,
): Promise<Omit<SimulationEnding, 'marks' | 'events'>> {
  const { directory, onEvent, nodeOptions, signal } = options;
  const system = await loadPlanSystem(plan.system);
  await prepareSystem(system, plan.system);
  const workload = await loadPlanWorkload(plan.workload);
  const lockstep = new Lockstep();
  const { timeline } = lockstep;
  const { history, ...watching } = createCheckedRecorder(plan, { system, workload, timeline }, options);
  const ms = (): number => timeline.now();
  const host = await startStdioHost({
    ...nodeOptions,
    signal,
    nodes: nodeNames(plan),
    directory,
    seed: deriveStreamSeed(plan, 'nodes', 'nodes'),
    branching: createBranching(plan.branches, ms),
    now: ms,
    lockstep,
    onEvent: (event) => {
      history.record(hostEventToEntry(event));
      onEvent?.({ kind: 'host', event, ms: ms() });
    },
    onProtocolError: (node, description) => {
      history.record({ process: 'host', type: 'info', f: 'node.misfit', node, error: description });
      onEvent?.({ kind: 'misfit', node, what: description, ms: ms() });
    },
  });
  try {
    const stage = { system, workload, host, timeline, history };
    return await runInVirtualTime(plan, stage, options, watching, (limit, work) =>
      lockstep.runUntilSettled(limit, work),
    );
  } finally {
    await host.stop();
  }
}

/** Runs a plan in lockstep and records the history and the fault schedule in the run folder. */
export async function recordInLockstep(
  plan: Plan,
  folder: RunFolder,
  { signal, onEvent, schedule }: RunOptions,
  nodeOptions: StdioNodeOptions,
): Promise<ExecutionResult> {
  const stop = new AbortController();
  let failure: unknown;
  const fail = (error: unknown): void => {
    failure ??= error;
    stop.abort();
  };
  let history: HistoryWriter | undefined;
  try {
    const ending = await runPlanInLockstep(plan, {
      recorder: (now) => (history = new HistoryWriter(folder.history, now, fail)),
      checksOnline: true,
      signal: AbortSignal.any([signal, stop.signal]),
      onEvent,
      onPhase: (phase) => onEvent({ kind: 'phase', phase }),
      schedule,
      procedures: await importProcedures(plan),
      nodeOptions,
      directory: folder.nodes,
    });
    storeJson(folder.schedule, ending.schedule);
    return { interrupted: signal.aborted, seen: ending.onlineViolation };
  } catch (error) {
    fail(error);
    throw failure;
  } finally {
    history?.close();
    if (failure !== undefined) throw failure;
  }
}
