/**
 * Compares the online check with brute force after each event of small random histories, and with the whole-history
 * check on larger ones.
 *
 * @module-tag drawn
 */
import { describe, expect, test } from 'vitest';
import { checkOperations } from '../check.ts';
import type { Model, Operation } from '../model.ts';
import { kv, type KvInput, type KvOutput } from '../models/kv.ts';
import { register, type RegisterInput, type RegisterOutput } from '../models/register.ts';
import { isLinearizable } from '../testing/brute-force.ts';
import { eventsOf } from '../testing/events.ts';
import { Random } from '../testing/random.ts';
import { simulate, injectStaleRead, type KvOperation, type SimulationSettings } from '../testing/simulate.ts';
import { online, type OnlineEvent } from './online.ts';
import { caseCount } from '../testing/draws.ts';

interface OperationGenerator<I, O> {
  input(random: Random): I;
  output(input: I, random: Random): O;
}

const pick = <T>(random: Random, list: readonly T[]): T => list[random.int(list.length)]!;

const VALUES = [null, 1, 2];
const registerGenerator: OperationGenerator<RegisterInput, RegisterOutput> = {
  input(random) {
    switch (random.int(5)) {
      case 0:
      case 1:
        return { f: 'read' };
      case 2:
        return { f: 'write', value: pick(random, VALUES) };
      default:
        return { f: 'cas', value: [pick(random, VALUES), pick(random, VALUES)] };
    }
  },
  output({ f }, random) {
    if (f === 'write' || random.int(20) === 0) return {};
    return f === 'read' ? { value: pick(random, VALUES) } : { ok: random.int(2) === 0 };
  },
};

const KV_VALUES = [null, '', 'a', 'b', 'ab', 1];
const kvGenerator: OperationGenerator<KvInput, KvOutput> = {
  input(random) {
    const f = random.pickWeighted({ get: 3, put: 2, append: 3, delete: 1, cas: 2 });
    if (f === 'put') return { f, value: pick(random, KV_VALUES) };
    if (f === 'append') return { f, value: pick(random, ['a', 'b', '']) };
    return f === 'cas' ? { f, value: [pick(random, KV_VALUES), pick(random, KV_VALUES)] } : { f };
  },
  output({ f }, random) {
    if (f === 'get') return { value: pick(random, KV_VALUES) };
    return f === 'cas' && random.int(20) > 0 ? { ok: random.int(2) === 0 } : {};
  },
};

/** Generates up to seven operations, at most five concurrently. Some time out, some fail, and some stay pending. */
function randomEvents<I, O>(
  { input, output }: OperationGenerator<I, O>,
  random: Random,
): OnlineEvent<I, O>[] {
  const events: OnlineEvent<I, O>[] = [];
  const open: { readonly id: number; readonly input: I }[] = [];
  const operations = 3 + random.int(5);
  for (let id = 0; id < operations || open.length > 0;) {
    if (id < operations && (open.length === 0 || (open.length < 5 && random.int(2) === 0))) {
      const drawnInput = input(random);
      open.push({ id, input: drawnInput });
      events.push({ kind: 'call', id, process: id, input: drawnInput });
      id++;
      continue;
    }
    const [ended] = open.splice(random.int(open.length), 1);
    switch (random.pickWeighted({ open: 3, unknown: 3, fail: 2, return: 12 })) {
      case 'unknown':
        events.push({ kind: 'unknown', id: ended!.id });
        break;
      case 'fail':
        events.push({ kind: 'fail', id: ended!.id });
        break;
      case 'return':
        events.push({ kind: 'return', id: ended!.id, output: output(ended!.input, random) });
        break;
    }
  }
  return events;
}

/** Converts events to operations. An operation that has not returned has failed or has an unknown outcome. */
function operationsOf<I, O>(events: readonly OnlineEvent<I, O>[]): Operation<I, O>[] {
  const operations = new Map<number, Operation<I, O>>();
  events.forEach((event, at) => {
    const { id } = event;
    if (event.kind === 'call') {
      const { process, input } = event;
      operations.set(id, { id, process, input, output: undefined, call: at, return: Infinity });
    } else if (event.kind === 'fail') operations.delete(id);
    else if (event.kind === 'return')
      operations.set(id, { ...operations.get(id)!, output: event.output, return: at });
  });
  return [...operations.values()];
}

/** Asserts agreement with brute force on random histories, and returns how many of them were invalid. */
function expectBruteForceAgrees<S, I, O>(
  model: Model<S, I, O>,
  draw: OperationGenerator<I, O>,
  histories: number,
): number {
  let invalid = 0;
  for (let seed = 0; seed < histories; seed++) {
    const random = new Random(seed);
    const events = randomEvents(draw, random);
    const checker = online(model, { chunk: pick(random, [1, 2, 4, 64]) });
    for (const [at, event] of events.entries()) {
      const violation = checker.push(event);
      const prefix = events.slice(0, at + 1);
      const expected = isLinearizable(model, operationsOf(prefix));
      const failureContext = `seed ${seed}\n${prefix.map((one) => JSON.stringify(one)).join('\n')}`;
      expect(checker.verdict().verdict, failureContext).toBe(expected ? 'valid' : 'invalid');
      expect(violation, failureContext).toEqual(expected ? undefined : { key: '', operation: event.id });
      if (expected) continue;
      invalid++;
      break;
    }
  }
  return invalid;
}

function withoutHints<S, I, O>({ name, init, step, equal, hash }: Model<S, I, O>): Model<S, I, O> {
  return { name, init, step, ...(equal && { equal }), ...(hash && { hash }) };
}

