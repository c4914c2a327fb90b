/** Maps each model to its explanations and to a description of the violating operation's result. */
import { isList } from '../../../history/json.ts';
import type { Json } from '../../../history/op.ts';
import type { ViolationInput } from './object-context.ts';
import type { ObservedOperation } from './operation.ts';
import { explainCounter, explainCounterFurther } from './objects/counters.ts';
import { explainEtcd, etcdResult } from './objects/etcd.ts';
import { explainDuplicateId } from './objects/ids.ts';
import { explainFencedMutex, explainMutex, explainOwnedMutex, explainSemaphore } from './objects/locks.ts';
import { explainLog } from './objects/logs.ts';
import { explainQueue, type RemovalOrder } from './objects/queues.ts';
import { explainOverwrittenValue, explainMismatch, explainObservation } from './objects/registers.ts';
import { formatCompletionTime, type ViolationText } from './phrases.ts';
import { describeElementProof, explainSet } from './objects/sets.ts';
import { explainRepeatedPiece, explainText, wholeStartOf } from './objects/texts.ts';
import { explainLostUpdate, explainTransaction } from './objects/transactions.ts';
import { explainVersion } from './objects/versioned.ts';
import { displayValue } from './value.ts';
import { possibleWriters, valueObservedBy, collectValueVersions } from './versions.ts';

interface ModelFamily {
  /** The part of a long history that is enough: an `Excerpt` by `values` or `elements`, or the `effects` up to the violation. */
  readonly excerpt?: 'values' | 'elements' | 'effects';
  /** Describes the result, such as `read 7 from n2`. `at` is the phrase that gives the node and time. */
  describeResult(failingOperation: ObservedOperation, at: string): string | undefined;
  /** Returns the first explanation that applies, or undefined. */
  findExplanation(subject: ViolationInput): ViolationText | undefined;
  /** Tried next. A file of known findings may also list such a violation by the general pattern. */
  findFurtherExplanation?(subject: ViolationInput): ViolationText | undefined;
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
  findExplanation(subject) {
    const { failingOperation, operations, context } = subject;
    const versions = collectValueVersions(operations, context.initialValue);
    if (failingOperation.outcome === 'mismatch')
      return explainMismatch(failingOperation, expectedValueOf(failingOperation), versions);
    const readValue = valueObservedBy(failingOperation);
    if (readValue === undefined) return undefined;
    const isText = operations.some(({ f }) => f === 'append');
    if (isText && typeof readValue === 'string') return explainText(readValue, subject);
    return explainObservation({ operation: failingOperation, observedValue: readValue }, versions, context);
  },
  findFurtherExplanation(subject) {
    const { failingOperation: operation, operations, context } = subject;
    const observedValue = valueObservedBy(operation);
    const appends = operations.filter(({ f }) => f === 'append');
    if (typeof observedValue !== 'string' || appends.length === 0) return undefined;
    const ofText = explainText(observedValue, subject, true) ?? explainRepeatedPiece(observedValue, subject);
    if (ofText !== undefined) return ofText;
    // A value that was written whole is stale once it is overwritten, as in a register. So is any text that appends built from it.
    const isAppended = appends.some(({ value }) => observedValue.endsWith(String(value)));
    const start = isAppended ? wholeStartOf(observedValue, subject) : observedValue;
    if (start === undefined) return undefined;
    const versions = collectValueVersions(
      operations.filter(({ f }) => f !== 'append'),
      context.initialValue,
    );
    if (possibleWriters(start, versions, operation).length === 0) return undefined;
    if (!isAppended) return explainOverwrittenValue({ operation, observedValue }, versions, context);
    // The observations are omitted, because they have whole texts and cannot be compared with `start`.
    const found = explainOverwrittenValue(
      { operation, observedValue: start },
      { ...versions, observations: [] },
      context,
    );
    return (
      found && {
        ...found,
        sentences: [`That value was built by appending to ${displayValue(start)}.`, ...found.sentences],
      }
    );
  },
};

const textFamily: ModelFamily = {
  excerpt: 'values',
  describeResult: ({ process, result }, at) => `process ${process} read ${displayValue(result ?? '')}${at}`,
  findExplanation: (subject) =>
    explainText(
      typeof subject.failingOperation.result === 'string' ? subject.failingOperation.result : '',
      subject,
    ),
};

