/** The end of an experiment, after all faults were healed: the final reads, the final write, the plan's rules, and the record of a stall. */
import { checkersByName } from '../../../../checkers/catalogue.ts';
import type { Entry, Recorder } from '../../../../history/recorder.ts';
import { faults as faultsByName } from '../../../../nemesis/faults/index.ts';
import type { RecordedFault } from '../../../../nemesis/index.ts';
import type { Invocation, SystemTraits } from '../../../../systems/contract.ts';
import { isProgram } from '../../../../systems/program.ts';
import type { Host } from '../../../hosts/host.ts';
import { hosts } from '../../../hosts/registry.ts';
import type { Timeline } from '../../../hosts/timeline.ts';
import type { Plan } from '../../../plan/plan.ts';
import { Convergence } from '../convergence/convergence.ts';
import { awaitEqualCopies, readsEachCopy } from '../convergence/copies.ts';
import type { ReplicaReport } from '../../../../checkers/run/replicas.ts';
import { remainingMembers } from '../convergence/members.ts';
import {
  runFinalWrite,
  type FinalWrite,
  type FinalWriteOptions,
  type WriteSource,
  awaitElement,
  withRecording,
} from './final-write.ts';
import { extraReadRounds, retryLimit } from './final-limits.ts';
import type { Load } from './load.ts';
import type { Excuse } from '../../../../checkers/caveats.ts';
import { excusesStall, SETTLE_MS } from '../../../../checkers/run/fault-excuses.ts';
import { BacklogWait, REDELIVERY_MS } from './backlog-wait.ts';
import { BACKLOG_CHECKS } from '../../../../checkers/run/waited.ts';
import { awaitSettledState, type StateRules } from './settled-state.ts';
import { stateRulesOf } from '../../../plan/system/fields/invariant-fields.ts';
import { ownProperty } from '../../../plan/fields/diagnostic.ts';
import { mayRedeliver } from '../../../plan/system/service.ts';
import { MessageSecrets } from '../../../plan/secrets/message-secrets.ts';
import type { UnappliedWrite } from '../../../../checkers/run/recovery.ts';

/** The checks that can judge the final write to a set, and the reads after it. Others compare replicas, which may lag. */
const CHECKS_OF_LATE_WRITES: readonly string[] = [
  'set',
  'set-full',
  'linearizable',
  'sequential',
  'regular-set',
];

export interface FinalPhase {
  readonly load: Load;
  readonly writes: WriteSource;
  /** The functions that have succeeded in this run. */
  readonly succeededFunctions: ReadonlySet<string>;
  readonly system: SystemTraits;
  readonly host: Host;
  readonly history: Recorder;
  readonly timeline: Timeline;
  readonly faults: readonly RecordedFault[];
  /** Returns what the faults so far excuse. */
  readonly excuses: () => readonly Excuse[];
  readonly signal: AbortSignal;
}

/** What the earlier steps of the final phase pass on to the later ones. */
interface FinalSteps extends FinalPhase {
  /** When the last fault had been healed, in ms. */
  readonly healedAt: number;
  /** Whether a system that does not answer is stuck. That holds only in virtual time, where no machine can be slow. */
  readonly isDecided: () => boolean;
  /** How long a final operation that fails is retried, in ms. */
  readonly limit: number;
  /** Why the system's options may keep it from answering within `limit`. */
  readonly timingProblem: string | undefined;
  /** Set once something has been missing for the whole time that the plan allows. Later reads do not wait for it again. */
  hasGivenUp: boolean;
}

/**
 * Performs the final reads, calls `afterReads`, performs the final write, waits for a program's nodes to converge, and evaluates
 * the plan's rules. A service is read once more after all that waiting. Resolves with the history entry that declares the
 * system stuck, if it is, and with whether the final write is recorded.
 */
