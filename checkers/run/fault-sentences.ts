/**
 * Describes the faults that were active around a violation.
 *
 * A fault is certainly active only from the completion of its start to the invocation of its stop, so the sentences use
 * those two times. They report what coincided with the violation and do not claim that it was the cause.
 */
import { isList, getOwnProperty } from '../../history/json.ts';
import { formatNsAsSeconds } from '../wording.ts';
import { plural, joinWithAnd } from '../../history/wording.ts';
import { parseLosses } from './data-losses.ts';
import { wasActive, type Fault, type OpPosition } from './faults.ts';
import { isProcedure, stepSentences } from './procedures.ts';
import { isPlainRestart, traitsOfFault } from '../../history/fault-traits.ts';

/** The part of a history that a proof covers. Positions are op indices. */
export interface ProofSpan {
  /** The invocation of the proof's earliest operation. */
  readonly from: number;
  /** The completion that revealed the violation. */
  readonly completionIndex: number;
  /** The node that gave the impossible answer, if a single answer is to blame. */
  readonly answeredBy?: string | undefined;
  /** The node whose status revealed the violation. A line can be read after the node has stopped. */
  readonly reportedBy?: string;
  /** The nodes that answered the proof's operations. Empty if the history names none. */
  readonly nodes: readonly string[];
  /**
   * Set if the violation is a lost write. The sentences then prefer the faults right after `from`, and include faults
   * on nodes that did not respond, such as replicas.
   */
  readonly isLoss?: boolean;
  /** Where the trouble began, if that is known. The sentences then prefer the faults that started nearest to it. */
  readonly onset?: number;
  /**
   * Defined for a service, as the faults that interrupted its most suspect requests, by the index of their start. These are
   * always shown. So is a fault on each node, because the node that answered depends on all others.
   */
  readonly interrupting?: readonly number[] | undefined;
}

type StartedFault = Fault & { readonly started: OpPosition };

const MAX_FAULTS = 3;

const NODE_FAULT_PHRASES: { readonly [fault: string]: readonly [one: string, several: string] } = {
  partition: ['was cut off', 'were cut off'],
  pause: ['was paused', 'were paused'],
  rejoin: ['was removed, wiped and added again', 'were removed, wiped and added again'],
  dns: ['could not look up names', 'could not look up names'],
  hold: ['had a thread held', 'had a thread held'],
  disk: ['had a disk fault', 'had a disk fault'],
  clock: ['had a wrong clock', 'had wrong clocks'],
};
const NETWORK_FAULT_PHRASES: { readonly [fault: string]: string } = {
  partition: 'The network was partitioned',
  delay: 'Messages were delayed',
  packet: 'The network was unreliable',
  quiet: 'The workload was quiet',
  stall: 'Clients were stalled',
  nemesis: 'A fault was active',
};

/** Returns one sentence per fault, in the order in which the faults started. */
export function faultSentences(faults: readonly Fault[], span: ProofSpan): readonly string[] {
  const started = faults.filter(hasStarted);
  const during = started.filter((fault) => overlapsProof(fault, span));
  const direct = during.filter((fault) => targetsOf(fault).some((node) => span.nodes.includes(node)));
  const showsAll =
    span.interrupting !== undefined ||
    span.nodes.length === 0 ||
    (span.isLoss === true && direct.length === 0);
  const interrupting = started.filter(({ index }) => span.interrupting?.includes(index));
  const relevant = during.filter(
    (fault) => showsAll || direct.includes(fault) || targetsOf(fault).length === 0,
  );
  const nearestFirst = span.isLoss === true ? relevant : relevant.toReversed();
  const distance = ({ started: { index } }: StartedFault): number => Math.abs(index - (span.onset ?? index));
  const ranked = nearestFirst.toSorted(
    (a, b) => Number(direct.includes(b)) - Number(direct.includes(a)) || distance(a) - distance(b),
  );

  const chosen = [...new Set([...interrupting, ...ranked])].slice(
    0,
    Math.max(MAX_FAULTS, interrupting.length),
  );
  const isShownFor = (fault: Fault, node: string): boolean =>
    chosen.some(
      (one) => targetsOf(one).includes(node) && (isPlainRestart(one.name) || !isPlainRestart(fault.name)),
    );
  if (span.interrupting !== undefined)
    for (const fault of ranked)
      if (targetsOf(fault).some((node) => !isShownFor(fault, node))) chosen.push(fault);
  chosen.sort((a, b) => a.started.index - b.started.index);

  const omitted = relevant.filter((fault) => !chosen.includes(fault)).length;
  return [
    ...chosen.map((fault) => withProcedure(describeFault(fault, started, span), fault)),
    ...(omitted === 0 ? [] : [`The same period had ${plural(omitted, 'more fault')}.`]),
    ...stepSentences(faults, span.completionIndex),
  ];
}