const transactionFamily: ModelFamily = {
  describeResult: ({ process, f, result }, at) =>
    f === 'txn'
      ? `process ${process}'s transaction returned ${displayValue(result)}${at}`
      : `process ${process} read ${displayValue(result)}${at}`,
  findExplanation: (subject) =>
    explainTransaction(subject, (register) => initialRegisterValue(subject.context.initialValue, register)),
  findFurtherExplanation: (subject) =>
    explainLostUpdate(subject, (register) => initialRegisterValue(subject.context.initialValue, register)),
};

const setFamily: ModelFamily = {
  describeResult({ process, f, value, result }, at) {
    if (f === 'add' || f === 'remove')
      return `the ${f} of process ${process} returned ${displayValue(result)}${at}, so the set ${(f === 'add') === (result === true) ? 'lacked' : 'had'} ${displayValue(value)}`;
    if (f === 'contains')
      return `process ${process} was told${at} that the set ${result === true ? 'has' : 'lacks'} ${displayValue(value)}`;
    return `process ${process} read ${isList(result) && result.length > 0 ? displayValue(result) : 'an empty set'}${at}`;
  },
  findExplanation: explainSet,
  findFurtherExplanation: describeElementProof,
};

const logFamily: ModelFamily = {
  describeResult({ process, f, value, result }, at) {
    if (f === 'append')
      return `process ${process} appended ${displayValue(value)} and got offset ${displayValue(result)}${at}`;
    const from = typeof value === 'number' && value > 0 ? ` from offset ${value} on` : '';
    return `process ${process} read ${isList(result) && result.length > 0 ? displayValue(result) : 'no entry'}${from}${at}`;
  },
  findExplanation: explainLog,
};

const counterFamily: ModelFamily = {
  describeResult: ({ process, result }, at) => `process ${process} read ${displayValue(result)}${at}`,
  findExplanation: explainCounter,
  findFurtherExplanation: explainCounterFurther,
};

const idFamily: ModelFamily = {
  describeResult: ({ process, result }, at) =>
    `process ${process} was given the id ${displayValue(result)}${at}`,
  findExplanation: explainDuplicateId,
};

function queueFamily(name: string, order: RemovalOrder): ModelFamily {
  return {
    excerpt: 'elements',
    describeResult: ({ process, f, result }, at) =>
      result === null
        ? `process ${process} found the ${name} empty${at}`
        : `process ${process} ${f === 'peek' ? 'peeked at' : f === 'pop' ? 'popped' : 'dequeued'} ${displayValue(result)}${at}`,
    findExplanation: (subject) => explainQueue(subject, order),
  };
}

function lockFamily(find: ModelFamily['findExplanation']): ModelFamily {
  return {
    excerpt: 'effects',
    describeResult({ process, f, result }, at) {
      const token = f === 'acquire' && typeof result === 'number' ? ` with token ${result}` : '';
      return `process ${process} ${f}d the lock${token}${at}`;
    },
    findExplanation: find,
  };
}

const semaphoreFamily: ModelFamily = {
  excerpt: 'effects',
  describeResult({ process, f, value }, at) {
    const count = typeof value === 'number' ? value : 1;
    return `process ${process} ${f}d ${count} ${count === 1 ? 'permit' : 'permits'}${at}`;
  },
  findExplanation: (subject) =>
    explainSemaphore(
      subject,
      typeof subject.context.initialValue === 'number' ? subject.context.initialValue : 1,
    ),
};

const FAMILIES: { readonly [model: string]: ModelFamily } = {
  register: registerFamily,
  'cas-register': registerFamily,
  'versioned-register': {
    describeResult: ({ process, f, result }, at) =>
      result === null ? undefined : `the ${f} of process ${process} returned ${displayValue(result)}${at}`,
    findExplanation: explainVersion,
  },
  kv: registerFamily,
  'string-append': textFamily,
  'multi-register': transactionFamily,
  etcd: { describeResult: etcdResult, findExplanation: explainEtcd },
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

/** Formats the node and time of a response, such as ` from n2 at 12.034 s`. */
export function formatNodeAndTime(operation: ObservedOperation): string {
  return `${operation.node === undefined ? '' : ` from ${operation.node}`}${formatCompletionTime(operation)}`;
}

function expectedValueOf({ value }: ObservedOperation): Json {
  return isList(value) ? value[0]! : value;
}

/** Returns a register's initial value: null if `initial` does not list it, undefined if `initial` is not an object. */
function initialRegisterValue(initial: Json | undefined, register: string): Json | undefined {
  if (typeof initial !== 'object' || initial === null || isList(initial)) return undefined;
  return Object.hasOwn(initial, register) ? initial[register] : null;
}