export async function runFinalOperations(
  plan: Plan,
  phase: FinalPhase,
  afterReads: (isStuck: boolean) => Promise<void>,
): Promise<FinalResult> {
  const { succeededFunctions, host, timeline, signal } = phase;
  const isDecided = (): boolean =>
    (timeline.isVirtual || hosts[plan.host].isVirtual) && succeededFunctions.size > 0 && mustRecover(phase);
  const healedAt = timeline.now();
  if (host.awaitSteadyNodes !== undefined) await awaitSteadyNodes(phase);
  const limit = isDecided() ? retryLimit(plan) : (plan.settle ?? SETTLE_MS);
  const timing = { options: plan.system.options, opTimeout: plan.workload.opTimeout, settle: limit };
  const timingProblem = plan.expect === 'invalid' ? undefined : phase.system.timingProblem?.(timing);
  const steps: FinalSteps = { ...phase, healedAt, isDecided, limit, timingProblem, hasGivenUp: false };

  const isService = hasServers(plan, phase) && mayRedeliver(plan);
  // Any other write would change what a later read must return, or overwrite what it should find.
  const readsAfterWrite = isService && (judgesFinalWrite(plan) || phase.load.finalInvocations.length === 0);

  if (awaitsCopiesFirst(plan, phase)) await awaitCopies(plan, steps);
  let unanswered = await runFinalReads(plan, steps);
  if (unanswered.length === 0 && comparesCopies(plan, phase)) await recordCopies(plan, steps);
  if (isService && !readsAfterWrite && unanswered.length === 0) unanswered = await runLastReads(plan, steps);
  await afterReads(areReadsStuck(unanswered, steps));
  if (signal.aborted || unanswered.length > 0) return probeWrite(plan, unanswered, steps);

  const { hasWrite, stuckEntry } = await writeAndConverge(plan, steps, isService && judgesFinalWrite(plan));
  if (stuckEntry !== undefined || signal.aborted || !isProgram(phase.system)) return { hasWrite, stuckEntry };

  if (!readsAfterWrite) {
    await recordSettledState(plan, steps);
    return { hasWrite, stuckEntry };
  }
  unanswered = await runLastReads(plan, steps);
  if (signal.aborted) phase.history.record({ process: 'runner', type: 'info', f: 'interrupted' });
  return {
    hasWrite,
    stuckEntry: areReadsStuck(unanswered, steps) ? unansweredReadsEntry(unanswered, steps) : undefined,
  };
}

export interface FinalResult {
  readonly hasWrite: boolean;
  readonly stuckEntry: Entry | undefined;
}

/** `everywhere` judges the final reads themselves. A workload that repeats them until they are complete needs no other wait. */
function awaitsCopiesFirst(plan: Plan, { system, writes }: FinalPhase): boolean {
  const waitsItself = writes.generator.isSettled !== undefined && system.readsOwnCopies !== true;
  return plan.checks.includes('everywhere') && readsEachCopy(plan, system) && !waitsItself;
}

/** The copies of a program's nodes are compared after the final write instead. */
function comparesCopies(plan: Plan, phase: FinalPhase): boolean {
  return (
    !hasServers(plan, phase) &&
    (plan.checks.includes('replicas') || phase.system.operations.includes('local'))
  );
}

function awaitCopies(plan: Plan, steps: FinalSteps): Promise<ReplicaReport | undefined> {
  return untilAborted(awaitEqualCopies(plan, steps, retryLimit(plan)), steps.signal, steps.timeline);
}

async function recordCopies(plan: Plan, steps: FinalSteps): Promise<void> {
  const value = await awaitCopies(plan, steps);
  if (value !== undefined) steps.history.record({ process: 'runner', type: 'info', f: 'replicas', value });
}

/** A simulated system is expected to recover from every fault of its plan. */
function areReadsStuck(
  unanswered: readonly Invocation[],
  { timeline, isDecided, succeededFunctions }: FinalSteps,
): boolean {
  return (
    unanswered.length > 0 &&
    (timeline.isVirtual || (isDecided() && unanswered.some(({ f }) => succeededFunctions.has(f))))
  );
}

function attemptWrite(
  { writes, load, timeline, signal }: FinalPhase,
  limit: number,
  clients: FinalWriteOptions['load'] = load,
): Promise<FinalWrite | undefined> {
  return untilAborted(runFinalWrite({ ...writes, load: clients, timeline, limit, signal }), signal, timeline);
}

/** After reads that failed, one successful write shows that the system answers, and so that its data is unreadable. */
async function probeWrite(
  plan: Plan,
  unanswered: readonly Invocation[],
  steps: FinalSteps,
): Promise<FinalResult> {
  const { history, timeline, signal, isDecided, limit } = steps;
  // A read that has never succeeded may be a mistake of the client, so a write that has succeeded before decides.
  const wereReadsStuck = areReadsStuck(unanswered, steps);
  const isOpen = !wereReadsStuck && isDecided();
  const probe =
    signal.aborted || timeline.isVirtual ? undefined : await attemptWrite(steps, isOpen ? limit : 0);
  const hasWrite = probe?.completion.type === 'ok';
  if (hasWrite) history.record(finalWriteEntry(probe));

  if (wereReadsStuck || (isOpen && probe !== undefined && !hasWrite && isDecided()))
    return { hasWrite, stuckEntry: unansweredReadsEntry(unanswered, steps) };
  if (isProgram(steps.system) && !signal.aborted) await recordSettledState(plan, steps);
  return { hasWrite, stuckEntry: undefined };
}