function withProcedure(sentence: string, { procedure }: Fault): string {
  return procedure === undefined
    ? sentence
    : sentence.replace(/\.$/, () => `, as a step of ${procedure.description}.`);
}

/** Returns the first crash, power loss or shutdown of `node` (of any node if undefined) that completed between two op indices. */
export function firstStopBetween(
  faults: readonly Fault[],
  node: string | undefined,
  from: number,
  until: number,
): OpPosition | undefined {
  return faults
    .filter(hasStarted)
    .find(
      (fault) =>
        isPlainRestart(fault.name) &&
        fault.started.index > from &&
        fault.started.index < until &&
        (node === undefined || targetsOf(fault).includes(node)),
    )?.started;
}

/** Returns how a fault ended its targets' processes, if it did. A crash that dropped unsynced data is a power loss. */
export function stopKindOf({ name, evidence }: Fault): 'crash' | 'power-loss' | 'shutdown' | undefined {
  if (!isPlainRestart(name)) return undefined;
  const { ends, needs } = traitsOfFault(name);
  if (ends === 'shutdown') return ends;
  return needs === 'disks' || parseLosses(evidence).some(({ loses }) => loses !== 'nothing')
    ? 'power-loss'
    : 'crash';
}

function hasStarted(fault: Fault): fault is StartedFault {
  const failedAction = fault.name === 'do' && fault.tookEffect === false;
  return (
    wasActive(fault) && fault.started !== undefined && !fault.isIdle && !failedAction && !isProcedure(fault)
  );
}

function overlapsProof(fault: StartedFault, span: ProofSpan): boolean {
  const { from, completionIndex, answeredBy = span.reportedBy } = span;
  const { blocks, leaves } = traitsOfFault(fault.name);
  const stopping = fault.stopInvocation?.index ?? Infinity;
  if (fault.started.index > completionIndex) return false;
  if (stopping < from && leaves !== 'damaged-data') return false;
  // Ignore a stop or pause of the responding node that lasted until the response arrived: the node must have responded
  // before the fault.
  const silences = blocks === 'process' && leaves === 'nothing';
  const hitsAnswer = answeredBy !== undefined && targetsOf(fault).includes(answeredBy);
  return !(silences && hitsAnswer && stopping > completionIndex);
}

