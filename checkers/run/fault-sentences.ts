/**
 * Describes a fault for the story of a violation.
 *
 * A fault is certainly active only from the completion of its start to the invocation of its stop, so the sentences use
 * those two times.
 */
import { isList, getOwnProperty } from '../../history/json.ts';
import { formatNsAsSeconds } from '../wording.ts';
import { joinWithAnd } from '../../history/wording.ts';
import { parseLosses } from './data-losses.ts';
import { wasActive, type Fault, type OpPosition } from './faults.ts';
import { isProcedure } from './procedures.ts';
import { isPlainRestart, traitsOfFault } from '../../history/fault-traits.ts';

export type StartedFault = Fault & { readonly started: OpPosition };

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

export function hasStarted(fault: Fault): fault is StartedFault {
  const failedAction = fault.name === 'do' && fault.tookEffect === false;
  return (
    wasActive(fault) && fault.started !== undefined && !fault.isIdle && !failedAction && !isProcedure(fault)
  );
}

/** Returns a sentence without its full stop. `answeredBy` is the node that gave the impossible answer. */
export function describeFault(
  fault: StartedFault,
  startedFaults: readonly StartedFault[],
  answeredBy?: string,
): string {
  const { name, started, description: about } = fault;
  const targets = targetsOf(fault);
  const detail = about === undefined || about === targets.join(' ') ? '' : ` (${about})`;
  if (targets.length === 0) {
    const description = Object.hasOwn(NETWORK_FAULT_PHRASES, name)
      ? NETWORK_FAULT_PHRASES[name]
      : `A ${name} fault was active`;
    return `${description} ${formatPeriod(fault)}${detail}`;
  }
  const isOne = targets.length === 1;
  const subject =
    isOne && targets[0] === answeredBy ? `${targets[0]}, which gave this answer,` : joinWithAnd(targets);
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
      ? `${subject} had links cut ${formatPeriod(fault)}${detail}`
      : `${subject} had no link to ${others.join(' or ')} ${formatPeriod(fault)}`;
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
    return `${subject} ${verb} by ${formatTime(started, fault)}${silence}${detail}${describeRestart(fault, startedFaults, isOne)}`;
  }
  if (name === 'flip' && about?.endsWith(', truncated') === true)
    return `${subject} had a file truncated by ${formatTime(started, fault)}`;
  if (name === 'flip') return `${subject} had a bit flipped on disk by ${formatTime(started, fault)}`;
  if (name === 'do') {
    const action = about === undefined ? 'an action' : `the action ${about.split(' on ')[0]}`;
    return `${subject} had run ${action} by ${formatTime(started, fault)}`;
  }
  const state = Object.hasOwn(NODE_FAULT_PHRASES, name)
    ? NODE_FAULT_PHRASES[name]![isOne ? 0 : 1]
    : `had a ${name} fault`;
  return `${subject} ${state} ${formatPeriod(fault)}${detail}`;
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

export function targetsOf({ targets }: Fault): readonly string[] {
  return isList(targets) ? targets.map(String) : [];
}
