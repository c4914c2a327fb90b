/** Tests models that have little more than `init` and `step`. */
import { expect, onTestFinished, test } from 'vitest';
import { checkOperations } from './check.ts';
import { ILLEGAL, type Model, type Operation } from './model.ts';
import { toModel } from './nondeterministic.ts';
import { isLinearizable } from './testing/brute-force.ts';
import { Random } from './testing/random.ts';
import { countWork } from './testing/work.ts';

/** The input 0 reads, and any other updates. */
interface ReadableModel<S> extends Model<S, number, number> {
  read(state: S): number;
}

function modelOf<S>(
  name: string,
  initial: S,
  update: (state: S, input: number) => S,
  read: (state: S) => number,
): ReadableModel<unknown> {
  const step = (state: S, input: number, output: number | undefined): unknown =>
    input !== 0 ? update(state, input) : output === undefined || output === read(state) ? state : ILLEGAL;
  return { name, init: () => initial, step, read };
}

const ON = {};
const OFF = {};
const sums = modelOf(
  'sums',
  [0, 0],
  ([a, b], n) => [a! + n, b! + n * n],
  ([a]) => a!,
);
const sumsWithEqual = {
  ...sums,
  name: 'sums with equal',
  equal: (a: unknown, b: unknown) => String(a) === String(b),
};

/** The reads at the positions for which `isWrong` holds are off by `error`. */
function historyOf(
  model: ReadableModel<unknown>,
  length: number,
  random: Random,
  isWrong: (id: number) => boolean,
  error = 1,
): Operation<number, number>[] {
  let state = model.init();
  return Array.from({ length }, (_, id) => {
    const input = isWrong(id) ? 0 : random.pick([0, 0, 1, 2, 3]);
    const output = model.read(state) + (isWrong(id) ? error : 0);
    state = model.step(state, input, undefined);
    return {
      id,
      process: id,
      input,
      output,
      call: id - random.int(3),
      return: id + random.int(3) + id / length,
    };
  });
}

test.each([
  sums,
  modelOf(
    'the oldest of a Set',
    new Set<number>(),
    (set, n) => new Set(set).add(n),
    ([first]) => first ?? 0,
  ),
  modelOf(
    'the newest of a Map',
    new Map<number, number>(),
    (map, n) => new Map(map).set(n, 0),
    (map) => [...map.keys()].at(-1) ?? 0,
  ),
  modelOf<() => number>(
    'a closure',
    () => 0,
    (_, n) => () => n,
    (get) => get(),
  ),
  modelOf(
    'two empty constants',
    OFF,
    (_, n) => (n === 1 ? OFF : ON),
    (state) => Number(state === ON),
  ),
])('verdicts agree with brute force for $name', (model) => {
  const random = new Random(1);
  const verdicts = Array.from({ length: 100 }, () => {
    const history = historyOf(model, 7, random, (id) => id === 4, random.int(2)).map((one) =>
      random.int(8) === 0 ? { ...one, output: undefined, return: Infinity } : one,
    );
    const { verdict } = checkOperations(model, history);
    expect(verdict).toBe(isLinearizable(model, history) ? 'valid' : 'invalid');
    return verdict;
  });
  expect(new Set(verdicts).size).toBe(2);
});

test.each([sums, sumsWithEqual])(
  'a late violation of $name is explained with bounded work',
  { tags: ['deep'] },
  (model) => {
    expect(
      checkOperations(
        model,
        historyOf(model, 500, new Random(1), () => false),
      ).verdict,
    ).toBe('valid');
    const history = historyOf(model, 500, new Random(1), (id) => id === 400, -50);
    const work = countWork(model, (counted) => {
      const { counterexample } = checkOperations(counted, history, { counterexample: true }).partitions[0]!;
      expect(counterexample!.inFlight).toContainEqual({ id: 400, step: 'illegal' });
      const before = history
        .slice(0, 400)
        .reduce((state, { input }) => model.step(state, input, undefined), model.init());
      const [lowest] = counterexample!.configurations.map(({ state }) => model.read(JSON.parse(state)));
      expect(Math.abs(lowest! - model.read(before))).toBeLessThan(15);
    });
    expect(work).toBeLessThan(1_500_000);
  },
);

function useManualClock(): { ms: number } {
  const clock = { ms: 0 };
  const { now } = performance;
  performance.now = () => clock.ms;
  onTestFinished(() => void (performance.now = now));
  return clock;
}

test.each(['auto', 'general'] as const)(
  '%s stops within one step of the timeout, whenever steps become slow',
  (algorithm) => {
    const clock = useManualClock();
    for (let fastSteps = 0; fastSteps < 600; fastSteps += 13) {
      let steps = (clock.ms = 0);
      const step: typeof sums.step = (...values) => {
        if (steps++ >= fastSteps) clock.ms += 300;
        return sums.step(...values);
      };
      const history = historyOf(sums, 20, new Random(1), (id) => id === 15, 99 * (fastSteps % 2));
      checkOperations({ ...sums, step }, history, { algorithm, timeout: 1000, counterexample: true });
      expect(clock.ms).toBeLessThanOrEqual(1200);
    }
  },
);

test('the timeout interrupts a step of a nondeterministic model whose states double', () => {
  const clock = useManualClock();
  const step = (state: number): number[] => {
    clock.ms++;
    return [2 * state, 2 * state + 1];
  };
  const history = historyOf(sums, 40, new Random(1), () => false);
  const { partitions } = checkOperations(toModel({ name: 'doubling', init: () => [1], step }), history, {
    timeout: 1000,
  });
  expect([partitions[0]!.reason?.kind, clock.ms]).toEqual(['timeout', 1001]);
});
