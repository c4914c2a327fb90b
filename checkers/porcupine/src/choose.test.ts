import { describe, expect, test } from 'vitest';
import { checkOperations } from './check.ts';
import { algorithmsForSubhistory, chooseAlgorithms } from './choose.ts';
import { FirstToDecide } from './first-to-decide.ts';
import { Budget } from './budget.ts';
import { register } from './models/register.ts';
import type { RegisterInput, RegisterOutput } from './models/register.ts';
import { parseTimeline } from './testing/timeline.ts';

const staleReadHistory = parseTimeline<RegisterInput, RegisterOutput>(`write 1   |--|
                                                       write 2        |--|
                                                       read → 2            |--|
                                                       read → 1                 |--|`);

describe('the choice of linearizability algorithm', () => {
  test('a linearizability result names the algorithm that was chosen, and the reason', () => {
    const { partitions } = checkOperations(register(), staleReadHistory);
    expect(partitions[0]!.algorithm).toEqual({ name: 'zones', why: 'all written values are distinct' });
  });

  test.each(['general', 'jit', 'zones'] as const)(
    'the linearizability algorithm %s is used if the options request it',
    (name) => {
      const { verdict, partitions } = checkOperations(register(), staleReadHistory, { algorithm: name });
      expect(verdict).toBe('invalid');
      expect(partitions[0]).toMatchObject({ algorithm: { name, why: 'requested explicitly' }, blocked: 3 });
    },
  );

  test('requesting a linearizability algorithm that does not apply to the model gives unknown', () => {
    const { verdict, partitions } = checkOperations(register(), staleReadHistory, { algorithm: 'distinct' });
    expect(verdict).toBe('unknown');
    expect(partitions[0]!.reason).toMatchObject({ kind: 'inapplicable', explained: 0, completions: 4 });
  });

  test('a linearizability algorithm that cannot decide a history gives the reason', () => {
    const choices = [
      { name: 'zones', make: undecidingAlgorithm('values repeat'), why: 'requested explicitly' } as const,
    ];
    const decision = new FirstToDecide(choices, register(), { operations: staleReadHistory }, new Budget({}));
    expect(decision.run()).toEqual({ kind: 'undecided', why: 'zones: values repeat' });
  });

  test('an inapplicable linearizability algorithm falls back to the next one, and this is reported', () => {
    const choices = [
      { name: 'zones', make: undecidingAlgorithm('values repeat'), why: 'values are distinct' } as const,
      ...chooseAlgorithms('jit'),
    ];
    const decision = new FirstToDecide(choices, register(), { operations: staleReadHistory }, new Budget({}));
    expect(decision.run().kind).toBe('invalid');
    expect(decision.chosenAlgorithm).toMatchObject({
      name: 'jit',
      why: 'zones: values repeat; requested explicitly',
    });
  });

  test('prefixes of a history are checked with the chosen linearizability algorithm, with just-in-time search as the fallback', () => {
    expect(algorithmsForSubhistory(chooseAlgorithms('general')[0]!).map(({ name }) => name)).toEqual([
      'general',
      'jit',
    ]);
    expect(algorithmsForSubhistory(chooseAlgorithms('zones')[0]!).map(({ name }) => name)).toEqual([
      'zones',
      'jit',
    ]);
    expect(algorithmsForSubhistory(chooseAlgorithms('jit')[0]!).map(({ name }) => name)).toEqual(['jit']);
  });
});

function undecidingAlgorithm(reason: string): ReturnType<typeof chooseAlgorithms>[number]['make'] {
  return () => ({
    run: () => ({ kind: 'undecided', why: reason }),
    progress: () => ({ explainedCount: 0, longestLinearization: [] }),
  });
}
