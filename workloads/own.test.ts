/** Tests workloads that a plan defines: on a system with its own operation names, and for every model. */
import { fileURLToPath } from 'node:url';
import { ILLEGAL, models } from 'porcupine-ts';
import { describe, expect, test } from 'vitest';
import { formatProblems, type Plan } from '../harness/plan/index.ts';
import { resolvePlan } from '../harness/plan/resolve.ts';
import { stringifyPlan } from '../harness/plan/stringify.ts';
import { simulate } from '../harness/run/plan/run-in-memory.ts';
import { createRandom } from '../nemesis/random.ts';
import { loadTestCatalogue } from './testing/plans.ts';
import { needsExplicitValues, ownWorkload, defaultFunctions, type OwnWorkload } from './own.ts';

const { catalogue, path } = await loadTestCatalogue(
  fileURLToPath(new URL('../dist/workloads/testing/one-stack.js', import.meta.url)),
);

function planOf(workload: string, bugs = ''): Plan {
  const text = `
system: { name: ${path}, bugs: [${bugs}] }
host: sim
workload: ${workload}
nemesis: [{ fault: partition, shape: clients, every: 2s, for: 600ms }]
time: 5s
seed: 1
`;
  const resolved = resolvePlan(text, 'p.yaml', {}, catalogue);
  if ('problems' in resolved) throw new Error(formatProblems(resolved.problems));
  return resolved.plan;
}

const STACK_WORKLOAD = '{ model: stack, functions: { push: { word: put, weight: 2 }, pop: { word: take } } }';

describe('a stack whose client names its operations put and take', () => {
  test('a correct stack is valid, and is drained at the end', { tags: ['deep'] }, async () => {
    const { verdict, checks } = await simulate(planOf(STACK_WORKLOAD));
    expect(verdict, JSON.stringify(checks)).toBe('valid');
  });

  test('a stack that pops the oldest element is invalid', async () => {
    const { verdict, checks } = await simulate(planOf(STACK_WORKLOAD, 'oldest-first'));
    expect(verdict, JSON.stringify(checks)).toBe('invalid');
    expect(checks.find(({ checker }) => checker === 'linearizable')?.verdict).toBe('invalid');
  });

  test('a plan with its own workload round-trips through YAML', () => {
    const plan = planOf(STACK_WORKLOAD);
    const reloaded = resolvePlan(stringifyPlan(plan), 'p.yaml', {}, catalogue);
    expect(reloaded).toEqual({ plan });
  });
});

test.each<[string, string]>([
  ['{ model: stack }', 'needs `push`, `pop`, which this system does not support'],
  ['{ model: stak }', 'did you mean `stack`?'],
  ['{ functions: { push: {} } }', 'missing field `model`'],
  ['{ name: kv, model: stack }', '`name` and `model` are mutually exclusive'],
  ['{ model: stack, functions: { pus: {} } }', 'did you mean `push`?'],
  ['{ model: stack, functions: { push: { value: item } } }', 'a string with the counter {n}'],
  ['{ model: multi-register, functions: { txn: {} } }', 'missing field `value`'],
  ['{}', 'missing field `name`'],
])('an invalid workload definition is rejected with the cause (%s: "%s")', (workload, expectedMessage) => {
  expect(() => planOf(workload)).toThrow(expectedMessage);
});

describe.each(
  Object.keys(models).filter((name) => name !== 'multi-register' && name !== 'versioned-register'),
)('%s', (model) => {
  const definition: OwnWorkload = { model, functions: defaultFunctions(model) };
  const workload = ownWorkload(definition);

  test('each operation that a custom workload generates is legal for the model if all earlier outcomes are unknown', () => {
    const generator = workload.generator({ keys: 2, ops: workload.functions }, createRandom(1));
    const { init, step } = workload.model!;
    const states = new Map<string | undefined, unknown>();
    const drawnFunctions = new Set<string>();
    for (let i = 0; i < 200; i++) {
      const invocation = generator.next(0);
      const { f, key } = invocation;
      drawnFunctions.add(f);
      const state = step(states.get(key) ?? init(), { ...invocation, process: 0 }, undefined);
      expect(state, JSON.stringify(invocation)).not.toBe(ILLEGAL);
      states.set(key, state);
      generator.completed?.(invocation, { type: 'ok' });
    }
    expect([...drawnFunctions].sort()).toEqual(
      Object.keys(models[model]!.functions)
        .filter((f) => f !== 'peek')
        .sort(),
    );
  });
});

test("generated values follow the plan's value specification", () => {
  const drawnWith = (value: OwnWorkload['functions'][string]['value']) => {
    const definition: OwnWorkload = { model: 'set', functions: { add: { weight: 1, value } } };
    const workload = ownWorkload(definition);
    const generator = workload.generator({ keys: 1, ops: workload.functions }, createRandom(3));
    return new Set(Array.from({ length: 100 }, () => generator.next(0).value));
  };
  expect(drawnWith(['a', 'b'])).toEqual(new Set(['a', 'b']));
  expect([...drawnWith({ min: 3, max: 5 })].sort()).toEqual([3, 4, 5]);
  expect(drawnWith('item-{n}')).toContain('item-100');
  expect(drawnWith(undefined)).toEqual(new Set(Array.from({ length: 100 }, (_, n) => n + 1)));
  expect(needsExplicitValues('multi-register', 'txn')).toBe(true);
});
