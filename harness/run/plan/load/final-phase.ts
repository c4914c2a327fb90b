/**
 * Performs the steps that end a run, after all faults were healed; `final-steps.ts` lists them. A step records its result in the
 * history, or a caveat that says why it has none.
 */
import { traitsOfCheck } from '../../../../checkers/catalogue.ts';
import { caveatEntry } from '../../../../checkers/caveats.ts';
import type { UnservingReport } from '../../../../checkers/run/unserving.ts';
import type { Entry } from '../../../../history/recorder.ts';
import { faults as faultsByName } from '../../../../nemesis/faults/index.ts';
import type { Invocation, NodeId } from '../../../../systems/contract.ts';
import { resolveExecutionMode } from '../../../hosts/execution.ts';
import type { Host } from '../../../hosts/host.ts';
import type { Plan } from '../../../plan/plan.ts';
import { Convergence } from '../convergence/convergence.ts';
import { awaitEqualCopies } from '../convergence/copies.ts';
import type { ReplicaReport } from '../../../../checkers/run/replicas.ts';
import { findUnservingNodes } from '../convergence/every-node.ts';
import { remainingMembers } from '../convergence/members.ts';
import { Patience } from '../convergence/patience.ts';
import {
  absencesOf,
  caveatsOfConvergence,
  caveatsOfSkippedSteps,
  caveatsOfUncomparedNodes,
  lateWorkCaveat,
  NO_SUCCESSFUL_WRITE,
  NO_WRITE,
} from './final-caveats.ts';
import { areAllUp, untilAborted, type FinalPhase } from './final-context.ts';
import { finalSteps, offersOf, runsServers, type FinalStep, type Offers } from './final-steps.ts';
import {
  runFinalWrite,
  type FinalWrite,
  type FinalWriteOptions,
  awaitElement,
  withRecording,
} from './final-write.ts';
import { backlogLimits, extraReadRounds, REDELIVERY_MS, retryLimit } from './final-limits.ts';
import { excusesStall, SETTLE_MS } from '../../../../checkers/run/fault-excuses.ts';
import { awaitSettledState, type StateRules } from './settled-state.ts';
import { stateRulesOf } from '../../../plan/system/fields/invariant-fields.ts';
import { ownProperty } from '../../../plan/fields/diagnostic.ts';
import type { UnappliedWrite } from '../../../../checkers/run/recovery.ts';
import { bytesOfferedTo } from '../experiment/idle-servers.ts';

export interface FinalResult {
  readonly hasWrite: boolean;
  /** Declares the system stuck. */
  readonly stuckEntry: Entry | undefined;
  /** The nodes that fail every request. Undefined if the final operations have failed or were interrupted. */
  readonly unserving?: readonly NodeId[] | undefined;
}

/** What the steps share. */
interface Ending extends FinalPhase {
  readonly plan: Plan;
  readonly offers: Offers;
  /** When the last fault had been healed, in ms. */
  readonly healedAt: number;
  /** How long a final operation that fails is retried, in ms. */
  readonly limit: number;
  readonly afterReads: (isStuck: boolean) => Promise<void>;
  /** The final reads that never succeeded. */
  unanswered: readonly Invocation[];
  write?: FinalWrite | undefined;
  convergence?: Convergence;
  /** What `converge` has found. In the history, it follows the final write. */
  findings: readonly Entry[];
  /** Set once something has been missing for the whole time that the plan allows. Later reads do not wait for it again. */
  hasGivenUp: boolean;
  unserving: readonly NodeId[];
}

const STEPS: { readonly [step in FinalStep]: (ending: Ending) => unknown } = {
  'await copies': awaitCopies,
  read,
  'compare copies': compareCopies,
  'await late work': awaitLateWork,
  'skip late work': skipLateWork,
  'evaluate rules': evaluateRules,
  'record statuses': (ending) => ending.afterReads(areReadsStuck(ending)),
  write,
  'read back': readBack,
  converge,
  'record write': recordWrite,
  'ask every node': askEveryNode,
};

