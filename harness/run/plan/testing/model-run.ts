/** Runs a script on a model of three replicas, with the real nemesis, final phase and checks. Clients talk to n1, which leads. */
import type { CheckerName } from '../../../../checkers/catalogue.ts';
import { excusesOf } from '../../../../checkers/run/fault-excuses.ts';
import { FaultLog } from '../../../../checkers/run/faults.ts';
import type { CheckResult } from '../../../../checkers/types.ts';
import type { Json } from '../../../../history/op.ts';
import { MemoryHistory } from '../../../../history/recorder.ts';
import { assignLanes, runNemesis, runSchedule } from '../../../../nemesis/index.ts';
import type { NemesisEntry } from '../../../../nemesis/faults/index.ts';
import { unheldNode } from '../../../../nemesis/moments/moment.ts';
import type { NemesisContext } from '../../../../nemesis/nemesis.ts';
import { NemesisFixture } from '../../../../nemesis/testing/scene.ts';
import type { Invocation } from '../../../../systems/contract.ts';
import { workloads } from '../../../../workloads/index.ts';
import { RunningCheck, type JudgeOptions } from '../../../judge/judge.ts';
import { planJudgeOptions } from '../../../judge/plan-options.ts';
import type { Plan } from '../../../plan/index.ts';
import { ServingNodes } from '../convergence/serving-nodes.ts';
import { runCalmPeriod } from '../load/final-calm.ts';
import type { FinalPhase } from '../load/final-context.ts';
import { runFinalOperations } from '../load/final-phase.ts';

const TIME_MS = 4000;
const STEP_MS = 300;

/** `frozen` applies nothing more but serves its copy, `closed` also refuses reads, and `lazy` catches up only with a write. */
export type Behaviour = 'forgetful' | 'frozen' | 'closed' | 'lazy' | 'read-only';

export interface ModelRun {
  readonly check: CheckerName;
  /** Steps `FUNCTION ARGUMENT RESULT` with `; ` between them. The last is the final read. A result `!TEXT` is an error. */
  readonly script: string;
  readonly behaviours?: Readonly<Record<string, Behaviour>>;
  /** The reason for each node that exits after the faults. */
  readonly exits?: Readonly<Record<string, string>>;
  /** Lines by node. */
  readonly output?: Readonly<Record<string, readonly string[]>>;
  readonly assertions?: readonly string[];
  readonly faults?: readonly NemesisEntry[];
  /** Whether the faults come from a schedule, as in a replay or a shrunk plan. */
  readonly isScheduled?: boolean;
  readonly haltsOnDamage?: boolean;
  readonly options?: Partial<JudgeOptions>;
}

function createCluster({ haltsOnDamage = false }: ModelRun): {
  readonly fixture: NemesisFixture;
  readonly context: NemesisContext;
} {
  const fixture = new NemesisFixture(TIME_MS, 3);
  const { host } = fixture;
  const succeed = async (): Promise<null> => null;
  Object.assign(host, {
    leader: 'n1',
    survivesDiskFaults: !haltsOnDamage,
    flip: host.flip.bind(host),
    act: succeed,
    upgrade: succeed,
    holdAt: async () => unheldNode('n2'),
    powerLoss: (node: string, loses: string) =>
      host.crash(node).then(() => ({ loses, bytes: 0, files: [], names: [] })),
    beginMemberChange: (node: string) => ({
      remove: succeed,
      wipe: succeed,
      add: succeed,
      join: () => host.restart(node),
      end: succeed,
    }),
  });
  const clients = { count: 1, holdClients: () => ({ release: () => ({ invoked: 0, delayed: 1 }) }) };
  return { fixture, context: { ...fixture.context, clients } };
}

