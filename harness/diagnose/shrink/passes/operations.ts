/** Passes that remove operations, clients and keys. */
import { detailsOf, violationDetailsOf } from '../../../../checkers/details.ts';
import type { Plan, PlanOperation } from '../../../plan/index.ts';
import { extractTransactionProofs } from '../../../judge/explain/proofs.ts';
import { renumberClientsAndKeys, replaceOperations, replaceSchedule } from '../change.ts';
import { toPlanTime, type FailingRun, type Pass } from '../failing.ts';
import { minimizeItems, firstFailingCandidate } from './fewer.ts';

const listedOperations = ({ workload }: Plan): readonly PlanOperation[] => workload.operations ?? [];

/** Removes the operations and faults after the violation, which cannot have caused it. */
export const truncateAfterViolation: Pass = {
  name: 'what came after the violation',
  async shrink(from, attempt) {
    const end = violationTimeOf(from);
    if (end === undefined) return from;
    const { plan } = from;
    const cut = replaceSchedule(
      replaceOperations(
        plan,
        listedOperations(plan).filter(({ at }) => at <= end),
      ),
      (plan.schedule ?? []).filter(({ at }) => at <= end),
    );
    return isSamePlan(cut, plan) ? from : ((await attempt(cut)) ?? from);
  },
};

/** Keeps only the counterexample's operations, or their keys. These sometimes suffice to cause the violation. */
export const onlyCounterexample: Pass = {
  name: 'all but the counterexample',
  async shrink(from, attempt) {
    const { plan } = from;
    const operations = counterexampleOperations(from);
    const keys = new Set(operations.map(({ key }) => key));
    const candidates = [
      replaceOperations(plan, operations),
      replaceOperations(
        plan,
        listedOperations(plan).filter(({ key }) => keys.has(key)),
      ),
    ].filter((candidate) => listedOperations(candidate).length > 0 && !isSamePlan(candidate, plan));
    return (await firstFailingCandidate(from, candidates, attempt)) ?? from;
  },
};

/** Above this many operations, clients and keys are only removed in coarse chunks. */
const COARSE_SHRINK_THRESHOLD = 200;
const hasManyOperations = (plan: Plan): boolean => listedOperations(plan).length > COARSE_SHRINK_THRESHOLD;

/** Repeatedly removes every second operation, which thins the load but keeps its shape. */
export const everySecondOperation: Pass = {
  name: 'every second operation',
  async shrink(from, attempt) {
    for (let best = from; ;) {
      const { plan } = best;
      if (listedOperations(plan).length < 4) return best;
      const halves = [0, 1].map((rest) => listedOperations(plan).filter((_, index) => index % 2 === rest));
      const next = await firstFailingCandidate(
        best,
        halves.map((half) => replaceOperations(plan, half)),
        attempt,
      );
      if (next === undefined) return best;
      best = next;
    }
  },
};

/**
 * Keeps the counterexample's operations, and repeatedly keeps only every eighth or every second of the others. Unlike
 * `everySecondOperation`, this pass never removes the operations that show the violation.
 */
export const thinAroundCounterexample: Pass = {
  name: 'most other operations',
  async shrink(from, attempt) {
    for (let best = from; ;) {
      const { plan } = best;
      const proving = new Set(counterexampleOperations(best));
      const others = listedOperations(plan).filter((operation) => !proving.has(operation));
      const candidates = [8, 2]
        .filter((step) => others.length >= 2 * step)
        .map((step) => new Set(others.filter((_, index) => index % step !== 0)))
        .map((removed) =>
          replaceOperations(
            plan,
            listedOperations(plan).filter((operation) => !removed.has(operation)),
          ),
        );
      const next = await firstFailingCandidate(best, candidates, attempt);
      if (next === undefined) return best;
      best = next;
    }
  },
};

export const fewerClients: Pass = {
  name: 'fewer clients',
  shrink: (from, attempt) =>
    minimizeItems(
      from,
      unique(listedOperations(from.plan).map(({ client }) => client)),
      attempt,
      (plan, keptClients) =>
        replaceOperations(
          plan,
          listedOperations(plan).filter(({ client }) => keptClients.includes(client)),
        ),
      { isCoarse: hasManyOperations(from.plan) },
    ),
};

export const fewerKeys: Pass = {
  name: 'fewer keys',
  shrink: (from, attempt) =>
    minimizeItems(
      from,
      unique(listedOperations(from.plan).map(({ key }) => key)),
      attempt,
      (plan, keptKeys) =>
        replaceOperations(
          plan,
          listedOperations(plan).filter(({ key }) => keptKeys.includes(key)),
        ),
      { isCoarse: hasManyOperations(from.plan) },
    ),
};

export const fewerOperations: Pass = {
  name: 'fewer operations',
  shrink: (from, attempt) => minimizeItems(from, listedOperations(from.plan), attempt, replaceOperations),
};

