/** A simulated run that is recorded and checked in memory, for running thousands of seeds. */
import type { Caveat } from '../../../checkers/caveats.ts';
import { NODE_LOG, type LogLines } from '../../../checkers/run/crashes/log-lines.ts';
import { CLIENTS } from '../../../nemesis/host.ts';
import type { RecordedFault } from '../../../nemesis/index.ts';
import type { FoundViolation } from '../../../checkers/linearizable/online.ts';
import { MemoryHistory } from '../../../history/recorder.ts';
import type { Op } from '../../../history/op.ts';
import { isSystemPath } from '../../hosts/system-path.ts';
import { withLinearizableAnomalies } from '../../judge/findings/linearizable-kinds.ts';
import type { TraceListener } from '../../hosts/javascript/sim/draws.ts';
import { caveatsOfLoggedEvent, caveatsOfPlan } from '../../judge/plan-caveats.ts';
import { loadPlanWorkload, type Plan } from '../../plan/index.ts';
import { planTopology } from '../../plan/node-names.ts';
import { loadPlanSystem } from '../../plan/system/system-of.ts';
import type { RunVerdict } from '../../store/verdict.ts';
import { withAbsentReadsJudged } from '../../judge/absent-reads.ts';
import { RunningCheck } from '../../judge/judge.ts';
import { CHECK_TIMEOUT_MS } from '../../judge/limits.ts';
import { planJudgeOptions } from '../../judge/plan-options.ts';
import { programInvariants } from '../../judge/program-invariants.ts';
import { withOnlineConfirmation } from './confirm.ts';
import { eventLineOf, outputLinesOf } from './recorders/program-output.ts';
import type { PhaseClock } from './phases.ts';
import { runSimulation } from './simulation.ts';
import { secretsOf } from '../../secrets/secrets.ts';
import type { ProgramTraces } from './trial/traces.ts';

export interface SimulationResult extends Pick<RunVerdict, 'verdict' | 'ops' | 'checks'> {
  readonly history: readonly Op[];
  /** The faults that were injected. */
  readonly schedule: readonly RecordedFault[];
  /** How often each mark was reached, by any node. */
  readonly marks: { readonly [mark: string]: number };
  /** Elapsed virtual time in ms. `events` is the number of simulation events in that time. */
  readonly virtual: number;
  readonly events: number;
  readonly traces?: ProgramTraces | undefined;
  /** The violation that an online check found, if any. */
  readonly onlineViolation: FoundViolation | undefined;
}

export interface SimulateOptions {
  /**
   * Whether to check for violations during the run, as `runPlan` does. If false, the run is about 10% faster but does
   * not stop at a violation. Defaults to true.
   */
  readonly watched?: boolean;
  /** Whether `checks` includes measurements, which do not affect the verdict. Defaults to true. */
  readonly measured?: boolean;
  /** Checker timeout in ms. Defaults to the timeout of a recorded run. */
  readonly checkTimeout?: number;
  readonly signal?: AbortSignal;
  readonly schedule?: readonly RecordedFault[];
  readonly trace?: TraceListener;
  readonly onPhase?: PhaseClock['enter'] | undefined;
  /** Gets the virtual clock when the run starts. */
  readonly onClock?: ((now: () => number) => void) | undefined;
}

/** Simulates and checks a run. The plan, its seeds and `schedule` determine everything except the checking time. */
export async function simulate(plan: Plan, options: SimulateOptions = {}): Promise<SimulationResult> {
  try {
    return await simulateAndCheck(plan, options);
  } catch (error) {
    secretsOf(plan).hideInThrown(error);
    throw error;
  }
}

async function simulateAndCheck(plan: Plan, options: SimulateOptions): Promise<SimulationResult> {
  const {
    watched = true,
    measured = true,
    checkTimeout = CHECK_TIMEOUT_MS,
    signal = new AbortController().signal,
    schedule,
    trace,
  } = options;
  let history: MemoryHistory | undefined;
  const logged: Caveat[] = [];
  const isProgram = plan.system.described !== undefined;
  const isOwn = isSystemPath(plan.system.name);
  const readsLogs = plan.checks.includes('log-pattern');
  const output = new Map<string, LogLines & { readonly lines: string[] }>();
  const printed: string[] = [];
  const ending = await runSimulation(plan, {
    recorder: (now) => {
      options.onClock?.(now);
      return (history = new MemoryHistory(now));
    },
    checksOnline: watched,
    signal,
    schedule,
    trace,
    onEvent: undefined,
    onPhase: options.onPhase,
    ...(isOwn && { discardsLog: !readsLogs }),
    ...((isOwn || isProgram || readsLogs) && {
      onLog(node, time, event, data) {
        if (isOwn && !isProgram) logged.push(...caveatsOfLoggedEvent(event, data));
        if (node === CLIENTS || !(isProgram || readsLogs)) return;

        const lines = isProgram ? outputLinesOf(time, event, data) : [eventLineOf(time, event, data)];
        for (const [file, line] of lines) {
          const key = `${node}/${file}`;
          output.getOrInsertComputed(key, () => ({ node, file, lines: [] })).lines.push(line);
        }
        if (isProgram) printed.push(event);
      },
    }),
  });
  // A node that has logged nothing has an empty log, in which no line matches.
  for (const node of readsLogs ? planTopology(plan).nodes : [])
    if (!output.has(`${node}/${NODE_LOG}`))
      output.set(`${node}/${NODE_LOG}`, { node, file: NODE_LOG, lines: [] });

  const ops = history?.ops ?? [];
  const system = await loadPlanSystem(plan.system);
  const workload = await loadPlanWorkload(plan.workload);
  const invariants =
    isProgram && plan.checks.includes('invariants') ? await programInvariants(plan) : undefined;
  const judgeOptions = {
    ...planJudgeOptions(plan, system, workload),
    ...(invariants && { invariants }),
    ...((isProgram || readsLogs) && { logs: () => output.values() }),
    caveats: [...caveatsOfPlan(plan, system, workload), ...logged],
    timeout: checkTimeout,
    includesMeasurements: measured,
  };
  const judgement = new RunningCheck(judgeOptions);
  for (const op of ops) judgement.push(op);
  const read = (onOp: (op: Op) => void): void => ops.forEach(onOp);
  const judged = await withAbsentReadsJudged(await judgement.finish(), read, judgeOptions);
  const judgeResult = withOnlineConfirmation(ending.onlineViolation, judged);
  const checks = await withLinearizableAnomalies(judgeResult.checks, read, judgeOptions);
  // A campaign prints what the checks say, and stores the kinds of line that the nodes print. Most seeds quote nothing, and are spared the search for secrets.
  const mayQuote = checks.some(({ verdict, caveats = [] }) => verdict !== 'valid' || caveats.length > 0);
  const secrets = mayQuote || printed.length > 0 ? secretsOf(plan) : undefined;
  return {
    ...judgeResult,
    checks: mayQuote ? secrets!.hideIn(checks) : checks,
    history: ops,
    ...ending,
    traces: ending.traces && { ...ending.traces, output: printed.map((line) => secrets!.hide(line)) },
  };
}
