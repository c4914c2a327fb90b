/**
 * Bounds the work of each algorithm on seeded histories. A rule that no longer prunes changes no verdict, so only the
 * work shows it. Each bound is about a tenth above the measured work.
 */
import { expect, test } from 'vitest';
import { Budget } from './budget.ts';
import { checkOperations, checkRecording } from './check.ts';
import { createJitAlgorithm } from './jit/jit.ts';
import { ILLEGAL, type Model, type Operation } from './model.ts';
import { kv } from './models/kv.ts';
import { models } from './models/models.ts';
import { online } from './online/online.ts';
import type { OnlineOptions } from './online/result.ts';
import { Recording } from './recording.ts';
import type { CheckOptions } from './result.ts';
import { isLinearizable } from './testing/brute-force.ts';
import { createCollectionModel } from './testing/collection.ts';
import { testDomainsByModel, type ModelTestDomain } from './testing/domains.ts';
import { eventsOf } from './testing/events.ts';
import { mutate, MUTATION_NAMES } from './testing/mutate.ts';
import { Random } from './testing/random.ts';
import { simulateCollection } from './testing/simulate-collection.ts';
import { simulate, type KvOperation, type SimulationSettings } from './testing/simulate.ts';
import { countWork } from './testing/work.ts';

interface Case<I, O> {
  readonly history: readonly Operation<I, O>[];
  readonly isValid: boolean;
}

function workOfChecks<S, I, O>(
  model: Model<S, I, O>,
  cases: readonly Case<I, O>[],
  options: CheckOptions,
): number {
  return countWork(model, (counted) => {
    let undecided = 0;
    for (const [index, { history, isValid }] of cases.entries()) {
      const { verdict, partitions } = checkOperations(counted, history, options);
      if (partitions[0]?.reason?.kind === 'inapplicable') undecided++;
      else expect(verdict, `history ${index}`).toBe(isValid ? 'valid' : 'invalid');
    }
    expect(undecided).toBeLessThanOrEqual(0.08 * cases.length);
  });
}

function workOfOnlineChecks<S, I, O>(
  model: Model<S, I, O>,
  cases: readonly Case<I, O>[],
  options: OnlineOptions,
  maxUndecided = 1,
): number {
  return countWork(model, (counted) => {
    let undecided = 0;
    for (const [index, { history, isValid }] of cases.entries()) {
      const checker = online(counted, options);
      for (const event of eventsOf(history, 10)) checker.push(event);
      const { verdict } = checker.verdict();
      expect(verdict, `history ${index}`).not.toBe(isValid ? 'invalid' : 'valid');
      if (verdict === 'unknown') undecided++;
    }
    expect(undecided).toBeLessThanOrEqual(maxUndecided);
  });
}

/** Widens the intervals so that many share an endpoint. A valid history stays valid. */
const withCoarseClock = <I, O>(history: readonly Operation<I, O>[]): Operation<I, O>[] =>
  history.map((one) => ({
    ...one,
    process: one.id,
    call: Math.floor(one.call / 4),
    return: Math.floor(one.return / 4),
  }));

const WRITES = { get: 4, put: 4, cas: 0, append: 0, delete: 0 };
const CAS = { get: 2, put: 3, cas: 4, append: 0, delete: 0 };
const APPENDS = { get: 3, put: 1, cas: 0, append: 3, delete: 0 };
const EVERYTHING = { get: 3, put: 2, cas: 3, append: 2, delete: 1 };

type Mix = Pick<SimulationSettings, 'weights' | 'values'>;

const MIXES: readonly Mix[] = [
  { weights: WRITES },
  { weights: WRITES, values: 4 },
  { weights: CAS },
  { weights: CAS, values: 3 },
  { weights: CAS, values: 8 },
  { weights: APPENDS },
  { weights: EVERYTHING },
  { weights: EVERYTHING, values: 3 },
];

/** Every second history is mutated. The verdict of `jit` on it is the reference for the other algorithms. */
const casesOf = (
  settings: Mix,
  length: number,
  operations: number,
  clients: number,
): Case<KvOperation['input'], NonNullable<KvOperation['output']>>[] =>
  Array.from({ length }, (_, seed) => {
    const random = new Random(seed);
    const unknownOutcomeShare = [0, 0.1, 0.25][seed % 3]!;
    const exact = simulate({ ...settings, seed, operations, clients, keys: 1, unknownOutcomeShare });
    const valid = seed % 5 < 2 ? withCoarseClock(exact) : exact;
    if (seed % 2 === 0) return { history: valid, isValid: true };
    const history = mutate(mutate(valid, 'answer', random), random.pick(MUTATION_NAMES), random);
    return {
      history,
      isValid: checkOperations(kv(), history, { algorithm: 'jit', longest: false }).verdict === 'valid',
    };
  });

