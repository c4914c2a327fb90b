import { describe, expect, test } from 'vitest';
import { checkOperations, checkPartitions, checkRecording } from './check.ts';
import { MalformedHistory } from './events.ts';
import type { Effect, Model, Operation, Operations } from './model.ts';
import { kv, type KvInput, type KvOutput, type KvState } from './models/kv.ts';
import { partitionByKey, keyOf } from './models/observe.ts';
import { register } from './models/register.ts';
import { Recording } from './recording.ts';
import type { CheckedHistory } from './result.ts';
import { mutate, MUTATION_NAMES } from './testing/mutate.ts';
import { Random } from './testing/random.ts';
import { simulate, type KvOperation, type SimulationSettings } from './testing/simulate.ts';
import { caseCount } from './testing/draws.ts';

const OPTIONS = { witness: true, counterexample: true };

type KvRecording = Recording<KvState, KvInput, KvOutput>;

function recordingOf(history: readonly KvOperation[]): KvRecording {
  const recording = new Recording(kv());
  for (const operation of history) recording.add(operation);
  return recording;
}

/** Returns a recording in which most partitions get their numeric rows only when they are checked. */
function lazyRecordingOf(history: readonly KvOperation[]): KvRecording {
  const recording = new Recording(kv(), { written: 1 });
  for (const operation of history) recording.add(operation);
  return recording;
}

/** Returns a recording whose operations are created on each access, so no two accesses return the same object. */
function copyingRecordingOf(history: readonly KvOperation[]): KvRecording {
  const operations = { length: history.length, at: (i: number) => structuredClone(history[i]!) };
  const recording = new Recording(kv(), { operations });
  for (const operation of history) recording.add(structuredClone(operation), keyOf(operation.input));
  return recording;
}

/** Returns a result without its timings. */
function withoutTimings({ verdict, partitions }: CheckedHistory): unknown {
  return { verdict, partitions: partitions.map(({ elapsed: _, ...rest }) => rest) };
}

const OPERATION_WEIGHTS = { get: 4, put: 3, append: 1, cas: 2, delete: 1 };

describe.each<readonly [string, Partial<SimulationSettings>]>([
  ['unique values', {}],
  ['few values', { values: 3 }],
  ['appends', { operations: 40, weights: { get: 4, put: 0, append: 4, cas: 0, delete: 0 } }],
])('a history of %s', (_, overrides) => {
  test(
    'the verdict is the same whether a history is partitioned in advance, by its model or during recording',
    { tags: ['drawn'] },
    () => {
      const random = new Random(7);
      const verdicts = new Set<string>();
      for (let seed = 0; seed < caseCount(60, 3); seed++) {
        const validHistory = simulate({
          seed,
          operations: 120,
          clients: 5,
          keys: 3,
          weights: OPERATION_WEIGHTS,
          unknownOutcomeShare: 0.05,
          ...overrides,
        });
        const history =
          seed % 3 === 0
            ? validHistory
            : mutate(validHistory, MUTATION_NAMES[random.int(MUTATION_NAMES.length)]!, random);
        const expected = checkOperations(kv(), history, OPTIONS);
        verdicts.add(expected.verdict);
        const recording = recordingOf(history);
        for (const candidate of [recording, recording, copyingRecordingOf(history), lazyRecordingOf(history)])
          expect(withoutTimings(checkRecording(candidate, OPTIONS))).toEqual(withoutTimings(expected));
        expect(withoutTimings(checkPartitions(kv(), partitionByKey(history), OPTIONS))).toEqual(
          withoutTimings(expected),
        );
      }
      expect([...verdicts].sort()).toEqual(['invalid', 'valid']);
    },
  );

  test('a recorded history gets the same verdict with every algorithm, and when its operations are added in order of return', () => {
    for (let seed = 0; seed < 20; seed++) {
      const validHistory = simulate({
        seed,
        operations: 60,
        clients: 4,
        keys: 2,
        weights: OPERATION_WEIGHTS,
        unknownOutcomeShare: 0.05,
        ...overrides,
      });
      const byReturn = validHistory.toSorted((a, b) =>
        a.return === b.return ? a.id - b.id : a.return - b.return,
      );
      for (const algorithm of ['auto', 'jit', 'general'] as const) {
        const { verdict } = checkRecording(recordingOf(byReturn), { algorithm });
        expect(verdict).toBe('valid');
      }
    }
  });
});

