/** A few operations and possible results for each model. Many results are wrong, so short histories have violations. */
import type { Json } from '../../../history/op.ts';

export interface Step {
  readonly f: string;
  readonly value?: Json;
}

export interface Answer {
  readonly value?: Json;
  readonly ok?: boolean;
}

interface ModelDomain {
  readonly steps: readonly Step[];
  /** Possible results of each function. Functions that are not listed return no value. */
  readonly answers: { readonly [f: string]: readonly Answer[] };
}

const values = (...all: readonly Json[]): readonly Answer[] => all.map((value) => ({ value }));
const steps = (f: string, ...all: readonly Json[]): readonly Step[] => all.map((value) => ({ f, value }));
const CAS_ANSWERS: readonly Answer[] = [{ ok: true }, { ok: false }];

const register: ModelDomain = {
  steps: [
    { f: 'read' },
    { f: 'read' },
    { f: 'read' },
    ...steps('write', 1, 2, 3),
    ...steps('cas', [1, 2], [2, 3]),
  ],
  answers: { read: values(null, 1, 2, 3), cas: CAS_ANSWERS },
};
const queue = (put: string, take: string): ModelDomain => ({
  steps: [...steps(put, 1, 2, 3), { f: take }, { f: take }, { f: take }],
  answers: { [take]: [...values(1, 2, 3), { ok: false }] },
});
const lock: ModelDomain = { steps: [{ f: 'acquire' }, { f: 'release' }], answers: {} };

export const modelDomains: { readonly [model: string]: ModelDomain } = {
  register,
  'cas-register': register,
  kv: {
    steps: [
      { f: 'get' },
      { f: 'get' },
      { f: 'get' },
      ...steps('put', 'a', 'b'),
      ...steps('append', 'c', 'd'),
      { f: 'delete' },
    ],
    answers: { get: values(null, 'a', 'b', 'ac', 'acd', 'd') },
  },
  'multi-register': {
    steps: [
      ...steps('write', { x: 1 }, { x: 1, y: 1 }, { x: 2, y: 2 }),
      ...steps('read', ['x', 'y'], ['x', 'y']),
    ],
    answers: {
      read: values({ x: null, y: null }, { x: 1, y: null }, { x: 1, y: 1 }, { x: 2, y: 1 }, { x: 2, y: 2 }),
    },
  },
  'string-append': {
    steps: [{ f: 'read' }, { f: 'read' }, ...steps('append', 'a', 'b', 'c')],
    answers: { read: values('', 'a', 'b', 'ab', 'ba', 'abc', 'aa') },
  },
  log: {
    steps: [{ f: 'read' }, { f: 'read' }, ...steps('append', 'a', 'b', 'c')],
    answers: { read: values([], ['a'], ['b'], ['a', 'b'], ['b', 'a'], ['a', 'a']), append: values(0, 1, 2) },
  },
  set: {
    steps: [
      { f: 'read' },
      { f: 'read' },
      ...steps('add', 1, 2),
      ...steps('remove', 1),
      ...steps('contains', 1, 2),
    ],
    answers: { read: values([], [1], [2], [1, 2], [1, 1]), contains: values(true, false) },
  },
  'atomic-counter': {
    steps: [{ f: 'read' }, { f: 'read' }, { f: 'inc' }, ...steps('add', 2)],
    answers: { read: values(0, 1, 2, 3, 5), inc: values(0, 1, 2, 3) },
  },
  counter: {
    steps: [{ f: 'read' }, { f: 'read' }, { f: 'inc' }, { f: 'dec' }, ...steps('add', 1, 2)],
    answers: { read: values(-1, 0, 1, 2, 3, 4) },
  },
  'unique-ids': { steps: [{ f: 'generate' }], answers: { generate: values(1, 2, 3, 4, 5, 6, 7, 8, 9) } },
  'fifo-queue': queue('enqueue', 'dequeue'),
  'unordered-queue': queue('enqueue', 'dequeue'),
  'priority-queue': queue('enqueue', 'dequeue'),
  stack: queue('push', 'pop'),
  mutex: lock,
  'owned-mutex': lock,
  'reentrant-mutex': lock,
  'fenced-mutex': { ...lock, answers: { acquire: values(0, 1, 2, 3, 4) } },
  semaphore: lock,
};