/** `plan` must describe three nodes of a program on `lockstep`, with a `status` and `local` reads. */
export async function runModel(plan: Plan, run: ModelRun): Promise<readonly CheckResult[]> {
  const { exits = {}, faults: entries = [] } = run;
  const { fixture, context } = createCluster(run);
  const { clock, host } = fixture;
  const history = new MemoryHistory(() => clock.now() * 1e6);
  const faultLog = new FaultLog();
  const steps = run.script.split('; ');
  const succeededFunctions = new Set<string>();
  const perform = (step: string): boolean => {
    const [, f = '', argument = '', result = ''] = /^(\S+) (\S+) (.*)$/.exec(step)!;
    const call = { process: 0, f, key: 'k', node: 'n1', value: JSON.parse(argument) as Json };
    history.record({ ...call, type: 'invoke' });
    const isOk = !result.startsWith('!');
    history.record(
      isOk
        ? { ...call, type: 'ok', value: JSON.parse(result) as Json }
        : { ...call, type: 'fail', error: result.slice(1) },
    );
    if (isOk) succeededFunctions.add(f);
    return isOk;
  };
  const system = { name: 'model', program: {}, operations: ['local'], leaderRole: 'leader' };

  async function injectFaults(): Promise<FinalPhase['faults']> {
    const recording: NemesisContext = {
      ...context,
      record: (entry) => void faultLog.push(history.record(entry)),
    };
    return schedule
      ? runSchedule({ ...recording, schedule: assignLanes(schedule) })
      : runNemesis({ ...recording, entries, seed: 1 });
  }

  async function experiment(): Promise<void> {
    const injecting = injectFaults();
    for (const step of steps.slice(0, -1)) await clock.sleep(STEP_MS).then(() => perform(step));
    const [faults] = await Promise.all([injecting, clock.sleepUntil(TIME_MS, fixture.abort.signal)]);
    for (const node of host.nodes.filter((one) => host.state(one) === 'halted'))
      history.record({
        process: 'host',
        type: 'info',
        f: 'node.halted',
        node,
        error: 'it exited with code 1',
      });
    for (const [node, error] of Object.entries(exits))
      history.record({ process: 'host', type: 'info', f: 'node.exited', node, error });
    const replicas = createReplicas(run);
    const finalRead = steps.at(-1)!;
    const phase = {
      system,
      history,
      faults,
      succeededFunctions,
      signal: fixture.abort.signal,
      servingNodes: new ServingNodes(),
      excuses: (wait?: number) => excusesOf(faultLog.faults, wait),
      timeline: clock,
      host: {
        nodes: host.nodes,
        state: (node: string) => (node in exits ? 'exited' : host.state(node)),
        status: replicas.status,
      },
      writes: replicas.writes,
      load: {
        ...replicas.load,
        finalReads: async () =>
          [1, 2, 3].some(() => perform(finalRead)) ? [] : [{ f: finalRead.split(' ')[0] }],
      },
    } as unknown as FinalPhase;
    for (const node of host.nodes)
      history.record({
        process: 'host',
        type: 'info',
        f: 'node.status',
        node,
        value: await replicas.status(node),
      });
    await runCalmPeriod(plan, 'idle', phase, STEP_MS);
    history.record({ process: 'runner', type: 'info', f: 'final-reads' });
    const { stuckEntry } = await runFinalOperations(plan, phase, async () => undefined);
    if (stuckEntry) history.record(stuckEntry);
  }

  const rehearsal = run.isScheduled === true ? createCluster(run) : undefined;
  const schedule = await rehearsal?.fixture.clock.run(runNemesis({ ...rehearsal.context, entries, seed: 1 }));
  await clock.run(experiment());
  const judgement = new RunningCheck({
    ...planJudgeOptions(plan, system, workloads['kv']!),
    checks: [run.check],
    includesMeasurements: false,
    logs: () => host.nodes.map((node) => ({ node, file: 'output.log', lines: run.output?.[node] ?? [] })),
    sdkOutputs: () =>
      run.assertions?.length ? [{ node: 'n1', file: '0.jsonl', lines: run.assertions }] : [],
    ...run.options,
  });
  for (const op of history.ops) judgement.push(op);
  return (await judgement.finish()).checks as readonly CheckResult[];
}

/** The replicas share a log, which the final writes extend. */
function createReplicas({ behaviours = {}, exits = {} }: ModelRun) {
  const log = [1, 2, 3];
  const commitOf = (node: string): number => {
    const behaviour = behaviours[node];
    return behaviour === 'frozen' || behaviour === 'closed' || (behaviour === 'lazy' && log.length === 3)
      ? 2
      : log.length;
  };
  const answer = ({ f, node = 'n1' }: Invocation) => {
    if (node in exits) return { type: 'fail', node, error: 'ECONNREFUSED' };
    if (behaviours[node] === (f === 'add' ? 'read-only' : 'closed'))
      return { type: 'fail', node, error: 'status 500' };
    if (f === 'add') log.push(log.length + 1);
    return { type: 'ok', node, value: log.slice(behaviours[node] === 'forgetful' ? 1 : 0, commitOf(node)) };
  };
  return {
    status: async (node: string) => ({
      role: node === 'n1' ? 'leader' : 'follower',
      term: 1,
      commit: commitOf(node),
    }),
    writes: {
      generator: { next: () => ({ f: 'add', key: 'k', value: log.length + 1 }) },
      functions: new Set(['add']),
      isRead: ({ f }: Invocation) => f === 'read',
    },
    load: {
      finalInvocations: [{ f: 'read', key: 'k' }],
      clientProcessNumbers: [0],
      invokeUnrecorded: async (calls: readonly { invocation: Invocation }[]) =>
        calls.map(({ invocation }) => answer(invocation)),
    },
  };
}