test('operations that are recorded in any order are checked in their real-time order', () => {
  const random = new Random(3);
  const verdicts = new Set<string>();
  for (let seed = 0; seed < 60; seed++) {
    const validHistory = simulate({
      seed,
      operations: 60,
      clients: 4,
      keys: 2,
      weights: OPERATION_WEIGHTS,
      unknownOutcomeShare: 0.05,
    });
    const history =
      seed % 2 === 0
        ? validHistory
        : mutate(validHistory, MUTATION_NAMES[random.int(MUTATION_NAMES.length)]!, random);
    const expected = checkOperations(kv(), history);
    const shuffled = history.map((operation) => ({ operation, at: random.int(1000) }));
    shuffled.sort((a, b) => a.at - b.at);
    const { verdict } = checkRecording(recordingOf(shuffled.map(({ operation }) => operation)), {
      witness: true,
    });
    expect(verdict).toBe(expected.verdict);
    verdicts.add(verdict);
  }
  expect([...verdicts].sort()).toEqual(['invalid', 'valid']);
});

test('a recorded history can be extended after a check and be checked again', () => {
  const put = (id: number, end: number, key: string): KvOperation => ({
    id,
    process: 0,
    input: { f: 'put', key, value: id },
    output: {},
    call: 2 * id,
    return: end,
  });
  const recording = new Recording(kv());
  // Add enough operations to need several chunks of rows and several slabs.
  for (let id = 0; id < 3000; id++) recording.add(put(id, 2 * id + 1, id % 3 === 0 ? 'x' : 'y'));
  expect(checkRecording(recording).partitions.map(({ operations }) => operations)).toEqual([1000, 2000]);
  recording.add({ ...put(3000, 6001, 'x'), input: { f: 'get', key: 'x' }, output: { value: 2997 } });
  expect(checkRecording(recording).verdict).toBe('valid');
  recording.add({ ...put(3001, 6003, 'x'), input: { f: 'get', key: 'x' }, output: { value: 2994 } });
  const { verdict, partitions } = checkRecording(recording);
  expect([verdict, partitions[0]!.blocked]).toEqual(['invalid', 3001]);
  expect(recording.length).toBe(3002);
});

test('an empty recorded history is valid and has no partitions', () => {
  expect(checkRecording(new Recording(register()))).toMatchObject({ verdict: 'valid', partitions: [] });
});

describe('the partition of an operation', () => {
  const operation = { id: 0, process: 0, input: { f: 'get' }, output: {}, call: 0, return: 1 } as const;

  test('all operations of a recorded history share one partition if the model defines none', () => {
    const { keyOf: _, partition: __, ...unpartitionedModel } = kv();
    const recording = new Recording(unpartitionedModel);
    recording.add({ ...operation, input: { f: 'get', key: 'x' } });
    recording.add({ ...operation, id: 1, input: { f: 'get', key: 'y' } });
    expect(checkRecording(recording).partitions).toMatchObject([{ label: '', operations: 2 }]);
  });

  test('recording an operation requires an explicit partition if the model has a custom partition function but no keyOf', () => {
    const recording = new Recording({ ...kv(), keyOf: undefined } as unknown as Model);
    expect(() => recording.add(operation)).toThrow(
      'the model kv has no keyOf: pass the partition explicitly',
    );
    recording.add(operation, 'x');
    expect(checkRecording(recording).partitions).toMatchObject([{ label: 'x', operations: 1 }]);
  });
});

describe('a model whose hints contradict its step function', () => {
  const write = (id: number, value: number): Operation => ({
    id,
    process: 0,
    input: { f: 'write', value },
    output: {},
    call: 2 * id,
    return: 2 * id + 1,
  });
  const read = (id: number, value: number): Operation => ({
    ...write(id, 0),
    input: { f: 'read' },
    output: { value },
  });
  const cas = (id: number, output: Operation['output']): Operation => ({
    ...write(id, 0),
    input: { f: 'cas', value: [1, 2] },
    output,
    ...(output === undefined && { return: Infinity }),
  });
  const honest = register() as Model;
  test.each<readonly [string, Operation, Effect<unknown>]>([
    ['of a read', read(1, 1), { kind: 'read', state: 5 }],
    ['of a write', write(1, 1), { kind: 'write', state: 5 }],
    ['of a cas', cas(1, { ok: true }), { kind: 'cas', from: 1, to: 3 }],
    ['of a cas that failed', cas(1, { ok: false }), { kind: 'reject', state: 4 }],
    ['of a conditional update', cas(1, undefined), { kind: 'attempt', from: 1, to: 3 }],
    [
      'of a conditional update that changes more than declared',
      write(1, 2),
      { kind: 'attempt', from: 5, to: 2 },
    ],
    ['of a rejection that changes something', write(1, 2), { kind: 'reject', state: 5 }],
    ['of an operation that observes the state', write(1, 2), { kind: 'noop' }],
  ])('a wrong model hint %s gives the verdict unknown', (_, operation, lie) => {
    const effect: Model['effect'] = (input, output) =>
      input === operation.input ? lie : honest.effect!(input, output);
    const model: Model = { ...honest, effect };
    const history = [write(0, 1), operation];
    const recording = new Recording(model);
    for (const recordedOperation of history) recording.add(recordedOperation);
    for (const { partitions } of [checkRecording(recording), checkOperations(model, history)]) {
      const [{ verdict, reason }] = partitions as [CheckedHistory['partitions'][number]];
      expect(verdict).toBe('unknown');
      expect(reason).toMatchObject({
        kind: 'internal',
        message: 'the model’s description of operation 1 disagrees with its step function',
      });
    }
  });
});