/** With `isJudged`, the write and the reads that wait for it go into the history. */
async function writeAndConverge(plan: Plan, steps: FinalSteps, isJudged: boolean): Promise<FinalResult> {
  const { load, history, timeline, signal, isDecided, limit } = steps;
  const convergence = hasServers(plan, steps)
    ? new Convergence(plan, {
        ...steps,
        members: remainingMembers(plan, steps.host, steps.excuses()),
        limit: retryLimit(plan),
        isVirtual: timeline.isVirtual || hosts[plan.host].isVirtual,
      })
    : undefined;
  const clients = isJudged ? withRecording(load, history) : load;
  if (convergence !== undefined) await untilAborted(convergence.begin(), signal, timeline);
  const write = await (convergence
    ? untilAborted(convergence.write(limit, clients), signal, timeline)
    : attemptWrite(steps, limit));
  if (write === undefined) return { hasWrite: false, stuckEntry: undefined };

  if (write.completion.type !== 'ok') {
    history.record(finalWriteEntry(write));
    return { hasWrite: true, stuckEntry: isDecided() ? unansweredReadsEntry([], steps) : undefined };
  }

  if (convergence !== undefined) await readBack(plan, write, clients, steps);
  const entries = convergence && (await untilAborted(convergence.finish(), signal, timeline));
  // A simulation must reproduce the histories of earlier releases, which have no final write.
  if (!timeline.isVirtual) history.record(finalWriteEntry(write));
  for (const entry of entries ?? []) history.record(entry);
  return { hasWrite: !timeline.isVirtual, stuckEntry: undefined };
}

/**
 * A job whose worker was interrupted is delivered again when its lease ends, which may be long after nothing is missing any more.
 * So this lets that time pass if it is virtual, evaluates the rules, and then reads again. Resolves with the reads that never succeeded.
 */
async function runLastReads(plan: Plan, steps: FinalSteps): Promise<readonly Invocation[]> {
  const { faults, history, timeline, signal, healedAt } = steps;
  const { isVirtual } = hosts[plan.host];
  history.record({ process: 'runner', type: 'info', f: 'last-reads', value: { isVirtual } });

  if (isVirtual && faults.some(({ effect }) => faultsByName[effect.fault].hitsNoNodes !== true))
    await timeline.sleepUntil(healedAt + (plan.settle ?? REDELIVERY_MS), signal);
  await awaitSteadyNodes(steps);
  if (!signal.aborted) await recordSettledState(plan, steps);
  return signal.aborted ? [] : runFinalReads(plan, steps);
}

async function awaitSteadyNodes({ host, timeline, signal }: FinalPhase): Promise<void> {
  await untilAborted(Promise.resolve(host.awaitSteadyNodes?.()), signal, timeline);
}

const isSet = ({ checks }: Plan): boolean => checks.includes('set') || checks.includes('set-full');

function judgesFinalWrite(plan: Plan): boolean {
  const dataChecks = plan.checks.filter((check) => checkersByName[check].functions !== 'any');
  return isSet(plan) && dataChecks.every((check) => CHECKS_OF_LATE_WRITES.includes(check));
}

const hasServers = (plan: Plan, { system }: FinalPhase): boolean =>
  isProgram(system) && hosts[plan.host].runs !== 'maelstrom';

/** Records a final write to a set that no read returns. The built-in systems have no workers that could have stopped. */
async function readBack(
  plan: Plan,
  { invocation }: FinalWrite,
  load: FinalWriteOptions['load'],
  steps: FinalSteps,
): Promise<void> {
  if (!isSet(plan) || invocation.f !== 'add' || plan.system.described === undefined) return;
  const { history, timeline, signal, isDecided } = steps;
  const wait = new BacklogWait(plan, timeline);
  const absence = await untilAborted(awaitElement(invocation, wait, { ...steps, load }), signal, timeline);
  if (absence === undefined && !signal.aborted) return;

  steps.hasGivenUp = true;
  const value: UnappliedWrite = {
    element: invocation.value ?? null,
    waited: wait.waited,
    isCertain: absence?.isAnswered === true && isDecided(),
  };
  history.record({ process: 'runner', type: 'info', f: 'write-not-applied', key: invocation.key, value });
}

