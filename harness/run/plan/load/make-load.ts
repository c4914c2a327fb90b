/** Builds the clients of a run from its plan, and tracks which of their operations have succeeded. */
import { SETTLE_MS } from '../../../../checkers/run/fault-excuses.ts';
import type { Recorder } from '../../../../history/recorder.ts';
import { createBranching, type Branching } from '../../../../nemesis/branching.ts';
import { CLIENTS } from '../../../../nemesis/host.ts';
import type { Occurrences } from '../../../../nemesis/moments/occurrences.ts';
import { createRandom, subSeed, type Random } from '../../../../nemesis/random.ts';
import type { Invocation, System, SystemTraits } from '../../../../systems/contract.ts';
import { isProgram } from '../../../../systems/program.ts';
import { isRead } from '../../../../systems/programs/kit/outcome.ts';
import type { Workload, WorkloadTraits } from '../../../../workloads/types.ts';
import type { Host } from '../../../hosts/host.ts';
import { isSimulator } from '../../../hosts/registry.ts';
import { isSystemPath } from '../../../hosts/system-path.ts';
import type { Timeline } from '../../../hosts/timeline.ts';
import type { Plan } from '../../../plan/index.ts';
import type { StatementLog } from '../recorders/statement-log.ts';
import { readsEachCopy } from '../convergence/copies.ts';
import { deriveStreamSeed } from '../seeds.ts';
import { withSettlingFinalReads, withoutFinalReads } from './final-read-waits.ts';
import { runsServers } from './final-steps.ts';
import type { WriteSource } from './final-write.ts';
import { GeneratedSource } from './generated-source.ts';
import { ScriptedSource } from './listed-source.ts';
import { Load } from './load.ts';
import type { PerSecondStats } from './per-second-stats.ts';
import { reweighted } from './reweighted.ts';
import type { OperationSource } from './source.ts';
import type { RoleWatch } from './roles.ts';
import { onlyWrites } from '../../../plan/catalogue/offered.ts';
import { workloadEntryOf } from '../../../plan/catalogue/workload-entry.ts';
import { caveatEntry, type Caveat } from '../../../../checkers/caveats.ts';

const STRAY_CHECK: Caveat = {
  check: 'plan',
  part: 'check',
  stance: 'unchecked',
  cause: 'not-judged',
  reason: "the generator's `check` was not used to judge the run",
  remedy: 'make it a member of the workload',
};

export interface RunContext {
  readonly system: SystemTraits;
  readonly workload: WorkloadTraits;
  readonly host: Host;
  readonly timeline: Timeline;
  readonly history: Recorder;
  readonly statements?: StatementLog;
  readonly roles?: RoleWatch | undefined;
}

export type LoadContext = RunContext & { readonly workload: Workload };

/**
 * Returns the random source that scatters the start times of operations, which also makes clients take turns. Many bugs need
 * overlapping operations or are visible only to the clients of one node.
 *
 * Returns undefined for simulated handlers, which get their variation elsewhere, and whose pinned seeds must keep their course.
 */
export function createJitterRandom(
  plan: Plan,
  system: Partial<System>,
  branching: Branching | undefined,
): Random | undefined {
  const needsTurns = system.asynchronous === true || runsServers(plan) || plan.checks.includes('replicas');
  return isSimulator(plan.host) && !needsTurns
    ? undefined
    : createRandom(deriveStreamSeed(plan, 'workload', 'times'), branching);
}