test.each<
  [name: string, options: CheckOptions, bound: number, histories: number, operations: number, clients: number]
>([
  ['the default choice', {}, 29_000, 6, 40, 6],
  ['jit', { algorithm: 'jit' }, 96_000, 18, 40, 6],
  ['general', { algorithm: 'general' }, 25_000, 6, 20, 3],
  ['the search for a counterexample', { counterexample: true }, 38_000, 8, 20, 3],
])('the work of %s is bounded', { tags: ['deep'] }, (_, options, bound, ...size) => {
  const cases = MIXES.flatMap((mix) => casesOf(mix, ...size));
  expect(workOfChecks(kv(), cases, options)).toBeLessThan(bound);
});

test('the work of the online check is bounded', () => {
  const cases = MIXES.flatMap((mix) => casesOf(mix, 9, 40, 4));
  expect(workOfOnlineChecks(kv(), cases, { chunk: 8, maxConfigurations: 40 })).toBeLessThan(70_000);
});

/** Runs seven overlapping operations on the model. The one at `guessed` gets a random answer. */
function historyOfModel(model: Model, domain: ModelTestDomain, random: Random, guessed: number): Operation[] {
  let state = model.init();
  return Array.from({ length: 7 }, (_, id) => {
    const input = random.pick(domain.inputs);
    const answers = domain
      .answers(input)
      .filter((one) => id === guessed || model.step(state, input, one) !== ILLEGAL);
    const output = answers.length === 0 || random.int(6) === 0 ? undefined : random.pick(answers);
    const next = model.step(state, input, output);
    if (next !== ILLEGAL) state = next;
    return {
      id,
      process: id,
      input,
      output,
      call: id + random.int(3),
      return: output ? id + 2 + random.int(3) : Infinity,
    };
  });
}

test.each(Object.entries(testDomainsByModel))(
  'checks with the model %s agree with brute force',
  { tags: ['deep'] },
  (name, domain) => {
    const model = models[name]!.make(domain.options);
    const random = new Random(1);
    const cases = Array.from({ length: 10 }, () => {
      const history = historyOfModel(model, domain, random, 3 + random.int(4));
      return { history, isValid: isLinearizable(model, history) };
    });
    workOfChecks(model, cases, { counterexample: true });
    workOfChecks(model, cases, { algorithm: 'general' });
    if (!model.partition) workOfOnlineChecks(model, cases, { chunk: 4 }, 0);
  },
);

test.each(['fifo', 'lifo', 'bag', 'set'] as const)(
  'checks of a %s of distinct elements do bounded work',
  (kind) => {
    const model = createCollectionModel(kind);
    const weights =
      kind === 'set' ? { insert: 3, remove: 0, whole: 2, contains: 2 } : { insert: 3, remove: 3, whole: 0 };
    const cases = Array.from({ length: 24 }, (_, seed) => {
      const random = new Random(seed);
      const valid = withCoarseClock(
        simulateCollection({
          seed,
          kind,
          weights,
          operations: 14,
          clients: 2,
          unknownOutcomeShare: (seed % 3) / 10,
        }),
      );
      const moved = random.pick(valid);
      const time = random.pick(valid).call;
      const history = valid.map((one) =>
        one === moved && one.output ? { ...one, call: time, return: time } : one,
      );
      return {
        history,
        isValid:
          checkOperations(model, history, { algorithm: 'general', longest: false }).verdict === 'valid',
      };
    });
    expect(workOfChecks(model, cases, { counterexample: true })).toBeLessThan(6700);
  },
);

