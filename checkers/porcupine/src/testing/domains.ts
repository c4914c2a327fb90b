/**
 * Small sets of inputs and possible outputs for each model, from which random test histories are generated. An input
 * that is listed several times is chosen more often.
 */
import type { ModelOptions } from '../models/models.ts';
import type { Value } from '../models/value.ts';

export interface StepInput {
  readonly f: string;
  readonly value?: Value;
  readonly client?: string;
}

export interface StepAnswer {
  readonly value?: Value;
  readonly ok?: boolean;
}

export interface ModelTestDomain {
  readonly options?: ModelOptions;
  readonly inputs: readonly StepInput[];
  answers(input: StepInput): readonly StepAnswer[];
}

const OK_ANSWER: StepAnswer = {};
const REFUSED_ANSWER: StepAnswer = { ok: false };

const valuesToAnswers = (values: readonly Value[]): StepAnswer[] => values.map((value) => ({ value }));
const inputsFor = (f: string, values: readonly Value[]): StepInput[] => values.map((value) => ({ f, value }));
const repeatInput = (count: number, f: string): StepInput[] => Array.from({ length: count }, () => ({ f }));

const CAS_INPUTS = inputsFor('cas', [
  [null, 1],
  [1, 2],
  [2, 1],
  [1, 1],
]);

const registerDomain: ModelTestDomain = {
  inputs: [...repeatInput(4, 'read'), ...inputsFor('write', [1, 2, null]), ...CAS_INPUTS],
  answers: ({ f }) =>
    getAnswersForFunction(f, { read: valuesToAnswers([null, 1, 2]), cas: [{ ok: true }, REFUSED_ANSWER] }),
};

function containerDomain(put: string, take: string, values: readonly Value[]): ModelTestDomain {
  return {
    inputs: [...inputsFor(put, values), ...repeatInput(values.length, take), { f: 'peek' }],
    answers: ({ f }) => (f === put ? [OK_ANSWER] : [...valuesToAnswers(values), REFUSED_ANSWER]),
  };
}

const SET_VALUES = [[], [1], [2], [1, 2], [2, 1]];
const LOG_VALUES = [[], [1], [2], [1, 1], [1, 2], [2, 1], [2, 2], [1, 2, 1]];

const LOCK_INPUTS: readonly StepInput[] = ['a', 'b'].flatMap((client) => [
  { f: 'acquire', client },
  { f: 'release', client },
]);
const lockDomain: ModelTestDomain = {
  inputs: LOCK_INPUTS,
  answers: () => [OK_ANSWER, OK_ANSWER, REFUSED_ANSWER],
};

