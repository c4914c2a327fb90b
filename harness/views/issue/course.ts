/** Chooses the operations and faults of a run that a person repeats. */
import { FaultLog, wasActive, type Fault } from '../../../checkers/run/faults.ts';
import { isList } from '../../../history/json.ts';
import { isClientOp, type Op } from '../../../history/op.ts';
import { readHistory } from '../../../history/reader.ts';
import type { Invocation } from '../../../systems/contract.ts';
import { isRead } from '../../../systems/programs/kit/outcome.ts';

/** A run with more operations than this is reduced to those that bear on the proof. */
const MAX_OPERATIONS = 30;
/** This many operations beside the proof stand for the load. */
const SAMPLE_SIZE = 8;

export interface Operation {
  readonly invocation: Op;
  completion?: Op;
  /** Whether it belongs to the final reads. */
  readonly isFinal?: boolean;
}

export interface Course {
  readonly operations: readonly Operation[];
  /** The operations that prove the finding, the failing one first. */
  readonly proof: readonly Operation[];
  /** The number of further operations before the failure. */
  readonly omitted: number;
  readonly faults: readonly Fault[];
  /** When the failure was seen, in ns. */
  readonly end: number;
}

export const nodeOf = ({ invocation, completion }: Operation): string | undefined =>
  completion?.node ?? invocation.node;

/** Returns the write that last set the failing operation's key before it began, if the proof does without that write. */
export function unprovenLastWrite({ operations, proof }: Course): Operation | undefined {
  const failing = proof[0]?.invocation;
  if (failing === undefined) return undefined;

  const last = operations
    .filter(({ invocation }) => invocation.key === failing.key && !isRead(invocation as Invocation))
    .findLast(({ completion }) => completion?.type === 'ok' && completion.index < failing.index);
  return last !== undefined && !proof.includes(last) && ['put', 'write'].includes(last.invocation.f)
    ? last
    : undefined;
}

/** `cited` has the indexes of the proof's ops, the failing one first. */
export function courseOf(history: string, cited: readonly number[]): Course {
  const all: Operation[] = [];
  const open = new Map<Op['process'], Operation>();
  const log = new FaultLog();
  let lastTime = 0;
  let isFinal = false;
  let citedTime: number | undefined;
  for (const op of readHistory(history)) {
    lastTime = op.time;
    if (cited.includes(op.index)) citedTime = op.time;
    isFinal ||= op.process === 'runner' && op.f === 'final-reads';
    if (!isClientOp(op)) log.push(op);
    else if (op.type === 'invoke') open.set(op.process, all[all.push({ invocation: op, isFinal }) - 1]!);
    else if (open.has(op.process)) open.get(op.process)!.completion = op;
  }

  const withIndex = (index: number): Operation | undefined =>
    all.find(({ invocation, completion }) => invocation.index === index || completion?.index === index);
  const proof = [...new Set(cited.flatMap((index) => withIndex(index) ?? []))];
  const end = Math.max(citedTime ?? lastTime, ...proof.map(({ completion }) => completion?.time ?? 0));
  const lastStart =
    proof.length === 0 ? Infinity : Math.max(...proof.map(({ invocation }) => invocation.index));
  const earlier = all
    .filter(({ invocation }) => invocation.index <= lastStart || invocation.time < end)
    .filter(({ invocation }) => invocation.time <= end);
  const faults = log.faults.filter((fault) => wasActive(fault) && fault.from <= end);
  const operations =
    earlier.length <= (proof.length > 0 ? MAX_OPERATIONS : SAMPLE_SIZE)
      ? earlier
      : fewer(earlier, proof, faults);
  return { operations, proof, omitted: earlier.length - operations.length, faults, end };
}

export function overlap(a: Operation, b: Operation): boolean {
  const endOf = ({ invocation, completion = invocation }: Operation): number => completion.index;
  return a !== b && a.invocation.index < endOf(b) && b.invocation.index < endOf(a);
}

/** If transactions of the proof overlap, the order of their statements decides. */
export const isInterleaved = (proof: readonly Operation[]): boolean =>
  proof.some((one) => one.invocation.f === 'txn' && proof.some((other) => overlap(one, other)));

/**
 * Keeps the proof, and the last writes to its keys: those before the failure, and those before a fault, which it may have undone.
 * Beside interleaved transactions, others would only compete for locks.
 */
function fewer(
  operations: readonly Operation[],
  proof: readonly Operation[],
  faults: readonly Fault[],
): readonly Operation[] {
  const stride = Math.ceil(operations.length / SAMPLE_SIZE);
  if (proof.length === 0) return operations.filter((_, at) => (operations.length - 1 - at) % stride === 0);

  const keys = new Set(proof.flatMap(({ invocation }) => keysOf(invocation)));
  const writes = operations.filter(
    ({ invocation, completion }) =>
      completion?.type !== 'fail' &&
      !isRead(invocation as Invocation) &&
      keysOf(invocation).some((key) => keys.has(key)),
  );
  const rivals = isInterleaved(proof) ? proof : [];
  const apart = writes.filter((write) => !rivals.some((one) => overlap(one, write)));
  const beforeFaults = faults
    .slice(-SAMPLE_SIZE)
    .flatMap(
      ({ from }) =>
        apart.findLast(({ completion }) => completion?.type === 'ok' && completion.time < from) ?? [],
    );
  const kept = new Set([...proof, ...beforeFaults, ...apart.slice(-SAMPLE_SIZE)]);
  return operations.filter((operation) => kept.has(operation));
}

function keysOf({ f, key = '', value }: Op): readonly string[] {
  return f === 'txn' && isList(value)
    ? value.map((step) => JSON.stringify(isList(step) ? step[1] : step))
    : [key];
}
