/**
 * Checks the proofs about elements of a set by enumeration, with a model that shares no code with the projections.
 *
 * @module-tag drawn
 */
import { expect, test } from 'vitest';
import { checkOperations } from '../check.ts';
import { ILLEGAL, type Model, type Operation } from '../model.ts';
import { caseCount } from '../testing/draws.ts';
import { hasOrderWith } from '../testing/optional-orders.ts';
import { Random } from '../testing/random.ts';
import { set } from './set.ts';

type Call = { readonly f: string; readonly value?: number };
type SetOperation = Operation<Call, { readonly value: boolean | readonly number[] }>;

const LENGTH = 90;

/** One of the last updates is lost. */
function historyOf(random: Random): SetOperation[] {
  const elements = new Set<number>();
  let lostFrom = LENGTH - 10 - random.int(20);
  return Array.from({ length: LENGTH }, (_, id) => {
    const f = ['add', 'remove', 'contains', 'read'][random.int(4)]!;
    const value = random.int(5);
    const isPresent = elements.has(value);
    const isChange = f === (isPresent ? 'remove' : 'add');
    const timesOut = random.int(25) === 0;
    if (isChange && id >= lostFrom) lostFrom = Infinity;
    else if (isChange && (!timesOut || random.int(2))) elements[isPresent ? 'delete' : 'add'](value);

    const operation = {
      id,
      process: id,
      input: f === 'read' ? { f } : { f, value },
      call: 2 * id - random.int(f === 'read' ? 24 : 4),
    };
    const result = f === 'read' ? [...elements] : f === 'contains' ? isPresent : isChange;
    return timesOut
      ? { ...operation, output: undefined, return: Infinity }
      : { ...operation, output: { value: result }, return: 2 * id + random.int(f === 'read' ? 4 : 7) };
  });
}

/** Returns whether the `needed` operations and some of the others have an order that is legal for `elements`. */
function hasOrder(
  history: readonly SetOperation[],
  needed: readonly number[],
  elements: readonly number[],
  end: number,
): boolean {
  const operations = history
    .filter(
      ({ id, call, input }) =>
        needed.includes(id) || (call <= end && /add|remove/.test(input.f) && elements.includes(input.value!)),
    )
    .filter((one) => one.return <= end || one.output?.value !== false)
    .map((one) => (one.return > end ? { ...one, output: undefined, return: Infinity } : one));
  const step = (
    state: readonly number[],
    { f, value }: Call,
    output: SetOperation['output'],
  ): readonly number[] | typeof ILLEGAL => {
    const result = output?.value;
    if (typeof result === 'object')
      return elements.every((one) => result.includes(one) === state.includes(one)) ? state : ILLEGAL;
    if (result === !(state.includes(value!) !== (f === 'add'))) return ILLEGAL;
    return f === 'contains'
      ? state
      : elements.filter((one) => (one === value ? f === 'add' : state.includes(one)));
  };
  return hasOrderWith({ init: (): readonly number[] => [], step }, operations, needed);
}

test('a proof about elements has no operation on another, holds whichever others took effect, and needs each of its own', () => {
  const random = new Random(1);
  const counts = { 0: 0, 1: 0, 2: 0 };
  for (let i = 0; i < caseCount(2000, 150); i++) {
    const history = historyOf(random);
    const model = set({ reportsChange: ['add', 'remove'] }) as Model;
    const { blocked, counterexample } = checkOperations(model, history, { counterexample: true })
      .partitions[0]!;
    if (counterexample === undefined) continue;

    const elements = counterexample.part?.match(/\d/g)!.map(Number) ?? [];
    counts[elements.length as 0 | 1 | 2]++;
    if (elements.length === 0) continue;
    const touched = counterexample.operations.flatMap(({ id }) => history[id]!.input.value ?? []);
    expect(elements, `history ${i}`).toEqual(expect.arrayContaining(touched));

    const end = history[blocked!]!.return;
    const needed = counterexample.earlier
      ? history
          .filter((one) => one.return <= end && [undefined, ...elements].includes(one.input.value))
          .map(({ id }) => id)
      : counterexample.operations.filter((one) => one.needed).map(({ id }) => id);
    expect(hasOrder(history, needed, elements, end), `history ${i}`).toBe(false);
    if (counterexample.earlier || !counterexample.minimal) continue;
    for (const spare of needed.filter((id) => id !== blocked))
      expect(
        hasOrder(
          history,
          needed.filter((id) => id !== spare),
          elements,
          end,
        ),
        `history ${i} without ${spare}`,
      ).toBe(true);
  }
  expect(counts[2]).toBeGreaterThan(0);
  expect(counts[1]).toBeGreaterThan(5 * counts[0]);
});

test.each([
  ['add', undefined],
  ['remove', 'element 7'],
])('after additions and one more %s, the proof of a lost element considers: %s', (f, part) => {
  const added = Array.from({ length: 50 }, (_, value) => value);
  const steps = [
    ...added.map((value) => [{ f: 'add', value }, {}]),
    [{ f, value: 0 }, {}],
    [{ f: 'read' }, { value: added.filter((one) => one !== 7 && (one > 0 || f === 'add')) }],
  ];
  const history = steps.map(([input, output], id) => ({
    id,
    process: 0,
    input,
    output,
    call: 2 * id,
    return: 2 * id + 1,
  }));
  const { counterexample } = checkOperations(set() as Model, history, { counterexample: true })
    .partitions[0]!;
  expect([counterexample!.part, counterexample!.operations.map(({ id }) => id)]).toEqual([part, [7, 51]]);
});
