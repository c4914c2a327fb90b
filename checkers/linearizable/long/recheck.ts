/**
 * Decides the keys whose linearization the first pass could not extend, by reading the history again.
 *
 * A window before the failure (`window.ts`) nearly always proves the violation and gives its counterexample. The
 * remaining keys go through the online checker, which is exact and bounded in memory, but slower.
 */
import { online, type CheckedPartition, type Model, type OnlineKeyVerdict } from 'porcupine-ts';
import { isClientOp, type Op } from '../../../history/op.ts';
import { Pairing } from '../../pairing.ts';
import { OperationReader } from '../operations.ts';
import { checkInParallel, type ParallelOptions } from '../parallel.ts';
import { RecordedOperations } from '../recorded-operations.ts';
import type { KeyProgress } from './segments.ts';
import type { KeyModel } from './tail.ts';
import { CounterexampleWindow } from './window.ts';

/** Passes the history's ops to `push` again, in order. May stop early once `isDone` returns true. */
export type RereadHistory = (push: (op: Op) => void, isDone: () => boolean) => Promise<unknown>;

export interface RecheckOptions extends Omit<ParallelOptions, 'timeout'> {
  readonly rereadHistory: RereadHistory;
  /** The approximate number of operations that the windows of all keys may hold in total. */
  readonly size: number;
  readonly timeLeft: () => number;
}

export interface CheckedWindows {
  /** The results of the keys for which the window was enough to decide the whole history. */
  readonly decidedPartitions: readonly CheckedPartition[];
  /** The operations that the counterexamples in `decidedPartitions` refer to. */
  readonly operations: RecordedOperations;
}

interface OpenWindow {
  readonly window: CounterexampleWindow;
  /** Index of the last op that belongs in the window. */
  readonly lastIndex: number;
  readonly pendingInvocations: Set<Op>;
}

const MIN_WINDOW_SIZE = 16;

export async function checkWindows(
  model: Model,
  keys: readonly KeyProgress[],
  { rereadHistory, size, timeLeft, ...options }: RecheckOptions,
): Promise<CheckedWindows> {
  const reader = new OperationReader(model, options.modelOptions?.nullReads);
  const share = Math.max(MIN_WINDOW_SIZE, Math.floor(size / keys.length));
  const fullyReadKeys = new Set(
    keys.filter(({ operations }) => operations <= 2 * share).map(({ label }) => label),
  );
  const windows = new Map<string, CounterexampleWindow>();
  const filling = new Map<string, OpenWindow>();
  for (const { label, failure } of keys) {
    const lastIndex = fullyReadKeys.has(label) ? Infinity : failure?.blockedOperation?.return;
    if (lastIndex === undefined) continue;
    const window = new CounterexampleWindow(model as KeyModel, reader, share, failure?.blockedOperation);
    windows.set(label, window);
    filling.set(label, { window, lastIndex, pendingInvocations: new Set() });
  }
  const pairing = new Pairing();
  const push = (op: Op): void => {
    const invocation = pairing.push(op)?.invocation;
    if (invocation === undefined) return;
    const label = invocation.key ?? '';
    const key = filling.get(label);
    if (key === undefined || invocation.index > key.lastIndex) return;
    if (op === invocation) return void key.pendingInvocations.add(op);
    key.pendingInvocations.delete(invocation);
    // An operation that completes after the window ends gets an unknown outcome, because its result may depend on later
    // operations. A failed operation is still omitted.
    const outcome = reader.outcomeOf(invocation, op);
    const output = outcome.kind === 'known' && op.index <= key.lastIndex ? outcome.output : undefined;
    if (outcome.kind !== 'none') key.window.add({ invocation, completion: op, output });
    if (op.index >= key.lastIndex && key.pendingInvocations.size === 0) filling.delete(label);
  };
  let isLate = false;
  if (filling.size > 0) await rereadHistory(push, () => filling.size === 0 || (isLate = timeLeft() <= 0));
  for (const [label, { window, pendingInvocations }] of filling) {
    if (isLate) windows.delete(label);
    for (const invocation of pendingInvocations)
      window.add({ invocation, completion: undefined, output: undefined });
  }
  const operations = new RecordedOperations(reader, model as KeyModel);
  for (const window of windows.values())
    for (const { invocation, completion, output } of window.entries())
      operations.add(invocation, completion, output);
  const { partitions } = await checkInParallel(operations.recording, { ...options, timeout: timeLeft() });
  return {
    decidedPartitions: partitions.filter(
      ({ label, verdict }) => verdict === 'invalid' || fullyReadKeys.has(label),
    ),
    operations,
  };
}

export interface OnlineResult extends Omit<OnlineKeyVerdict, 'verdict'> {
  /** `timeout` if the time limit ended the pass before the key was decided. */
  readonly verdict: OnlineKeyVerdict['verdict'] | 'timeout';
  /** Describes the operation that cannot be linearized. */
  readonly description: string | undefined;
}

export async function checkOnline(
  model: Model,
  keys: readonly KeyProgress[],
  { rereadHistory, timeLeft, modelOptions }: RecheckOptions,
): Promise<readonly OnlineResult[]> {
  const reader = new OperationReader(model, modelOptions?.nullReads);
  const checker = online(model);
  const pairing = new Pairing();
  const undecided = new Set(keys.map(({ label }) => label));
  const descriptions = new Map<string, string>();
  const push = (op: Op): void => {
    const invocation = isClientOp(op) ? pairing.push(op)!.invocation : undefined;
    if (invocation === undefined || !undecided.has(invocation.key ?? '')) return;
    const { index: id, process } = invocation;
    const input = reader.inputOf(invocation);
    if (op === invocation) return void checker.push({ kind: 'call', id, process, input });
    const outcome = reader.outcomeOf(invocation, op);
    const violation =
      outcome.kind === 'known'
        ? checker.push({ kind: 'return', id, output: outcome.output })
        : checker.push({ kind: outcome.kind === 'unknown' ? 'unknown' : 'fail', id });
    if (violation === undefined) return;
    undecided.delete(violation.key);
    const output = outcome.kind === 'known' ? outcome.output : undefined;
    const description = model.describeOperation?.(input, output) ?? invocation.f;
    descriptions.set(violation.key, outcome.kind === 'none' ? `the failure of ${invocation.f}` : description);
  };
  let isLate = false;
  await rereadHistory(push, () => undecided.size === 0 || (isLate = timeLeft() <= 0));
  const verdicts = new Map(checker.verdict().keys.map((verdict) => [verdict.key, verdict]));
  return keys.map(({ label }) => {
    const found = verdicts.get(label) ?? { key: label, verdict: 'valid', explained: 0 };
    const verdict = isLate && found.verdict === 'valid' ? 'timeout' : found.verdict;
    return { ...found, verdict, description: descriptions.get(label) };
  });
}
