/** A few operations and possible results for each model. Many results are wrong, so short histories have violations. */
import type { Json } from '../../../../history/op.ts';

export interface DomainStep {
  readonly f: string;
  readonly value?: Json;
}

export interface DomainAnswer {
  readonly value?: Json;
  readonly ok?: boolean;
}

interface ModelDomain {
  readonly steps: readonly DomainStep[];
  /** Possible results of each function. Functions that are not listed return no value. */
  readonly answers: { readonly [f: string]: readonly DomainAnswer[] };
}

const answersWithValues = (...all: readonly Json[]): readonly DomainAnswer[] =>
  all.map((value) => ({ value }));
const stepsWithValues = (f: string, ...all: readonly Json[]): readonly DomainStep[] =>
  all.map((value) => ({ f, value }));
const CAS_ANSWERS: readonly DomainAnswer[] = [{ ok: true }, { ok: false }];

const registerDomain: ModelDomain = {
  steps: [
    { f: 'read' },
    { f: 'read' },
    { f: 'read' },
    ...stepsWithValues('write', 1, 2, 3),
    ...stepsWithValues('cas', [1, 2], [2, 3]),
  ],
  answers: { read: answersWithValues(null, 1, 2, 3), cas: CAS_ANSWERS },
};
const queueDomain = (put: string, take: string): ModelDomain => ({
  steps: [...stepsWithValues(put, 1, 2, 3), { f: take }, { f: take }, { f: take }, { f: 'peek' }],
  answers: { [take]: [...answersWithValues(1, 2, 3), { ok: false }], peek: answersWithValues(1, 2, 3, null) },
});
const lockDomain: ModelDomain = { steps: [{ f: 'acquire' }, { f: 'release' }], answers: {} };

export const modelDomains: { readonly [model: string]: ModelDomain } = {
  register: registerDomain,
  'cas-register': registerDomain,
  'versioned-register': {
    steps: [{ f: 'read' }, ...stepsWithValues('write', [null, 1], [null, 1])],
    answers: {
      read: answersWithValues([0, null], [1, 1], [2, 1]),
      write: answersWithValues([1, 1], [2, 1], [3, 1]),
    },
  },
  kv: {
    steps: [
      { f: 'get' },
      { f: 'get' },
      { f: 'get' },
      ...stepsWithValues('put', 'a', 'b'),
      ...stepsWithValues('append', 'c', 'd'),
      { f: 'delete' },
    ],
    answers: { get: answersWithValues(null, 'a', 'b', 'ac', 'acd', 'd') },
  },
  'multi-register': {
    steps: [
      ...stepsWithValues('write', { x: 1 }, { x: 1, y: 1 }, { x: 2, y: 2 }),
      ...stepsWithValues('read', ['x', 'y'], ['x', 'y']),
    ],
    answers: {
      read: answersWithValues(
        { x: null, y: null },
        { x: 1, y: null },
        { x: 1, y: 1 },
        { x: 2, y: 1 },
        { x: 2, y: 2 },
      ),
    },
  },
  'string-append': {
    steps: [{ f: 'read' }, { f: 'read' }, ...stepsWithValues('append', 'a', 'b', 'c')],
    answers: { read: answersWithValues('', 'a', 'b', 'ab', 'ba', 'abc', 'aa') },
  },
  log: {
    steps: [{ f: 'read' }, { f: 'read' }, ...stepsWithValues('append', 'a', 'b', 'c')],
    answers: {
      read: answersWithValues([], ['a'], ['b'], ['a', 'b'], ['b', 'a'], ['a', 'a']),
      append: answersWithValues(0, 1, 2),
    },
  },
  set: {
    steps: [
      { f: 'read' },
      { f: 'read' },
      ...stepsWithValues('add', 1, 2),
      ...stepsWithValues('remove', 1),
      ...stepsWithValues('contains', 1, 2),
    ],
    answers: {
      read: answersWithValues([], [1], [2], [1, 2], [1, 1]),
      contains: answersWithValues(true, false),
    },
  },
  'atomic-counter': {
    steps: [{ f: 'read' }, { f: 'read' }, { f: 'inc' }, ...stepsWithValues('add', 2)],
    answers: {
      read: answersWithValues(0, 1, 2, 3, 5),
      inc: answersWithValues(0, 1, 2, 3),
      add: answersWithValues(0, 1, 2, 3, 4, 5, 6, 7),
    },
  },
  counter: {
    steps: [{ f: 'read' }, { f: 'read' }, { f: 'inc' }, { f: 'dec' }, ...stepsWithValues('add', 1, 2)],
    answers: { read: answersWithValues(-1, 0, 1, 2, 3, 4) },
  },
  'unique-ids': {
    steps: [{ f: 'generate' }],
    answers: { generate: answersWithValues(1, 2, 3, 4, 5, 6, 7, 8, 9) },
  },
  'fifo-queue': queueDomain('enqueue', 'dequeue'),
  'unordered-queue': queueDomain('enqueue', 'dequeue'),
  'priority-queue': queueDomain('enqueue', 'dequeue'),
  stack: queueDomain('push', 'pop'),
  mutex: lockDomain,
  'owned-mutex': lockDomain,
  'reentrant-mutex': lockDomain,
  'fenced-mutex': { ...lockDomain, answers: { acquire: answersWithValues(0, 1, 2, 3, 4) } },
  semaphore: lockDomain,
};
