import { expect, test } from 'vitest';
import { Budget } from '../budget.ts';
import { checkOperations } from '../check.ts';
import { kv } from '../models/kv.ts';
import { isLinearizable } from '../testing/brute-force.ts';
import { Random } from '../testing/random.ts';
import { simulate, type KvOperation } from '../testing/simulate.ts';
import { countWork } from '../testing/work.ts';
import { compile, keptOperations } from './compile.ts';
import { findUnsuppliedState } from './supply.ts';

function proofOf(history: readonly KvOperation[]): readonly KvOperation[] | undefined {
  const compiled = compile(kv(), history, new Budget({}));
  return findUnsuppliedState(compiled)?.map((at) => keptOperations(compiled)[at]!);
}

function randomHistory(random: Random): KvOperation[] {
  const value = (): number | null => random.pick([null, 1, 2]);
  return Array.from({ length: 2 + random.int(6) }, (_, id) => {
    const call = random.int(10);
    const step = random.pick<Pick<KvOperation, 'input' | 'output'>>([
      { input: { f: 'get' }, output: { value: value() } },
      { input: { f: 'put', value: value() }, output: {} },
      {
        input: { f: 'cas', value: [value(), value()] },
        output: random.pick([{ ok: true }, { ok: false }, undefined]),
      },
    ]);
    const operation = { id, process: id, call, return: call + random.int(4), ...step };
    return random.int(4) === 0 ? { ...operation, output: undefined, return: Infinity } : operation;
  });
}

function compareWithBruteForce(count: number): void {
  const random = new Random(count);
  let invalid = 0;
  let proven = 0;
  for (let i = 0; i < count; i++) {
    const history = randomHistory(random);
    if (!isLinearizable(kv(), history)) invalid++;
    const proof = proofOf(history);
    if (proof === undefined) continue;
    proven++;
    const part = history.filter((one) => proof.includes(one) || random.int(2) === 0);
    if (isLinearizable(kv(), history) || isLinearizable(kv(), part)) expect.fail(JSON.stringify(history));
  }
  expect(proven).toBeGreaterThan(0.7 * invalid);
}

test('brute force confirms each proof, also without some other operations', () =>
  compareWithBruteForce(1000));
test('brute force confirms the proofs of many histories', { tags: ['deep'] }, () =>
  compareWithBruteForce(100_000),
);

/** Returns sequential operations from `start` on. `w1?` is a write of unknown outcome. */
function sequence(text: string, start: number): KvOperation[] {
  return text.split(' ').map(([f, digit, unknown], at) => ({
    id: start + at,
    process: start + at,
    call: start + at,
    return: unknown ? Infinity : start + at,
    input: f === 'w' ? { f: 'put', value: `v${digit}` } : { f: 'get' },
    output: unknown ? undefined : f === 'w' ? {} : { value: `v${digit}` },
  }));
}

test.each([
  ['a value that nobody wrote', 'r9', 1],
  ['a value that is written later', 'r9 w9', 1],
  ['an overwritten value', 'w9 w8 r9', 3],
  ['a value whose write of unknown outcome is used up', 'w9? r9 w8 r9', 5],
])('%s is found and explained among few values and many timeouts', (_, ending, size) => {
  const weights = { get: 1, put: 1, cas: 1, append: 0, delete: 0 };
  const busy = simulate({
    seed: 1,
    operations: 400,
    clients: 20,
    keys: 1,
    values: 5,
    weights,
    unknownOutcomeShare: 0.1,
  });
  const last = sequence(ending, 1e6).map((one) => ({
    ...one,
    input: { ...one.input, key: busy[0]!.input.key! },
  }));
  const work = countWork(kv(), (model) => {
    const [result] = checkOperations(model, [...busy, ...last], { counterexample: true }).partitions;
    expect(result).toMatchObject({
      verdict: 'invalid',
      blocked: last.findLast(({ input }) => input.f === 'get')!.id,
    });
    expect(result!.counterexample!.operations.length).toBeLessThanOrEqual(size);
  });
  expect(work).toBeLessThan(200_000);
});