/** `afterReads` is the step `record statuses`, which runs even if the reads have failed. */
export async function runFinalOperations(
  plan: Plan,
  phase: FinalPhase,
  afterReads: Ending['afterReads'],
): Promise<FinalResult> {
  const { host, history, timeline, signal } = phase;
  const healedAt = timeline.now();
  if (host.awaitSteadyNodes !== undefined) await untilAborted(host.awaitSteadyNodes(), signal, timeline);

  const offers = offersOf(plan, phase);
  const limit = mustAnswer(plan, phase) ? retryLimit(plan) : (plan.settle ?? SETTLE_MS);
  const ending: Ending = {
    ...phase,
    plan,
    offers,
    healedAt,
    limit,
    afterReads,
    unanswered: [],
    findings: [],
    hasGivenUp: false,
    unserving: [],
  };

  const steps = [...finalSteps(offers)];
  while (steps.length > 0 && !signal.aborted && !hasFailed(ending)) await STEPS[steps.shift()!](ending);

  if (steps.includes('record statuses')) await STEPS['record statuses'](ending);
  else if (signal.aborted) history.record({ process: 'runner', type: 'info', f: 'interrupted' });
  if (hasFailed(ending)) return endAfterFailure(ending, steps);
  return {
    hasWrite: offers.recordsWrite && ending.write !== undefined,
    stuckEntry: undefined,
    unserving: signal.aborted ? undefined : ending.unserving,
  };
}

const hasFailed = ({ unanswered, write }: Ending): boolean =>
  unanswered.length > 0 || (write !== undefined && write.completion.type !== 'ok');

/** Returns whether a system that does not answer is stuck: no machine can be slow, no node is down, and no fault has a lasting effect. */
function mustAnswer(plan: Plan, { host, succeededFunctions, excuses }: FinalPhase): boolean {
  const isIntact = areAllUp(host) && !excuses(retryLimit(plan)).some(excusesStall);
  return resolveExecutionMode(plan).isVirtual && succeededFunctions.size > 0 && isIntact;
}

/** A simulated system is expected to recover from every fault of its plan. */
function areReadsStuck(ending: Ending): boolean {
  const { plan, unanswered, timeline, succeededFunctions } = ending;
  if (timeline.isVirtual) return unanswered.length > 0;
  return unanswered.some(({ f }) => succeededFunctions.has(f)) && mustAnswer(plan, ending);
}

/** Decides whether the system is stuck, and records which of the `skipped` steps would have checked something. */
async function endAfterFailure(ending: Ending, skipped: readonly FinalStep[]): Promise<FinalResult> {
  const { plan, offers, system, unanswered, history, timeline, signal, limit } = ending;
  let isStuck = unanswered.length > 0 ? areReadsStuck(ending) : mustAnswer(plan, ending);

  // One successful write shows that the system answers, and so that its data is unreadable. A read that has never succeeded
  // may be a mistake of the client, so a write that has succeeded before decides.
  if (skipped.includes('write') && !signal.aborted && !timeline.isVirtual) {
    const isOpen = !isStuck && mustAnswer(plan, ending);
    const probe = await attemptWrite(ending, isOpen ? limit : 0);
    if (probe?.completion.type === 'ok') ending.write = probe;
    else isStuck ||= isOpen && probe !== undefined && mustAnswer(plan, ending);
  }
  if (unanswered.length === 0 || skipped.includes('write')) recordWrite(ending);
  if (!isStuck && !signal.aborted && skipped.includes('evaluate rules')) await evaluateRules(ending);
  for (const caveat of caveatsOfSkippedSteps(skipped, plan, offers)) history.record(caveatEntry(caveat));

  const timing = { options: plan.system.options, opTimeout: plan.workload.opTimeout, settle: limit };
  const timingProblem = plan.expect === 'invalid' ? undefined : system.timingProblem?.(timing);
  const reads = unanswered.map(({ f, key }) => (key === undefined ? f : `${f} ${key}`));
  const value = { reads, within: limit, ...(timingProblem !== undefined && { timingProblem }) };
  return {
    hasWrite: ending.write !== undefined,
    stuckEntry: isStuck ? { process: 'runner', type: 'info', f: 'stuck', value } : undefined,
  };
}