describe('a malformed history is rejected in every input form', () => {
  const put = (id: number, call: number, end: number): KvOperation => {
    return { id, process: 0, input: { f: 'put', value: id }, output: {}, call, return: end };
  };
  test.each<readonly [string, readonly KvOperation[]]>([
    ['an id twice', [put(5, 0, 1), put(4, 2, 3), put(5, 4, 5)]],
    ['an id twice, one after the other', [put(0, 0, 1), put(0, 2, 3)]],
    ['a return before its call', [put(0, 0, 1), put(1, 3, 2)]],
  ])('a recorded history is rejected for %s', (_, history) => {
    const allOperations: Operations<KvInput, KvOutput> = history;
    for (const algorithm of ['auto', 'jit'] as const) {
      expect(() => checkOperations(kv(), allOperations, { algorithm })).toThrow(MalformedHistory);
      expect(() => checkRecording(recordingOf(history), { algorithm })).toThrow(MalformedHistory);
      const partition = { label: '', operations: history };
      expect(() => checkPartitions(kv(), [partition], { algorithm })).toThrow(MalformedHistory);
    }
  });

  test('a recorded history accepts operation IDs in any order', () => {
    const history = [put(5, 0, 1), put(6, 2, 3), put(4, 4, 5)];
    expect(checkOperations(kv(), history).verdict).toBe('valid');
    expect(checkRecording(recordingOf(history)).verdict).toBe('valid');
  });
});

test(
  'checking operations incrementally while they are recorded gives the same verdict as checking them afterwards',
  { tags: ['deep'] },
  () => {
    const random = new Random(11);
    const seen = new Set<string>();
    for (let seed = 0; seed < caseCount(900); seed++) {
      const values = seed % 7 < 3 ? { values: 3 } : {};
      const validHistory = simulate({
        seed,
        operations: 60,
        clients: 3,
        keys: 1 + (seed % 11),
        ...values,
        weights: OPERATION_WEIGHTS,
        unknownOutcomeShare: 0.05,
      });
      const history =
        seed % 2 === 0
          ? validHistory
          : mutate(validHistory, MUTATION_NAMES[random.int(MUTATION_NAMES.length)]!, random);
      const orders = [history, history.toSorted((a, b) => a.return - b.return || 0), history.toReversed()];
      const recording = new Recording(kv(), { replay: true, written: seed % 5 });
      for (const operation of orders[seed % 3]!) recording.add(operation);
      const { partitions } = checkRecording(recording);
      const verdicts = (some: typeof partitions): unknown =>
        Object.fromEntries(some.map(({ label, verdict }) => [label, verdict]));
      expect(verdicts(partitions)).toEqual(verdicts(checkOperations(kv(), history).partitions));
      for (const { algorithm, verdict } of partitions) seen.add(`${algorithm.name} ${verdict}`);
    }
    expect([...seen]).toEqual(expect.arrayContaining(['replay valid', 'zones valid', 'zones invalid']));
  },
);

test('a replay of many interleaved keys accepts all but the one with a stale read', () => {
  const keys = 600;
  const staleKey = 'k513';
  const recording = new Recording(kv(), { replay: true });
  for (let id = 0; id < 20 * keys; id++) {
    const key = `k${id % keys}`;
    const round = Math.floor(id / keys);
    const common = { id, process: 0, call: 2 * id, return: 2 * id + 1 };
    const seen = id - (key === staleKey && round === 19 ? 3 : 1) * keys;
    recording.add(
      round % 2 === 0
        ? { ...common, input: { f: 'put', key, value: `${id}` }, output: {} }
        : { ...common, input: { f: 'get', key }, output: { value: `${seen}` } },
    );
  }
  const searched = checkRecording(recording).partitions.filter(
    ({ algorithm }) => algorithm.name !== 'replay',
  );
  expect(searched).toMatchObject([{ label: staleKey, verdict: 'invalid' }]);
});