function describeFault(fault: StartedFault, startedFaults: readonly StartedFault[], span: ProofSpan): string {
  const { name, started, description: about } = fault;
  const targets = targetsOf(fault);
  const detail = about === undefined || about === targets.join(' ') ? '' : ` (${about})`;
  if (targets.length === 0) {
    const description = Object.hasOwn(NETWORK_FAULT_PHRASES, name)
      ? NETWORK_FAULT_PHRASES[name]
      : `A ${name} fault was active`;
    return `${description} ${formatPeriod(fault)}${detail}.`;
  }
  const isOne = targets.length === 1;
  const subject =
    isOne && targets[0] === span.answeredBy ? `${targets[0]}, which gave this answer,` : joinWithAnd(targets);
  // A schedule lists single links, so its targets may still reach other nodes.
  if (
    name === 'partition' &&
    (getOwnProperty(fault.parameters, 'replay') !== undefined ||
      getOwnProperty(fault.parameters, 'shape') === 'clients')
  ) {
    // A description with more than the two sides is shown whole.
    const others = /^[^,]* \| ([^,]*)$/
      .exec(about?.includes(' on port ') ? '' : (about ?? ''))?.[1]
      ?.split(' ');
    return others === undefined
      ? `${subject} had links cut ${formatPeriod(fault)}${detail}.`
      : `${subject} had no link to ${others.join(' or ')} ${formatPeriod(fault)}.`;
  }
  if (isPlainRestart(name)) {
    const stopPhrase = {
      shutdown: 'had been shut down',
      crash: 'had been killed',
      'power-loss': 'had lost power',
    }[stopKindOf(fault)!];
    const silence =
      getOwnProperty(fault.parameters, 'silent') === true ? ' without closing any connection' : '';
    const verb = name === 'move' ? 'had been stopped and given another address' : stopPhrase;
    return `${subject} ${verb} by ${formatTime(started, fault)}${silence}${detail}${describeRestart(fault, startedFaults, isOne)}.`;
  }
  if (name === 'flip' && about?.endsWith(', truncated') === true)
    return `${subject} had a file truncated by ${formatTime(started, fault)}.`;
  if (name === 'flip') return `${subject} had a bit flipped on disk by ${formatTime(started, fault)}.`;
  if (name === 'do') {
    const action = about === undefined ? 'an action' : `the action ${about.split(' on ')[0]}`;
    return `${subject} had run ${action} by ${formatTime(started, fault)}.`;
  }
  const state = Object.hasOwn(NODE_FAULT_PHRASES, name)
    ? NODE_FAULT_PHRASES[name]![isOne ? 0 : 1]
    : `had a ${name} fault`;
  return `${subject} ${state} ${formatPeriod(fault)}${detail}.`;
}

/**
 * Describes the restart after a crash. Omits the restart if it failed, or if another fault kept one of the nodes down.
 */
function describeRestart(
  fault: StartedFault,
  startedFaults: readonly StartedFault[],
  isOne: boolean,
): string {
  const { stopInvocation } = fault;
  if (stopInvocation === undefined || (fault.outcome === 'stopped' && !fault.isUndone)) return '';
  const targets = targetsOf(fault);
  const after = getOwnProperty(fault.evidence, 'after');
  const stayedDown = targets.some((node) => getOwnProperty(after, node) === 'down');
  const isHeld = startedFaults.some(
    (other) =>
      other !== fault &&
      isPlainRestart(other.name) &&
      other.index < stopInvocation.index &&
      (other.stopInvocation?.index ?? Infinity) > stopInvocation.index &&
      targetsOf(other).some((node) => targets.includes(node)),
  );
  if (stayedDown || isHeld) return '';
  const at =
    formatTime(stopInvocation, fault) === formatTime(fault.started, fault)
      ? 'immediately'
      : `at ${formatTime(stopInvocation, fault)}`;
  return ` and ${isOne ? 'was' : 'were'} started again ${at}`;
}

function formatPeriod(fault: StartedFault): string {
  const { started, stopInvocation } = fault;
  if (stopInvocation === undefined) return `from ${formatTime(started, fault)} on`;
  const from = formatTime(started, fault);
  const until = formatTime(stopInvocation, fault);
  return from === until ? `for an instant at ${from}` : `from ${from} to ${until}`;
}

/** Formats the time of an op, or its index if the history has no timestamps. The fault's end decides that, because its start may really be 0. */
function formatTime({ index, time }: OpPosition, { started, stopInvocation }: StartedFault): string {
  return (stopInvocation ?? started).time === 0 ? `op ${index}` : formatNsAsSeconds(time);
}

function targetsOf({ targets }: Fault): readonly string[] {
  return isList(targets) ? targets.map(String) : [];
}
