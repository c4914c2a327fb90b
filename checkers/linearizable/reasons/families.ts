/** Lists the arguments that can apply to each model. */
import { isSameValue } from '../../identity.ts';
import { COUNTER_ARGUMENTS } from './counters.ts';
import { ofFencedMutex, ofMutex, ofOwnedMutex, ofSemaphore } from './locks.ts';
import { ofLog } from './logs.ts';
import { ofQueue } from './queues.ts';
import { argument, GENERAL_PATTERN, type Argument, type RemovalOrder, type Subject } from './reason.ts';
import { ofMismatch, ofObservation } from './registers.ts';
import { ofElementProof, ofSet } from './sets.ts';
import { ofText, overwrittenStart, repeatedPiece } from './texts.ts';
import { lostUpdate, ofTransaction } from './transactions.ts';
import { ofRevision, ofVersion } from './versioned.ts';
import { valueObservedBy, versionsOf } from './versions.ts';

type Finder = (subject: Subject) => Argument | undefined;

interface ModelFamily {
  /** The part of a long history that is enough: an `Excerpt` by `values` or `elements`, or the `effects` up to the violation. */
  readonly excerpt?: 'values' | 'elements' | 'effects';
  /** By name. The first that applies is the reason. */
  readonly arguments: { readonly [name: string]: Finder };
}

/** Applies `find` only to a text, in a register with appends. */
const ifText =
  (find: (text: string, subject: Subject) => Argument | undefined, otherwise?: Finder): Finder =>
  (subject) => {
    const text = valueObservedBy(subject.failing);
    const isText = typeof text === 'string' && subject.operations.some(({ f }) => f === 'append');
    return isText ? find(text, subject) : otherwise?.(subject);
  };

function ofRegister(subject: Subject): Argument | undefined {
  const versions = versionsOf(subject.operations, subject.initialValue);
  if (subject.failing.outcome === 'mismatch') return ofMismatch(subject.failing, versions);
  const value = valueObservedBy(subject.failing);
  return value === undefined ? undefined : ofObservation(value, versions, subject);
}

function ofId({ failing, operations }: Subject): Argument | undefined {
  const { f, result } = failing;
  const other = operations.find(
    (one) => one !== failing && one.f === f && one.outcome === 'ok' && isSameValue(one.result, result),
  );
  return other && result !== null
    ? argument('duplicate id', { is: 'returned twice', by: other.op })
    : undefined;
}

const registers: ModelFamily = {
  excerpt: 'values',
  arguments: {
    register: ifText(ofText, ofRegister),
    'whole values': ifText((text, subject) => ofText(text, subject, true)),
    'repeated piece': ifText(repeatedPiece),
    'overwritten start': ifText(overwrittenStart),
  },
};
const queue = (order: RemovalOrder): ModelFamily => ({
  excerpt: 'elements',
  arguments: { queue: (subject) => ofQueue(subject, order) },
});
const lock = (find: Finder): ModelFamily => ({ excerpt: 'effects', arguments: { lock: find } });
const ofString: Finder = (subject) =>
  ofText(typeof subject.failing.result === 'string' ? subject.failing.result : '', subject);

const FAMILIES: { readonly [model: string]: ModelFamily } = {
  register: registers,
  'cas-register': registers,
  kv: registers,
  'versioned-register': { arguments: { version: ofVersion } },
  'string-append': { excerpt: 'values', arguments: { text: ofString } },
  'multi-register': { arguments: { transaction: ofTransaction, 'lost update': lostUpdate } },
  etcd: { arguments: { revision: ofRevision } },
  log: { arguments: { log: ofLog } },
  set: { arguments: { set: ofSet, element: ofElementProof } },
  counter: { arguments: COUNTER_ARGUMENTS },
  'atomic-counter': { arguments: COUNTER_ARGUMENTS },
  'unique-ids': { arguments: { id: ofId } },
  'fifo-queue': queue('fifo'),
  'unordered-queue': queue('any'),
  'priority-queue': queue('least'),
  stack: queue('lifo'),
  mutex: lock(ofMutex),
  'owned-mutex': lock((subject) => ofOwnedMutex(subject, 'owned')),
  'reentrant-mutex': lock((subject) => ofOwnedMutex(subject, 'reentrant')),
  'fenced-mutex': lock(ofFencedMutex),
  semaphore: lock(ofSemaphore),
};

/** Returns undefined for a user's model. */
export function familyOf(model: string): ModelFamily | undefined {
  return Object.hasOwn(FAMILIES, model) ? FAMILIES[model] : undefined;
}

export function argumentFor(model: string, subject: Subject): Argument & { readonly name?: string } {
  for (const [name, find] of Object.entries(familyOf(model)?.arguments ?? {})) {
    const found = find(subject);
    if (found !== undefined) return { name, ...found };
  }
  return argument(GENERAL_PATTERN, { is: 'no order' });
}