/** Evaluates the plan's rules on the settled state, and records their last answers. */
async function recordSettledState(
  plan: Plan,
  { host, history, timeline, signal }: FinalPhase,
): Promise<void> {
  const fields = plan.system.described ?? plan.system.extension;
  const names = stateRulesOf(fields);
  if (names.length === 0) return;
  const secrets = new MessageSecrets(plan.system);
  const rules: StateRules = {
    names,
    offendingRows: (name) => host.offendingRows!(name),
    nodeOf(name) {
      const on = ownProperty(ownProperty(fields?.invariants, name), 'on');
      return typeof on === 'string' ? host.groups?.get(on)?.[0] : undefined;
    },
    hideSecrets: (text) => secrets.hide(text),
  };
  const settling = awaitSettledState(rules, new BacklogWait(plan, timeline), timeline, signal);
  const value = await untilAborted(settling, signal, timeline);
  if (value !== undefined) history.record({ process: 'runner', type: 'info', f: 'settled-state', value });
}

/** Records the nodes that never became ready after their last restart. No operation shows that if clients do not use them. */
export async function recordUnreadyNodes({ host, history, timeline, signal }: FinalPhase): Promise<void> {
  const checking = Promise.all(
    host.nodes.map(async (node) => ({ node, error: await host.whyStillNotReady?.(node) })),
  );
  for (const { node, error } of (await untilAborted(checking, signal, timeline)) ?? [])
    if (error !== undefined) history.record({ process: 'runner', type: 'info', f: 'not-ready', node, error });
}

/** Returns false if a correct system may stay unavailable: a node is down, or a fault may have had a lasting effect. */
function mustRecover({ host, excuses }: FinalPhase): boolean {
  return areAllUp(host) && !excuses().some(excusesStall);
}

export const areAllUp = (host: Host): boolean => host.nodes.every((node) => host.state(node) === 'up');

/** Performs the final reads, as often as the plan's checks require. Resolves with those that never succeeded. */
async function runFinalReads(plan: Plan, steps: FinalSteps): Promise<readonly Invocation[]> {
  const { load, history, timeline, signal, limit, hasGivenUp } = steps;
  const settle = hasGivenUp ? 0 : (plan.settle ?? SETTLE_MS);
  const awaitsBacklog =
    !hasGivenUp && plan.checks.some((check) => BACKLOG_CHECKS.includes(check)) && hasServers(plan, steps);
  const read = async (): Promise<readonly Invocation[]> => {
    const backlog = awaitsBacklog ? new BacklogWait(plan, timeline) : undefined;
    const failed = await untilAborted(load.finalReads(settle, limit, backlog), signal, timeline);
    if (backlog?.hasGivenUp === true) {
      steps.hasGivenUp = true;
      history.record({ process: 'runner', type: 'info', f: 'waited', value: backlog.waited });
    }
    return failed ?? [];
  };

  let unanswered = await read();
  const { after, times } = extraReadRounds(plan);
  if (unanswered.length === 0 && times > 0) await timeline.sleepUntil(timeline.now() + after, signal);
  for (let time = 0; time < times && unanswered.length === 0 && !signal.aborted; time++)
    unanswered = await read();
  return unanswered;
}

function finalWriteEntry({
  invocation: { f, key },
  completion: { type, node, error },
  attempts,
}: FinalWrite): Entry {
  const value = { f, ...(key !== undefined && { key }), outcome: type, attempts };
  return { process: 'runner', type: 'info', f: 'final-write', value, node, error };
}

function unansweredReadsEntry(
  unansweredInvocations: readonly Invocation[],
  { limit, timingProblem }: FinalSteps,
): Entry {
  const reads = unansweredInvocations.map(({ f, key }) => (key === undefined ? f : `${f} ${key}`));
  return {
    process: 'runner',
    type: 'info',
    f: 'stuck',
    value: { reads, within: limit, ...(timingProblem !== undefined && { timingProblem }) },
  };
}

/** Resolves with the result of `work`, or with undefined if `signal` aborts first. */
export function untilAborted<T>(
  work: Promise<T>,
  signal: AbortSignal,
  timeline: Timeline,
): Promise<T | undefined> {
  return new Promise((resolve, reject) => {
    const abort = (): void => {
      timeline.markSettled();
      resolve(undefined);
    };
    if (signal.aborted) return abort();
    signal.addEventListener('abort', abort, { once: true });
    const removeListener = (): void => signal.removeEventListener('abort', abort);
    work.finally(removeListener).then(resolve, reject);
  });
}