export const testDomainsByModel: Readonly<Record<string, ModelTestDomain>> = {
  register: registerDomain,
  'cas-register': registerDomain,
  'versioned-register': {
    inputs: [
      ...repeatInput(3, 'read'),
      ...inputsFor('write', [
        [null, 1],
        [null, 2],
      ]),
      ...inputsFor('cas', [
        [null, [1, 2]],
        [null, [2, 1]],
      ]),
    ],
    answers({ f, value }) {
      const values = f === 'read' ? [null, 1, 2] : [(value as readonly Value[])[1]!];
      const pairs = [null, 1, 2, 3].flatMap((version) => values.map((one) => [version, one]));
      return [...valuesToAnswers(pairs), ...(f === 'cas' ? [REFUSED_ANSWER] : [])];
    },
  },
  'multi-register': {
    inputs: [
      ...inputsFor('write', [{ x: 1 }, { y: 2 }, { x: 1, y: 2 }, { x: 2, y: null }]),
      ...inputsFor('read', [{ x: null }, { x: null, y: null }, ['y']]),
      ...inputsFor('txn', [
        [
          ['read', 'x', null],
          ['write', 'y', 1],
        ],
        [
          ['w', 'x', 2],
          ['r', 'x', null],
          ['r', 'y', null],
        ],
      ]),
    ],
    answers: ({ f, value }) => (f === 'write' ? [OK_ANSWER] : multiRegisterAnswers(value!)),
  },
  kv: {
    inputs: [
      ...repeatInput(4, 'get'),
      ...inputsFor('put', ['a', 'b', null]),
      ...inputsFor('append', ['a', 'b', '']),
      ...repeatInput(1, 'delete'),
      ...inputsFor('cas', [
        [null, 'a'],
        ['a', 'ab'],
        ['ab', 'b'],
      ]),
    ],
    answers: ({ f }) =>
      getAnswersForFunction(f, {
        get: valuesToAnswers([null, '', 'a', 'b', 'ab']),
        cas: [{ ok: true }, REFUSED_ANSWER],
      }),
  },
  'string-append': {
    inputs: [...repeatInput(3, 'read'), ...inputsFor('append', ['a', 'b', 'ab', ''])],
    answers: ({ f }) =>
      getAnswersForFunction(f, { read: valuesToAnswers([null, '', 'a', 'b', 'ab', 'ba', 'aab', 'aba']) }),
  },
  log: {
    inputs: [...inputsFor('append', [1, 2, 1]), ...repeatInput(2, 'read'), ...inputsFor('read', [1, 2])],
    answers: ({ f }) =>
      getAnswersForFunction(f, {
        append: [OK_ANSWER, ...valuesToAnswers([0, 1, 2])],
        read: valuesToAnswers(LOG_VALUES),
      }),
  },
  'fifo-queue': containerDomain('enqueue', 'dequeue', [1, 2, 3]),
  'unordered-queue': containerDomain('enqueue', 'dequeue', [1, 2, 3]),
  'priority-queue': containerDomain('enqueue', 'dequeue', [1, 2, 3]),
  stack: containerDomain('push', 'pop', [1, 2, 3]),
  set: {
    options: { reportsChange: ['add'] },
    inputs: [
      ...['add', 'remove', 'contains'].flatMap((f) => inputsFor(f, [1, 2])),
      ...repeatInput(2, 'read'),
    ],
    answers: ({ f }) =>
      getAnswersForFunction(f, {
        add: [OK_ANSWER, OK_ANSWER, ...valuesToAnswers([true, false])],
        remove: [OK_ANSWER, ...valuesToAnswers([true, false])],
        contains: valuesToAnswers([true, false]),
        read: [OK_ANSWER, ...valuesToAnswers([...SET_VALUES, [1, 1]])],
      }),
  },
  counter: {
    inputs: [
      ...inputsFor('add', [1, 2, 0]),
      ...repeatInput(1, 'inc'),
      ...repeatInput(1, 'dec'),
      ...repeatInput(4, 'read'),
    ],
    answers: ({ f }) => getAnswersForFunction(f, { read: valuesToAnswers([-1, 0, 1, 2, 3]) }),
  },
  'atomic-counter': {
    inputs: [
      ...inputsFor('add', [2, 0]),
      ...repeatInput(2, 'inc'),
      ...repeatInput(1, 'dec'),
      ...repeatInput(2, 'read'),
    ],
    answers: ({ f }) => [...valuesToAnswers([-1, 0, 1, 2, 3]), ...(f === 'read' ? [] : [OK_ANSWER])],
  },
  'unique-ids': {
    inputs: repeatInput(1, 'generate'),
    answers: () => [...valuesToAnswers([1, 2, 3, 4, 5, 6]), OK_ANSWER],
  },
  mutex: { ...lockDomain, inputs: [...repeatInput(3, 'acquire'), ...repeatInput(3, 'release')] },
  'owned-mutex': lockDomain,
  'reentrant-mutex': { ...lockDomain, options: { mostHolds: 2 } },
  'fenced-mutex': {
    inputs: LOCK_INPUTS,
    answers: ({ f }) =>
      getAnswersForFunction(f, {
        acquire: [...valuesToAnswers([0, 1, 2, 3]), OK_ANSWER, REFUSED_ANSWER],
        release: [OK_ANSWER, REFUSED_ANSWER],
      }),
  },
  semaphore: {
    options: { permits: 2 },
    inputs: [
      ...repeatInput(2, 'acquire'),
      ...repeatInput(2, 'release'),
      ...inputsFor('acquire', [2]),
      ...inputsFor('release', [2]),
    ],
    answers: () => [OK_ANSWER, OK_ANSWER, REFUSED_ANSWER],
  },
};

function getAnswersForFunction(
  f: string,
  byFunction: Readonly<Record<string, readonly StepAnswer[]>>,
): readonly StepAnswer[] {
  return byFunction[f] ?? [OK_ANSWER];
}

function multiRegisterAnswers(argument: Value): readonly StepAnswer[] {
  const values = [null, 1, 2];
  const valuePairs = values.flatMap((x) => values.map((y) => ({ x, y })));
  if (!Array.isArray(argument))
    return valuesToAnswers('y' in Object(argument) ? valuePairs : values.map((x) => ({ x })));
  if (argument.length === 1) return valuesToAnswers(values.map((y) => ({ y })));
  if (argument.length === 2)
    return valuesToAnswers(values.map((x) => [['read', 'x', x], argument[1] as Value]));
  return valuesToAnswers(
    valuePairs.map(({ x, y }) => [
      ['w', 'x', 2],
      ['r', 'x', x],
      ['r', 'y', y],
    ]),
  );
}
