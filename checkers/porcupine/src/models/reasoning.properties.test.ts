/**
 * Compares the models that have projections with the same models without hints, on histories that are long enough for windows
 * and for proofs by projection.
 *
 * @module-tag drawn
 */
import { expect, test } from 'vitest';
import { Budget } from '../budget.ts';
import { checkOperations } from '../check.ts';
import { historyPrefix } from '../counterexample/prefix.ts';
import { fewestExplainingOperations } from '../counterexample/search.ts';
import type { Model, Operation } from '../model.ts';
import { caseCount } from '../testing/draws.ts';
import { Random } from '../testing/random.ts';
import { SHORTCUTS, withoutHints } from '../testing/shortcuts.ts';
import { atomicCounter } from './atomic-counter.ts';
import { multiRegister } from './multi-register.ts';

const LENGTH = 60;

/** Returns a call, and a function that performs it. A wrong call returns an arbitrary value. */
type Draw = () => readonly [input: object, perform: (isWrong: boolean) => unknown];

function registers(random: Random): Draw {
  const state: Record<string, unknown> = { x: 1 };
  const anyValue = () => [null, 1, 2, 3][random.int(4)];
  return () => {
    const steps = Array.from({ length: 1 + random.int(3) }, () =>
      random.int(2) ? ['r', 'xy'[random.int(2)]!, null] : ['w', 'xy'[random.int(2)]!, anyValue()],
    ) as [string, string, unknown][];
    const perform = (isWrong: boolean) =>
      steps.map(([f, key, value]) => [
        f,
        key,
        f === 'w' ? (state[key] = value) : isWrong ? anyValue() : (state[key] ?? null),
      ]);
    return [{ f: 'txn', value: steps }, perform];
  };
}

function counting(random: Random): Draw {
  const returnsOld = { add: random.int(2), inc: random.int(2), dec: random.int(2), read: 0 };
  let sum = 0;
  return () => {
    const f = (['inc', 'inc', 'dec', 'add', 'read'] as const)[random.int(5)]!;
    const amount = { add: random.int(3), inc: 1, dec: -1, read: 0 }[f];
    const perform = (isWrong: boolean) =>
      (sum += amount) - returnsOld[f] * amount + (isWrong ? random.int(13) - 6 : 0);
    return [{ f, ...(f === 'add' && { value: amount }) }, perform];
  };
}

function historyOf(draw: Draw, random: Random, wrong: number): Operation[] {
  return Array.from({ length: LENGTH }, (_, id) => {
    const [input, perform] = draw();
    const times = { id, process: id, input, call: 2 * id - random.int(4), return: 2 * id + random.int(4) };
    if (random.int(20) > 0) return { ...times, output: { value: perform(id === wrong) } };
    if (random.int(2)) perform(false);
    return { ...times, output: undefined, return: Infinity };
  });
}

/** Some histories record the values that were read in the call, and no result. */
function withResultAsArgument(operation: Operation): Operation {
  return operation.output
    ? { ...operation, input: { f: 'txn', ...operation.output }, output: {} }
    : operation;
}

function onlyOn(key: string, { input, output, ...rest }: Operation): Operation {
  const own = (holder: unknown) => (holder as { value: string[][] }).value.filter((step) => step[1] === key);
  return { ...rest, input: { f: 'txn', value: own(input) }, output: output && { value: own(output) } };
}

test.each([
  ['multi-register', multiRegister({ initial: { x: 1 } }) as Model, registers],
  [
    'multi-register that ignores reads of null',
    multiRegister({ initial: { x: 1 }, nullReads: 'unknown' }) as Model,
    registers,
  ],
  ['atomic-counter', atomicCounter() as Model, counting],
])('%s', { timeout: 600_000 }, (_, model, store) => {
  const random = new Random(1);
  const counts = { valid: 0, refuted: 0, proved: 0 };
  for (let i = 0; i < caseCount(400, 40); i++) {
    const history = historyOf(store(random), random, LENGTH - 1 - random.int(20));
    const expected = checkOperations(withoutHints(model), history, { longest: false }).verdict;
    const { verdict, blocked, counterexample } = checkOperations(model, history, { counterexample: true })
      .partitions[0]!;
    expect(verdict, `history ${i}`).toBe(expected);

    const isRefuted = SHORTCUTS.projections(model, history) === 'invalid';
    expect(isRefuted && expected === 'valid', `history ${i} is refuted`).toBe(false);
    if (model.name === 'multi-register' && expected === 'valid')
      expect(SHORTCUTS.projections(model, history.map(withResultAsArgument)), `history ${i}`).not.toBe(
        'invalid',
      );
    counts.valid += Number(expected === 'valid');
    counts.refuted += Number(isRefuted);
    if (counterexample?.part === undefined) continue;

    counts.proved++;
    const needed = new Set(counterexample.operations.filter((one) => one.needed).map(({ id }) => id));
    const prefix = historyPrefix(model, history, history[blocked!]!);
    const key = /^register "(.)"$/.exec(counterexample.part)?.[1];
    const considered = prefix.map((one) =>
      key ? onlyOn(key, one) : needed.has(one.id) ? one : { ...one, output: undefined },
    );
    expect(
      fewestExplainingOperations(model, considered, needed, new Budget({})),
      `proof ${i}`,
    ).toBeUndefined();
  }
  expect(Math.min(...Object.values(counts))).toBeGreaterThan(3);
});
