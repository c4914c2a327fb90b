/** Plans that name no faults, as a user would first write them: a system with small sizes, a workload and its checks. */
import { join } from 'node:path';
import { shippedPlans } from '../../harness/plan/catalogue/bug-plans.ts';
import { formatProblems, type Catalogue, type Plan } from '../../harness/plan/index.ts';
import { resolvePlan } from '../../harness/plan/resolve.ts';
import { listMatrixTargets, readPlanFile } from '../matrix/agenda.ts';

const RAFT_SIZES = { snapshotEvery: 30, maxBatch: 2 };
const SMALL_SIZES: Readonly<Record<string, object>> = {
  'raft-kv': RAFT_SIZES,
  'txn-kv': { snapshotEvery: 30 },
  'primary-backup': { snapshotEvery: 30, transferChunk: 256 },
  gfs: { chunkSize: 256, checkpointEvery: 10 },
  mapreduce: { slice: 200, chunk: 256, checkpointEvery: 20 },
};
/** The options that turn on a feature, without which its bugs do not exist. */
const FEATURES = ['mode', 'isolation', 'leaseReads', 'members'];
const MAX_RATE = 100;

export interface Subject {
  readonly system: string;
  /** Undefined for the correct system. */
  readonly bug: string | undefined;
  /** Whether the bug needs MapReduce, changes of membership, lease reads or flipped bits. */
  readonly isSpecial: boolean;
  readonly plan: Plan;
}

/** Returns each seeded bug, and each correct system. Without `invariants`, only clients can see a bug. */
export function listSubjects(catalogue: Catalogue, invariants: boolean): readonly Subject[] {
  const plans = shippedPlans()!;
  const general = (system: string): string => join(plans, 'explore', `${system}.yaml`);
  const correct = Object.keys(SMALL_SIZES).map((system) => ({
    system,
    bug: undefined,
    swarmPlan: undefined,
  }));
  return [...listMatrixTargets(plans, catalogue).targets, ...correct].map(({ system, bug, swarmPlan }) => {
    const { workload, checks, isolation, nemesis, ...swarm } = readPlanFile(
      swarmPlan ?? general(system),
      catalogue,
    );
    const { options, nodes } = swarm.system;
    const features = Object.fromEntries(Object.entries(options).filter(([name]) => FEATURES.includes(name)));
    const actions = [...new Set(nemesis.flatMap((entry) => (entry.fault === 'do' ? entry.run : [])))];
    const flips = nemesis.flatMap(({ fault }) => (fault === 'flip' ? fault : []));
    const hasLease = options['leaseReads'] === true;
    // Leases assume sound clocks.
    const clock = hasLease || system === 'gfs' ? [] : ['clock'];
    const fields = {
      system: {
        name: system,
        nodes,
        bugs: [bug ?? []].flat(),
        options: { ...features, ...SMALL_SIZES[system] },
      },
      host: 'sim',
      workload: {
        name: workload.name,
        clients: Math.min(10, workload.clients),
        rate: `${Math.min(MAX_RATE, workload.rate)}/s`,
        ...(system === 'mapreduce' && { opTimeout: '5s', ops: workload.ops }),
      },
      time: '10s',
      isolation,
      checks: checks.filter((check) => invariants || check !== 'invariants'),
      traceStatus: true,
      expect: bug === undefined ? 'valid' : 'invalid',
      require: { okOps: 10 },
      explore: {
        faults: ['partition', 'pause', 'crash', 'delay', 'packet', 'disk', ...clock, ...flips],
        actions,
      },
    };
    const resolved = resolvePlan(JSON.stringify(fields), 'plain.yaml', {}, catalogue);
    if ('problems' in resolved) throw new Error(formatProblems(resolved.problems));
    const isSpecial = system === 'mapreduce' || hasLease || actions.length + flips.length > 0;
    return { system, bug, isSpecial, plan: resolved.plan };
  });
}