test.each([
  [8, 2, 0],
  [8, 3, 0.3],
  [16, 4, 0.2],
  [30, 8, 0],
])(
  'zones decides most histories with failed cas (%i operations, %i clients, %d unknown)',
  (operations, clients, unknownOutcomeShare) => {
    const cases = Array.from({ length: 60 }, (_, seed) => {
      const random = new Random(seed);
      const valid = simulate({ seed, operations, clients, keys: 1, weights: CAS, unknownOutcomeShare });
      const refused = valid.findLast(({ output }) => output?.ok === true && random.int(3) > 0);
      const history = withCoarseClock(
        valid.map((one) => (one === refused ? { ...one, output: { ok: false } } : one)),
      );
      return {
        history,
        isValid: checkOperations(kv(), history, { algorithm: 'jit', longest: false }).verdict === 'valid',
      };
    });
    expect(workOfChecks(kv(), cases, { algorithm: 'zones', longest: false })).toBeLessThan(15_000);
  },
);

/** Puts of unique values that are rarely read, so that failed cas operations decide their order. */
function putsAndFailedCas(random: Random): KvOperation[] {
  const puts = 2 + random.int(3);
  return Array.from({ length: puts + 4 }, (_, id) => {
    const call = id < puts ? random.int(4) : 2 + random.int(7);
    const times = { id, process: id, call, return: call + random.int(id < puts ? 5 : 3) };
    const value = random.int(puts);
    const input: KvOperation['input'] =
      id < puts ? { f: 'put', value: id } : { f: 'cas', value: [value, id] };
    if (random.int(8) === 0) return { ...times, input, output: undefined, return: Infinity };
    if (id >= puts && random.int(8) === 0) return { ...times, input: { f: 'get' }, output: { value } };
    return { ...times, input, output: id < puts ? {} : { ok: random.int(10) === 0 } };
  });
}

test.each([1, 2, 3])('zones agrees with brute force on failed cas, and decides most (seed %i)', (seed) => {
  const random = new Random(seed);
  const histories = Array.from({ length: 150 }, () => putsAndFailedCas(random));
  const cases = histories.map((history) => ({ history, isValid: isLinearizable(kv(), history) }));
  expect(workOfChecks(kv(), cases, { algorithm: 'zones', longest: false })).toBeLessThan(15_000);
});

test('jit does bounded work if cas operations return without a result, and counts its attempts', () => {
  const work = countWork(kv(), (model) => {
    for (let seed = 0; seed < 30; seed++) {
      const history = simulate({
        seed,
        operations: 20,
        clients: 5,
        keys: 1,
        weights: CAS,
        values: 5,
        unknownOutcomeShare: 0.2,
      });
      const operations = history.map((one) =>
        one.input.f === 'cas' && one.id % 3 === 0 ? { ...one, output: undefined } : one,
      );
      const search = createJitAlgorithm(model, { operations }, new Budget({}));
      expect(search.run().kind).toBe('valid');
      for (const [id, attempts] of search.progress().attemptCounts!) {
        expect([operations[id]!.return, attempts > 0]).toEqual([Infinity, true]);
      }
    }
  });
  expect(work).toBeLessThan(5200);
});

test.each<[OnlineOptions, number]>([
  [{ maxConfigurations: 3 }, 4],
  [{ maxConfigurations: 8 }, 2],
  [{ memory: 8000 }, 0],
  [{ chunk: 2 }, 0],
])('the online check with %j gives up on at most %i of six histories', (options, maxUndecided) => {
  const cases = [1, 2, 3, 4, 5, 6].map((seed) => ({
    history: simulate({
      seed,
      operations: 40,
      clients: 3,
      keys: 1,
      weights: CAS,
      values: 3,
      unknownOutcomeShare: seed / 15,
    }),
    isValid: true,
  }));
  workOfOnlineChecks(kv(), cases, { chunk: 4, ...options }, maxUndecided);
});

test.each<CheckOptions>([{}, { witness: true }, { algorithm: 'jit' }])(
  'a check with %j of a replayed recording uses the replay only by default',
  (options) => {
    const recording = new Recording(kv(), { replay: true });
    const history = simulate({
      seed: 1,
      operations: 200,
      clients: 30,
      keys: 12,
      weights: CAS,
      unknownOutcomeShare: 0.05,
    });
    for (const one of history.toSorted(
      (a, b) => Math.min(a.return, a.call + 20) - Math.min(b.return, b.call + 20),
    ))
      recording.add(one, one.input.key!);
    const { verdict, partitions } = checkRecording(recording, options);
    expect(verdict).toBe('valid');
    expect(partitions.some(({ algorithm }) => algorithm.name === 'replay')).toBe(
      Object.keys(options).length === 0,
    );
  },
);