/** Performs the final reads, as often as the plan's checks require. */
async function read(ending: Ending): Promise<void> {
  const { plan, load, history, timeline, signal, limit, hasGivenUp } = ending;
  const settle = hasGivenUp ? 0 : (plan.settle ?? SETTLE_MS);
  const awaitsBacklog =
    !hasGivenUp &&
    plan.checks.some((check) => (traitsOfCheck(check).awaits ?? 'rules') !== 'rules') &&
    runsServers(plan);
  const { after, times } = extraReadRounds(plan);

  for (let round = 0; round <= times && ending.unanswered.length === 0; round++) {
    if (round === 1) await timeline.sleepUntil(timeline.now() + after, signal);
    if (signal.aborted) return;

    const backlog = awaitsBacklog ? new Patience(timeline, backlogLimits(plan)) : undefined;
    ending.unanswered = (await untilAborted(load.finalReads(settle, limit, backlog), signal, timeline)) ?? [];
    if (backlog?.hasGivenUp !== true) continue;
    ending.hasGivenUp = true;
    history.record({ process: 'runner', type: 'info', f: 'waited', value: backlog.waited });
  }
}

function awaitCopies(ending: Ending): Promise<ReplicaReport | undefined> {
  return untilAborted(
    awaitEqualCopies(ending.plan, ending, retryLimit(ending.plan)),
    ending.signal,
    ending.timeline,
  );
}

async function compareCopies(ending: Ending): Promise<void> {
  const { plan, history } = ending;
  const value = await awaitCopies(ending);
  if (value !== undefined) history.record({ process: 'runner', type: 'info', f: 'replicas', value });
  for (const caveat of caveatsOfUncomparedNodes(plan, absencesOf(ending), value))
    history.record(caveatEntry(caveat));
}

/** A job whose worker was interrupted is delivered again when its lease ends, which may be long after nothing is missing any more. */
async function awaitLateWork(ending: Ending): Promise<void> {
  const { plan, host, history, timeline, signal, healedAt } = ending;
  const { isVirtual } = resolveExecutionMode(plan);
  history.record({ process: 'runner', type: 'info', f: 'last-reads', value: { isVirtual } });

  if (!isVirtual) skipLateWork(ending);
  else if (mayHaveInterruptedWork(ending))
    await timeline.sleepUntil(healedAt + (plan.settle ?? REDELIVERY_MS), signal);
  if (host.awaitSteadyNodes !== undefined) await untilAborted(host.awaitSteadyNodes(), signal, timeline);
}

function skipLateWork(ending: Ending): void {
  if (mayHaveInterruptedWork(ending)) ending.history.record(caveatEntry(lateWorkCaveat(ending.plan)));
}

const mayHaveInterruptedWork = ({ faults }: Ending): boolean =>
  faults.some(({ effect }) => faultsByName[effect.fault].hitsNoNodes !== true);

function attemptWrite(
  { writes, load, timeline, signal }: FinalPhase,
  limit: number,
): Promise<FinalWrite | undefined> {
  return untilAborted(runFinalWrite({ ...writes, load, timeline, limit, signal }), signal, timeline);
}

/** The final write goes into the history if judged reads follow it. */
function writingClients({ offers, load, history }: Ending): FinalWriteOptions['load'] {
  const isJudged =
    offers.lateWork === 'awaited' && offers.readsAfterWrite && load.finalInvocations.length > 0;
  return isJudged ? withRecording(load, history) : load;
}

async function write(ending: Ending): Promise<void> {
  const { plan, offers, host, excuses, timeline, signal, limit } = ending;
  const convergence = (ending.convergence = new Convergence(plan, {
    ...ending,
    members: remainingMembers(plan, host, excuses()),
    comparesCopies: offers.copies === 'after write',
    limit: retryLimit(plan),
    isVirtual: resolveExecutionMode(plan).isVirtual,
  }));

  if (offers.copies === 'after write') await untilAborted(convergence.begin(), signal, timeline);
  ending.write = await untilAborted(convergence.write(limit, writingClients(ending)), signal, timeline);
}

async function readBack(ending: Ending): Promise<void> {
  const { plan, history, timeline, signal } = ending;
  const invocation = ending.write?.invocation;
  if (invocation?.f !== 'add') return;

  const wait = new Patience(timeline, backlogLimits(plan));
  const absence = await untilAborted(
    awaitElement(invocation, wait, { ...ending, load: writingClients(ending) }),
    signal,
    timeline,
  );
  if (absence === undefined && !signal.aborted) return;

  ending.hasGivenUp = true;
  const value: UnappliedWrite = {
    element: invocation.value ?? null,
    waited: wait.waited,
    isCertain: absence?.isAnswered === true && mustAnswer(plan, ending),
  };
  history.record({ process: 'runner', type: 'info', f: 'write-not-applied', key: invocation.key, value });
}

