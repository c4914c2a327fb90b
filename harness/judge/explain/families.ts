/** Maps each model to its explanations and to a description of the violating operation's result. */
import { isList } from '../../../history/json.ts';
import type { Json } from '../../../history/op.ts';
import type { ViolationInput } from './object-context.ts';
import type { ObservedOperation } from './operation.ts';
import { COUNTER_REASONS } from './objects/counters.ts';
import { explainEtcd, etcdResult } from './objects/etcd.ts';
import { explainDuplicateId } from './objects/ids.ts';
import { explainFencedMutex, explainMutex, explainOwnedMutex, explainSemaphore } from './objects/locks.ts';
import { explainLog } from './objects/logs.ts';
import { explainQueue, type RemovalOrder } from './objects/queues.ts';
import { explainOverwrittenValue, explainMismatch, explainObservation } from './objects/registers.ts';
import { formatCompletionTime, GENERAL_PATTERN, type ViolationText } from './phrases.ts';
import { describeElementProof, explainSet } from './objects/sets.ts';
import { explainRepeatedPiece, explainText, wholeStartOf } from './objects/texts.ts';
import { explainLostUpdate, explainTransaction } from './objects/transactions.ts';
import { explainVersion } from './objects/versioned.ts';
import { displayValue } from './value.ts';
import { possibleWriters, valueObservedBy, collectValueVersions } from './versions.ts';

type Reason = (subject: ViolationInput) => ViolationText | undefined;

interface ModelFamily {
  /** The part of a long history that is enough: an `Excerpt` by `values` or `elements`, or the `effects` up to the violation. */
  readonly excerpt?: 'values' | 'elements' | 'effects';
  /** Describes the result, such as `read 7 from n2`. `at` is the phrase that gives the node and time. */
  describeResult(failingOperation: ObservedOperation, at: string): string | undefined;
  /** By name. The first that applies is told. */
  readonly reasons: { readonly [name: string]: Reason };
}

/** Makes a reason of one that applies only to a text, in a register with appends. */
const ofText =
  (explain: (text: string, subject: ViolationInput) => ViolationText | undefined): Reason =>
  (subject) => {
    const text = valueObservedBy(subject.failingOperation);
    return typeof text === 'string' && subject.operations.some(({ f }) => f === 'append')
      ? explain(text, subject)
      : undefined;
  };

function explainRegister(subject: ViolationInput): ViolationText | undefined {
  const { failingOperation: operation, operations, context } = subject;
  const versions = collectValueVersions(operations, context.initialValue);
  if (operation.outcome === 'mismatch')
    return explainMismatch(operation, expectedValueOf(operation), versions);
  const observedValue = valueObservedBy(operation);
  if (observedValue === undefined) return undefined;
  const isText = typeof observedValue === 'string' && operations.some(({ f }) => f === 'append');
  return isText
    ? explainText(observedValue, subject)
    : explainObservation({ operation, observedValue }, versions, context);
}

/** A value that was written whole is stale once it is overwritten, as in a register. So is any text that appends built from it. */
function explainOverwrittenStart(text: string, subject: ViolationInput): ViolationText | undefined {
  const { failingOperation: operation, operations, context } = subject;
  const isAppended = operations.some(({ f, value }) => f === 'append' && text.endsWith(String(value)));
  const start = isAppended ? wholeStartOf(text, subject) : text;
  const versions = collectValueVersions(
    operations.filter(({ f }) => f !== 'append'),
    context.initialValue,
  );
  if (start === undefined || possibleWriters(start, versions, operation).length === 0) return undefined;
  // Observations have whole texts, and cannot be compared with the start of one.
  const comparable = isAppended ? { ...versions, observations: [] } : versions;
  const found = explainOverwrittenValue({ operation, observedValue: start }, comparable, context);
  const origin = `That value was built by appending to ${displayValue(start)}.`;
  return found && isAppended ? { ...found, sentences: [origin, ...found.sentences] } : found;
}

const registerFamily: ModelFamily = {
  excerpt: 'values',
  describeResult(last, at) {
    if (last.outcome === 'mismatch')
      return `the compare-and-set of process ${last.process} failed${at}, so it did not find ${displayValue(expectedValueOf(last))}`;
    const readValue = valueObservedBy(last);
    if (readValue === undefined) return undefined;
    if (last.f !== 'cas') return `process ${last.process} read ${displayValue(readValue)}${at}`;
    return `the compare-and-set of process ${last.process} succeeded${at}, so it found ${displayValue(readValue)}`;
  },
  reasons: {
    register: explainRegister,
    'whole values': ofText((text, subject) => explainText(text, subject, true)),
    'repeated piece': ofText(explainRepeatedPiece),
    'overwritten start': ofText(explainOverwrittenStart),
  },
};

const textFamily: ModelFamily = {
  excerpt: 'values',
  describeResult: ({ process, result }, at) => `process ${process} read ${displayValue(result ?? '')}${at}`,
  reasons: {
    text(subject) {
      const { result } = subject.failingOperation;
      return explainText(typeof result === 'string' ? result : '', subject);
    },
  },
};

const transactionFamily: ModelFamily = {
  describeResult: ({ process, f, result }, at) =>
    f === 'txn'
      ? `process ${process}'s transaction returned ${displayValue(result)}${at}`
      : `process ${process} read ${displayValue(result)}${at}`,
  reasons: { transaction: explainTransaction, 'lost update': explainLostUpdate },
};

