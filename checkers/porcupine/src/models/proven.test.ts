import { describe, expect, test } from 'vitest';
import { checkOperations, checkPartitions, checkRecording, online } from '../custom/checks.ts';
import { mapModel } from '../custom/members.ts';
import { ILLEGAL, type Model, type Operation, type Verdict } from '../model.ts';
import { Recording } from '../recording.ts';
import { models } from './models.ts';
import { unprovenMembers } from './proven.ts';

type Call = readonly [f: string, argument?: unknown, result?: unknown];
type AnyModel = Model<
  unknown,
  { readonly f: string; readonly value?: unknown },
  { readonly value?: unknown }
>;
type History = readonly Operation<Parameters<AnyModel['step']>[1], { readonly value?: unknown }>[];

const builtIn = (name: string): AnyModel => models[name]!.make() as AnyModel;

const inSequence = (calls: readonly Call[]): History =>
  calls.map(([f, value, result], id) => ({
    id,
    process: 0,
    input: { f, value },
    output: { value: result },
    call: 2 * id,
    return: 2 * id + 1,
  }));

const CHECKS: Record<string, (model: AnyModel, history: History) => Verdict> = {
  checkOperations: (model, history) => checkOperations(model, history).verdict,
  checkPartitions: (model, operations) => checkPartitions(model, [{ label: '', operations }]).verdict,
  mapModel: (model, history) => checkOperations(mapModel(model), history).verdict,
  checkRecording(model, history) {
    const recording = new Recording(model);
    for (const operation of history) recording.add(operation);
    return checkRecording(recording).verdict;
  },
  online(model, history) {
    const checker = online(model);
    for (const { id, input, output } of history) {
      checker.push({ kind: 'call', id, process: 0, input });
      checker.push({ kind: 'return', id, output: output! });
    }
    return checker.verdict().verdict;
  },
};

function greatestFirst(): AnyModel {
  const base = builtIn('priority-queue');
  const negated = <Part extends { readonly value?: unknown } | undefined>(part: Part): Part =>
    typeof part?.value === 'number' ? { ...part, value: -part.value } : part;
  return { ...base, step: (state, input, output) => base.step(state, negated(input), negated(output)) };
}

function startingWith(name: string, f: string): AnyModel {
  const base = builtIn(name);
  return { ...base, init: () => base.step(base.init(), { f, value: 7 }, {}) };
}

function setWithSize(): AnyModel {
  const base = builtIn('set');
  const sizeOf = (state: unknown): number => base.describeState!(state).match(/\d+/g)?.length ?? 0;
  return {
    ...base,
    step(state, input, output) {
      if (input.f !== 'size') return base.step(state, input, output);
      return output === undefined || output.value === sizeOf(state) ? state : ILLEGAL;
    },
  };
}

function registerOfMaximum(): AnyModel {
  const base = builtIn('register');
  return {
    ...base,
    step: (state, input, output) =>
      input.f === 'write' ? Math.max(Number(state), Number(input.value)) : base.step(state, input, output),
  };
}

const both = (f: string): readonly Call[] => [
  [f, 5],
  [f, 1],
];

describe.each(Object.entries(CHECKS))('%s', (_, verdictOf) => {
  test.each([
    ['a queue of the greatest first', greatestFirst(), both('enqueue'), 'dequeue', 5, 1],
    ['a queue that starts full', startingWith('fifo-queue', 'enqueue'), both('enqueue'), 'dequeue', 7, 5],
    ['a stack that starts full', startingWith('stack', 'push'), [], 'pop', 7, null],
    ['a set that starts full', startingWith('set', 'add'), [], 'read', [7], []],
    ['a set with a size', setWithSize(), both('add'), 'size', 2, 0],
    ['a register of the maximum', registerOfMaximum(), both('write'), 'read', 5, 1],
  ])('%s is judged by its own rules', (_, model, calls, f, right, wrong) => {
    const withResult = (result: unknown) => verdictOf(model, inSequence([...calls, [f, undefined, result]]));

    expect([withResult(right), withResult(wrong)]).toEqual(['valid', 'invalid']);
  });
});

test.each(Object.keys(models))('a copy of %s keeps its hints only with its `init` and `step`', (name) => {
  const model = builtIn(name);
  const rewritten: AnyModel = { ...model, init: () => 0, step: (state) => state };
  const lost: readonly string[] = unprovenMembers(rewritten);
  const independent = /^(name|init|step|keyOf|partition|describe\w+)$/;

  expect(Object.keys(rewritten).filter((key) => !lost.includes(key) && !independent.test(key))).toEqual([]);
  expect(unprovenMembers({ ...model, name: 'copy' })).toEqual([]);
});

test('a copy whose `step` accepts the order of the original needs no search', () => {
  const base = builtIn('stack');
  const copy: AnyModel = { ...base, step: (state, input, output) => base.step(state, input, output) };
  const history = inSequence([...both('push'), ['pop', undefined, 1], ['pop', undefined, 5]]);

  expect(checkOperations(copy, history).partitions).toMatchObject([
    { verdict: 'valid', algorithm: { name: 'distinct' } },
  ]);
});