async function converge(ending: Ending): Promise<void> {
  const { plan, offers, convergence, history, timeline, signal } = ending;
  const entries = ending.write && (await untilAborted(convergence!.finish(), signal, timeline));
  const report = entries?.find(({ f }) => f === 'replicas')?.value as ReplicaReport | undefined;
  const caveats = caveatsOfConvergence(
    plan,
    offers,
    ending.write === undefined
      ? [ending.writes.functions.size === 0 ? NO_SUCCESSFUL_WRITE : NO_WRITE]
      : absencesOf(ending),
    report,
  );

  ending.findings = [...(entries ?? []), ...caveats.map(caveatEntry)];
  if (!offers.recordsWrite) for (const entry of ending.findings) history.record(entry);
}

function recordWrite({ write, findings, history }: Ending): void {
  if (write !== undefined) {
    const {
      invocation: { f, key },
      completion: { type, node, error },
      attempts,
    } = write;
    const value = { f, ...(key !== undefined && { key }), outcome: type, attempts };
    history.record({ process: 'runner', type: 'info', f: 'final-write', value, node, error });
  }
  for (const entry of findings) history.record(entry);
}

/** Evaluates the plan's rules on the settled state, and records their last answers. */
export async function evaluateRules({
  plan,
  host,
  history,
  timeline,
  signal,
  succeededFunctions,
}: Pick<Ending, 'plan' | 'host' | 'history' | 'timeline' | 'signal'> &
  Partial<Pick<Ending, 'succeededFunctions'>>): Promise<void> {
  const fields = plan.system.described ?? plan.system.extension;
  const names = stateRulesOf(fields);

  const rules: StateRules = {
    names,
    offendingRows: (name) => host.offendingRows!(name),
    nodeOf(name) {
      const on = ownProperty(ownProperty(fields?.invariants, name), 'on');
      return typeof on === 'string' ? host.groups?.get(on)?.[0] : undefined;
    },
  };
  const settling = awaitSettledState(rules, new Patience(timeline, backlogLimits(plan)), timeline, signal);
  const state = await untilAborted(settling, signal, timeline);
  if (state === undefined) return;

  const idle = await findIdleStandIns(host);
  // If a read has succeeded, it would have shown a missing write, so empty tables need no caveat.
  const isJudgedByRules = ['read', 'get'].every((f) => succeededFunctions?.has(f) === false);
  const isEmpty = isJudgedByRules && (await untilAborted(haveNoData(names, host), signal, timeline));
  history.record({
    process: 'runner',
    type: 'info',
    f: 'settled-state',
    value: { ...state, ...(idle.length > 0 && { idle }), ...(isEmpty === true && { isEmpty }) },
  });
}

async function haveNoData(rules: readonly string[], host: Host): Promise<boolean> {
  for (const rule of rules) if ((await host.hasNoData?.(rule).catch(() => false)) !== true) return false;
  return true;
}

/** A rule on a stand-in that nobody has called holds for lack of data. Only the links from other nodes count, since the rule itself asks too. */
async function findIdleStandIns(host: Host): Promise<readonly NodeId[]> {
  const idle: NodeId[] = [];
  for (const to of host.confirmsCuts ? [] : (host.standIns ?? []))
    if ((await bytesOfferedTo(host, to)) === 0) idle.push(to);
  return idle;
}

async function askEveryNode(ending: Ending): Promise<void> {
  const { plan, history, timeline, signal, limit } = ending;
  const nodes = await untilAborted(findUnservingNodes(ending, limit), signal, timeline);
  if (!nodes?.length) return;

  ending.unserving = nodes.map(({ node }) => node);
  const value: UnservingReport = { within: limit, isCertain: mustAnswer(plan, ending), nodes };
  history.record({ process: 'runner', type: 'info', f: 'not-serving', value });
}

/** Records the nodes that never became ready after their last restart. No operation shows that if clients do not use them. */
export async function recordUnreadyNodes({ host, history, timeline, signal }: FinalPhase): Promise<void> {
  const checking = Promise.all(
    host.nodes.map(async (node) => ({ node, error: await host.whyStillNotReady?.(node) })),
  );
  for (const { node, error } of (await untilAborted(checking, signal, timeline)) ?? [])
    if (error !== undefined) history.record({ process: 'runner', type: 'info', f: 'not-ready', node, error });
}