const setFamily: ModelFamily = {
  describeResult({ process, f, value, result }, at) {
    if (f === 'add' || f === 'remove')
      return `the ${f} of process ${process} returned ${displayValue(result)}${at}, so the set ${(f === 'add') === (result === true) ? 'lacked' : 'had'} ${displayValue(value)}`;
    if (f === 'contains')
      return `process ${process} was told${at} that the set ${result === true ? 'has' : 'lacks'} ${displayValue(value)}`;
    return `process ${process} read ${isList(result) && result.length > 0 ? displayValue(result) : 'an empty set'}${at}`;
  },
  reasons: { set: explainSet, element: describeElementProof },
};

const logFamily: ModelFamily = {
  describeResult({ process, f, value, result }, at) {
    if (f === 'append')
      return `process ${process} appended ${displayValue(value)} and got offset ${displayValue(result)}${at}`;
    const from = typeof value === 'number' && value > 0 ? ` from offset ${value} on` : '';
    return `process ${process} read ${isList(result) && result.length > 0 ? displayValue(result) : 'no entry'}${from}${at}`;
  },
  reasons: { log: explainLog },
};

const counterFamily: ModelFamily = {
  describeResult: ({ process, result }, at) => `process ${process} read ${displayValue(result)}${at}`,
  reasons: COUNTER_REASONS,
};

const idFamily: ModelFamily = {
  describeResult: ({ process, result }, at) =>
    `process ${process} was given the id ${displayValue(result)}${at}`,
  reasons: { id: explainDuplicateId },
};

function queueFamily(name: string, order: RemovalOrder): ModelFamily {
  return {
    excerpt: 'elements',
    describeResult: ({ process, f, result }, at) =>
      result === null
        ? `process ${process} found the ${name} empty${at}`
        : `process ${process} ${f === 'peek' ? 'peeked at' : f === 'pop' ? 'popped' : 'dequeued'} ${displayValue(result)}${at}`,
    reasons: { queue: (subject) => explainQueue(subject, order) },
  };
}

function lockFamily(lock: Reason): ModelFamily {
  return {
    excerpt: 'effects',
    describeResult({ process, f, result }, at) {
      const token = f === 'acquire' && typeof result === 'number' ? ` with token ${result}` : '';
      return `process ${process} ${f}d the lock${token}${at}`;
    },
    reasons: { lock },
  };
}

const semaphoreFamily: ModelFamily = {
  excerpt: 'effects',
  describeResult({ process, f, value }, at) {
    const count = typeof value === 'number' ? value : 1;
    return `process ${process} ${f}d ${count} ${count === 1 ? 'permit' : 'permits'}${at}`;
  },
  reasons: { permits: explainSemaphore },
};

const FAMILIES: { readonly [model: string]: ModelFamily } = {
  register: registerFamily,
  'cas-register': registerFamily,
  'versioned-register': {
    describeResult: ({ process, f, result }, at) =>
      result === null ? undefined : `the ${f} of process ${process} returned ${displayValue(result)}${at}`,
    reasons: { version: explainVersion },
  },
  kv: registerFamily,
  'string-append': textFamily,
  'multi-register': transactionFamily,
  etcd: { describeResult: etcdResult, reasons: { revision: explainEtcd } },
  log: logFamily,
  set: setFamily,
  counter: counterFamily,
  'atomic-counter': {
    ...counterFamily,
    describeResult: (last, at) => (last.f === 'read' ? counterFamily.describeResult(last, at) : undefined),
  },
  'unique-ids': idFamily,
  'fifo-queue': queueFamily('queue', 'fifo'),
  'unordered-queue': queueFamily('queue', 'any'),
  'priority-queue': queueFamily('queue', 'least'),
  stack: queueFamily('stack', 'lifo'),
  mutex: lockFamily(explainMutex),
  'owned-mutex': lockFamily((subject) => explainOwnedMutex(subject, false)),
  'reentrant-mutex': lockFamily((subject) => explainOwnedMutex(subject, true)),
  'fenced-mutex': lockFamily(explainFencedMutex),
  semaphore: semaphoreFamily,
};

/** Returns undefined for a user-defined model, which gets the generic explanation. */
export function familyOf(model: string): ModelFamily | undefined {
  return Object.hasOwn(FAMILIES, model) ? FAMILIES[model] : undefined;
}

export function findReason(
  family: ModelFamily | undefined,
  subject: ViolationInput,
): ViolationText & { readonly reason?: string } {
  for (const [reason, explain] of Object.entries(family?.reasons ?? {})) {
    const found = explain(subject);
    if (found !== undefined) return { ...found, reason };
  }
  return {
    pattern: GENERAL_PATTERN,
    sentences: ['No order of the operations that respects real time produces this result.'],
  };
}

/** Formats the node and time of a response, such as ` from n2 at 12.034 s`. */
export function formatNodeAndTime(operation: ObservedOperation): string {
  return `${operation.node === undefined ? '' : ` from ${operation.node}`}${formatCompletionTime(operation)}`;
}

function expectedValueOf({ value }: ObservedOperation): Json {
  return isList(value) ? value[0]! : value;
}