describe('the online verdict after each event, compared with brute force', () => {
  const HISTORIES = caseCount(3000);
  test('the online verdict of a register equals that of brute force after each event', () => {
    expect(expectBruteForceAgrees(register(), registerGenerator, HISTORIES)).toBeGreaterThan(HISTORIES / 4);
  });
  test('the online verdict of a kv store equals that of brute force after each event', () => {
    expect(expectBruteForceAgrees(kv(), kvGenerator, HISTORIES)).toBeGreaterThan(HISTORIES / 4);
  });
  test('without model hints, the online verdict of a register equals that of brute force', () => {
    expect(
      expectBruteForceAgrees(withoutHints(register()), registerGenerator, HISTORIES / 4),
    ).toBeGreaterThan(HISTORIES / 16);
  });
  test('without model hints, the online verdict of a kv store equals that of brute force', () => {
    expect(expectBruteForceAgrees(withoutHints(kv()), kvGenerator, HISTORIES / 4)).toBeGreaterThan(
      HISTORIES / 16,
    );
  });
});

/** Gives one completed read another value, or inverts the result of one cas. */
function mutate(history: readonly KvOperation[], random: Random): KvOperation[] {
  const observers = history.filter(({ input, output }) => output && (input.f === 'get' || input.f === 'cas'));
  const victim = observers[random.int(observers.length)];
  const values = history.flatMap(({ input, output }) =>
    input.f === 'put' ? input.value : (output?.value ?? []),
  );
  return history.map((operation) => {
    if (operation !== victim) return operation;
    if (operation.input.f === 'cas') return { ...operation, output: { ok: !operation.output!.ok } };
    return { ...operation, output: { value: values[random.int(values.length)] ?? null } };
  });
}

describe('histories of a correct store', () => {
  const sizes: readonly Omit<SimulationSettings, 'seed' | 'weights'>[] = [
    { operations: 2_000, clients: 10, keys: 2, unknownOutcomeShare: 0 },
    { operations: 2_000, clients: 10, keys: 2, unknownOutcomeShare: 0.01 },
    { operations: 2_000, clients: 20, keys: 5, unknownOutcomeShare: 0.05 },
    { operations: 300, clients: 5, keys: 1, unknownOutcomeShare: 0.05, values: 4 },
  ];

  test(
    'the online check finds the history of a correct store valid after every completion',
    { tags: ['deep'] },
    () => {
      for (const [seed, size] of sizes.entries()) {
        const history = simulate({
          ...size,
          seed,
          weights: { get: 5, put: 3, cas: 2, append: 0, delete: 1 },
        });
        const checker = online(kv());
        for (const event of eventsOf(history)) expect(checker.push(event)).toBeUndefined();
        const { verdict, keys } = checker.verdict();
        expect(verdict).toBe('valid');
        const completions = history.filter((operation) => operation.return !== Infinity).length;
        expect(keys.reduce((sum, { explained }) => sum + explained, 0)).toBe(completions);
      }
    },
  );

  const mixes: readonly SimulationSettings['weights'][] = [
    { get: 1, put: 1, cas: 0, append: 0, delete: 0 },
    { get: 3, put: 2, cas: 3, append: 0, delete: 1 },
    { get: 3, put: 1, cas: 1, append: 3, delete: 0 },
    { get: 2, put: 2, cas: 4, append: 1, delete: 1 },
  ];

  test('with one changed output, the online verdict matches the offline check and comes at the first invalid prefix', () => {
    let invalid = 0;
    for (let seed = 0; seed < caseCount(1000); seed++) {
      const random = new Random(seed);
      const history = mutate(
        simulate({
          seed,
          operations: 8 + random.int(40),
          clients: 2 + random.int(5),
          keys: 1,
          weights: pick(random, mixes),
          unknownOutcomeShare: pick(random, [0, 0.05, 0.15]),
          ...(random.int(2) === 0 && { values: 2 + random.int(4) }),
        }),
        random,
      );
      const checker = online(kv(), { chunk: pick(random, [1, 2, 4, 8, 16]) });
      const events = eventsOf(history);
      const at = events.findIndex((event) => checker.push(event) !== undefined);
      const failureContext = `seed ${seed}`;
      expect(checker.verdict().verdict, failureContext).toBe(checkOperations(kv(), history).verdict);
      if (at < 0) continue;
      invalid++;
      expect(checkOperations(kv(), operationsOf(events.slice(0, at + 1))).verdict, failureContext).toBe(
        'invalid',
      );
      expect(checkOperations(kv(), operationsOf(events.slice(0, at))).verdict, failureContext).toBe('valid');
    }
    expect(invalid).toBeGreaterThan(caseCount(200));
  });

  test('with a stale read, the online check reports the same verdict and completion as the offline check', () => {
    for (const [seed, size] of sizes.entries()) {
      const weights = { get: 1, put: 1, cas: 0, append: 0, delete: 0 };
      const stale = injectStaleRead(simulate({ ...size, seed, weights }), 0.5);
      if (!stale) continue;
      const checked = checkOperations(kv(), stale);
      const blocked = checked.partitions.flatMap((partition) => partition.blocked ?? []);
      const checker = online(kv());
      const violations = eventsOf(stale).flatMap((event) => checker.push(event) ?? []);
      expect(violations.map(({ operation }) => operation)).toEqual(blocked);
      expect(checker.verdict().verdict).toBe(checked.verdict);
    }
  });
});