export function makeLoad(
  plan: Plan,
  { system, workload: asked, host, timeline, history, statements, roles }: LoadContext,
  seconds: PerSecondStats | undefined,
  replies: Occurrences,
  onFirst: () => void,
  onFailure: ((error: unknown) => void) | undefined,
): {
  readonly load: Load;
  readonly writes: WriteSource;
  readonly succeededFunctions: ReadonlySet<string>;
  readonly countSuccessfulWrites: () => number;
  /** Returns the source of one of the plan's `rounds`, given as a plan of its own. */
  readonly sourceOf: (round: Plan) => OperationSource;
} {
  const { clients, rate, opTimeout, operations, burst, route, resend } = plan.workload;
  const workload = adaptWorkload(system, asked, plan);
  const clientSeed = deriveStreamSeed(plan, 'workload', CLIENTS);
  const branching = createBranching(plan.branches, () => timeline.now());
  const baseGenerator = workload.generator(
    plan.workload,
    createRandom(deriveStreamSeed(plan, 'workload', 'workload'), branching),
  );
  if (baseGenerator.hasStrayCheck) history.record(caveatEntry(STRAY_CHECK));
  const hasStateRules = plan.checks.includes('settled-state');
  const generator =
    hasStateRules && onlyWrites(workloadEntryOf(asked), { ...system, hasStateRules })
      ? withoutFinalReads(baseGenerator)
      : withSettlingFinalReads(baseGenerator, plan);
  for (const { f, key, value } of operations ?? []) {
    generator.listed?.({ f, ...(key !== undefined && { key }), ...(value !== undefined && { value }) });
  }
  const succeededFunctions = new Set<string>();
  const written = new Set<string>();
  let writeCount = 0;
  const load = new Load({
    system,
    config: {
      bugs: plan.system.bugs,
      options: plan.system.options,
      workload: workload.name,
      ...(route === 'any' && { route }),
    },
    workload,
    source: operations
      ? new ScriptedSource(operations, generator)
      : new GeneratedSource(
          generator,
          rate,
          createJitterRandom(plan, system as Partial<System>, branching),
          burst,
        ),
    clients,
    opTimeout,
    resend,
    // A search draws timeouts that a correct system of the user's may never meet.
    longestTimeout:
      !isProgram(system) && isSystemPath(plan.system.name) ? (plan.settle ?? SETTLE_MS) / 4 : undefined,
    // The pinned seeds of other simulations must keep their course.
    retriesEvenly: timeline.isVirtual && !runsServers(plan),
    timeline,
    history,
    clientEnv: (process, client) => {
      const env = host.clientEnv(subSeed(clientSeed, String(process)), client, process);
      return roles === undefined ? env : { ...env, nodesInRole: roles.nodesInRole };
    },
    finalReadNodes:
      system.readsEachNode === true || (plan.checks.includes('everywhere') && readsEachCopy(plan, system))
        ? host.nodes
        : undefined,
    onFailure,
    onTrace: statements?.record.bind(statements),
    onCompletion: (completion, latency, request, { f }) => {
      if (completion.type === 'ok') {
        if (succeededFunctions.size === 0) onFirst();
        succeededFunctions.add(f);
      }
      seconds?.add(completion, latency);
      const node = completion.node ?? (host.nodes.length === 1 ? host.nodes[0] : undefined);
      if (completion.type !== 'ok' || !isWrite(request)) return;
      written.add(f);
      writeCount++;
      if (node !== undefined) replies.add(node);
    },
  });
  const writes = {
    generator,
    functions: written,
    isRead: (one: Invocation) => isRead(workload.toClient(one)),
  };
  const sourceOf = (round: Plan): OperationSource => {
    const random = createRandom(deriveStreamSeed(round, 'workload', 'weights'), branching);
    const next = reweighted(generator, plan.workload.ops, round.workload.ops, random);
    const scatter = createJitterRandom(round, system as Partial<System>, branching);
    return new GeneratedSource(generator, round.workload.rate, scatter, round.workload.burst, next);
  };
  return { load, writes, succeededFunctions, countSuccessfulWrites: () => writeCount, sourceOf };
}

/** Fits the workload to the system's options, and uses transactions if its client lacks an operation that the workload needs. */
function adaptWorkload({ operations }: SystemTraits, workload: Workload, plan: Plan): Workload {
  const isOffered = workload.needs.every((word) => operations.includes(word));
  const translation = isOffered
    ? workload.fitted?.(plan.system.options)
    : workload.inTransactions?.(plan.workload);
  return translation === undefined ? workload : { ...workload, ...translation };
}

function isWrite(request: Invocation): boolean {
  return !isRead(request) && !(request.object === 'stream' && ['open', 'poll', 'close'].includes(request.f));
}