/** For a few operations, most of which are needed. The first often only gives a key its value. */
export const eachOperation: Pass = {
  name: 'fewer operations',
  async shrink(from, attempt) {
    let best = from;
    for (const removed of listedOperations(from.plan)) {
      const rest = listedOperations(best.plan).filter((operation) => operation !== removed);
      best = (await attempt(replaceOperations(best.plan, rest))) ?? best;
    }
    return best;
  },
};

/** Merges clients, so that one client runs the operations of two in sequence. */
export const mergedClients: Pass = {
  name: 'clients in one',
  async shrink(from, attempt) {
    let best = from;
    const clients = unique(listedOperations(from.plan).map(({ client }) => client)).sort((a, b) => b - a);
    for (const client of clients) {
      const others = unique(listedOperations(best.plan).map((operation) => operation.client)).filter(
        (other) => other < client,
      );
      const mergedPlans = others.map((other) =>
        replaceOperations(
          best.plan,
          listedOperations(best.plan).map((op) => (op.client === client ? { ...op, client: other } : op)),
        ),
      );
      best = (await firstFailingCandidate(best, mergedPlans, attempt)) ?? best;
    }
    return best;
  },
};

/**
 * Removes the clients and keys that no operation uses, and renumbers the rest from client 0 and key k1. The failure can
 * depend on unused ones, since every key gets a final read and each client starts on its own node. In case removing all
 * of them makes the failure disappear, the pass also tries plans that remove only keys, only clients, or only some of
 * either.
 */
export const removeUnusedIds: Pass = {
  name: 'unused clients and keys',
  async shrink(from, attempt) {
    const { plan } = from;
    const all = renumberClientsAndKeys(plan);
    const { clients, keys } = plan.workload;
    const used = Math.max(0, ...listedOperations(plan).map(({ client }) => client)) + 1;
    const candidates = [
      all,
      renumberClientsAndKeys(plan, { clients }),
      ...[used, Math.ceil(clients / 4), Math.ceil(clients / 2)].map((left) =>
        renumberClientsAndKeys(plan, {
          clients: Math.max(all.workload.clients, left),
          keys: plan.workload.keys,
        }),
      ),
      ...[Math.ceil(keys / 4), Math.ceil(keys / 2)].map((left) =>
        renumberClientsAndKeys(plan, { clients, keys: Math.max(all.workload.keys, left) }),
      ),
    ].filter(
      ({ workload }) =>
        workload.clients <= clients &&
        workload.keys <= keys &&
        (workload.clients < clients || workload.keys < keys),
    );
    return (await firstFailingCandidate(from, candidates, attempt)) ?? from;
  },
};

/** Returns the time of the violation in ms since the load started, or undefined if the check does not report it. */
function violationTimeOf(failing: FailingRun): number | undefined {
  const broken = violationDetailsOf(failing.run.checks, 'linearizable')?.keys.find(
    ({ verdict }) => verdict === 'invalid',
  );
  const blocked = broken?.counterexample?.operations.find(
    ({ invoke }) => invoke === broken.counterexample?.blocked,
  );
  return blocked?.completed == null ? undefined : toPlanTime(failing, blocked.completed);
}

/** Returns the listed operations of the first counterexample, or the operation that added a lost element. */
function counterexampleOperations({ plan, run }: FailingRun): readonly PlanOperation[] {
  const details = detailsOf(run.checks, 'everywhere');
  const lost = details?.lost.first[0];
  if (lost !== undefined)
    return listedOperations(plan).filter(
      ({ f, key, value }) =>
        f === 'add' &&
        key === (details!.key ?? key) &&
        JSON.stringify(value) === JSON.stringify(lost.element),
    );
  const transactions = extractTransactionProofs(run.checks)[0]?.transactions ?? [];
  if (transactions.length > 0) {
    const begins = new Set(transactions.map(({ begin }) => begin));
    const values = run.history.flatMap(({ index, value }) =>
      begins.has(index) ? JSON.stringify(value) : [],
    );
    return listedOperations(plan).filter(({ value }) => values.includes(JSON.stringify(value)));
  }
  const broken = violationDetailsOf(run.checks, 'linearizable')?.keys.find(
    ({ verdict }) => verdict === 'invalid',
  );
  const invocations = broken?.counterexample?.operations ?? [];
  // Match operations by function, key and value. Values are usually unique; if not, keeping an extra operation is
  // harmless.
  const isProving = ({ f, key, value }: PlanOperation): boolean =>
    (key ?? '') === broken?.key &&
    invocations.some(
      (op) => op.f === f && JSON.stringify(op.value ?? null) === JSON.stringify(value ?? null),
    );
  return listedOperations(plan).filter(isProving);
}

function unique<T>(items: readonly T[]): T[] {
  return [...new Set(items)];
}

function isSamePlan(one: Plan, other: Plan): boolean {
  return JSON.stringify(one) === JSON.stringify(other);
}
