/** The options that a check gets from a plan or a request, and those that it suggests afterwards. */
import { describe, expect, test } from 'vitest';
import { register, type Model } from 'porcupine-ts';
import { LinearizabilityChecker } from '../../checkers/linearizable/linearizable.ts';
import type { Verdict } from '../../checkers/types.ts';
import { workloads } from '../../workloads/index.ts';
import { planFrom, SMALL_PLAN } from '../campaign/workers/fixtures/plans.ts';
import type { Plan } from '../plan/index.ts';
import { planJudgeOptions } from './plan-options.ts';
import { requestedCheckLimits, type CheckRequest } from './prepare.ts';
import { describeSuggestion, suggestRecheck } from './recheck.ts';

const PLAN = planFrom(SMALL_PLAN);
const requiring = (fields: object): Partial<Plan> => ({ require: { ...PLAN.require, ...fields } });

test.each<[option: string, change: Partial<Plan>, usual: unknown, changed: unknown]>([
  ['level', { isolation: 'serializable' }, undefined, 'serializable'],
  ['isTimeoutDefault', { checkTimeout: 5 }, true, false],
  ['goals', requiring({ availability: 0.9 }), undefined, { availability: 0.9 }],
  ['require.lanes', requiring({ faults: 'some' }), undefined, 'some'],
  ['require.marks', requiring({ marks: ['leader'] }), undefined, ['leader']],
  ['require.workload.isScripted', { workload: { ...PLAN.workload, operations: [] } }, false, true],
  ['require.workload.nodes', { host: 'netns' }, undefined, ['n1', 'n2', 'n3']],
])('a plan decides the option %s', (option, change, ...expected) => {
  const valueIn = (plan: Plan): unknown =>
    option
      .split('.')
      .reduce<object>(
        (value, name) => Reflect.get(value, name) as object,
        planJudgeOptions(plan, { name: 'kv' }, workloads['kv']!),
      );
  expect([PLAN, { ...PLAN, ...change }].map(valueIn)).toEqual(expected);
});

test.each([
  [true, true, false, undefined],
  [false, true, false, { deadline: Infinity }],
  [true, false, false, { memory: 9 }],
  [true, false, true, {}],
])(
  'with the default time (%s), the default memory (%s) and a model (%s), the limits of the whole check are %o',
  (isTimeoutDefault, isMemoryDefault, hasModel, limits) => {
    const request = { timeout: Infinity, memory: 9, isTimeoutDefault, isMemoryDefault } as CheckRequest;
    expect(
      requestedCheckLimits(request, { model: hasModel ? { value: 'kv', from: 'plan' } : undefined }),
    ).toEqual(limits);
  },
);

describe('the option that would change a verdict', () => {
  type Step = [f: string, value: unknown, result?: unknown];

  /** The last step is the one that no order allows. */
  async function suggestion(
    steps: readonly Step[],
    change: object,
    verdict: Verdict = 'invalid',
    rechecked: Verdict = 'valid',
  ) {
    const interpretation = {
      model: { value: 'register' },
      initial: { from: 'default' },
      nilReads: { value: 'initial' },
      failedCas: { value: 'observed' },
      mayNilBeUnknown: true,
      ...change,
    };
    const operations = steps.map(([f, value, result], invoke) => ({
      f,
      value,
      result,
      invoke,
      outcome: 'known',
    }));
    const checks = [
      {
        checker: 'linearizable',
        verdict,
        details: { keys: [{ counterexample: { operations, blocked: steps.length - 1 } }] },
      },
    ];
    return (
      await suggestRecheck(interpretation as never, { verdict, checks } as never, async () => rechecked)
    )?.option;
  }
  const READ: Step = ['read', 5, 5];
  const NIL_READ: Step = ['get', null, null];
  const MISMATCH: Step = ['cas', [5, 6], false];
  const IGNORES_NIL = { nilReads: { value: 'unknown' } };

  test.each<[steps: Step[], change: object, option: string | undefined]>([
    [[['write', 1], READ], {}, '--init 5'],
    [[['get', 5, 5]], {}, '--init 5'],
    [[['cas', [5, 6], true]], {}, '--init 5'],
    [[['write', [1, 5]], READ], {}, '--init 5'],
    [[['write', 5, null], READ], {}, undefined],
    [[['cas', [1, 5], true], READ], {}, undefined],
    [[READ], { initial: { from: 'option' } }, undefined],
    [[READ], { model: { value: 'counter' } }, undefined],
    [[READ], { isFaultlineRun: true }, undefined],
    [[NIL_READ], {}, '--nil-reads unknown'],
    [[NIL_READ], { mayNilBeUnknown: false }, undefined],
    [[NIL_READ], IGNORES_NIL, undefined],
    [[MISMATCH], {}, '--failed-cas dropped'],
    [[MISMATCH], { failedCas: { value: 'mismatch' } }, undefined],
  ])('for the violation %j with %j is %s', async (steps, change, option) => {
    expect(await suggestion(steps, change)).toBe(option);
  });

  test.each<[verdict: Verdict, change: object, rechecked: Verdict, option: string | undefined]>([
    ['valid', IGNORES_NIL, 'invalid', '--nil-reads initial'],
    ['valid', IGNORES_NIL, 'unknown', undefined],
    ['valid', IGNORES_NIL, 'valid', undefined],
    ['valid', {}, 'invalid', undefined],
    ['unknown', {}, 'valid', undefined],
  ])('that is %s with %j, and would be %s, is %s', async (verdict, change, rechecked, option) => {
    expect(await suggestion([READ], change, verdict, rechecked)).toBe(option);
  });
});

test.each([
  [0, '--init -1'],
  [5000, undefined],
])(
  'after %i writes of a long history, an unwritten value leads to a recheck with %s',
  async (position, option) => {
    const checker = new LinearizabilityChecker(register() as Model);
    checker.push({ index: 0, time: 0, process: 'nemesis', type: 'ok', f: 'heal' });
    for (let at = 0, index = 1; at < 6000; at++) {
      const call = at === position ? { f: 'read', value: -1 } : { f: 'write', value: at };
      for (const type of ['invoke', 'ok'] as const)
        checker.push({ index, time: index++, process: 0, type, ...call });
    }
    const interpretation = { model: { value: 'register' }, initial: { from: 'default' }, failedCas: {} };
    const judged = { verdict: 'invalid', checks: [await checker.finish()] };

    const found = await suggestRecheck(interpretation as never, judged as never, async () => 'valid');
    expect(found?.option).toBe(option);
  },
);

test.each([
  [10, 1, '--nil-reads unknown it is valid'],
  [6000, 0, '--nil-reads unknown it may be valid'],
])('a stale read of nil after %i writes takes %i rechecks', async (writes, expectedRechecks, hint) => {
  const checker = new LinearizabilityChecker(register() as Model);
  for (let at = 0, index = 0; at <= writes; at++) {
    const call = at === writes ? { f: 'read', value: null } : { f: 'write', value: at };
    for (const type of ['invoke', 'ok'] as const)
      checker.push({ index, time: index++, process: 0, type, ...call });
  }
  const interpretation = {
    initial: {},
    nilReads: { value: 'initial' },
    mayNilBeUnknown: true,
    failedCas: {},
  };
  const judged = { verdict: 'invalid', checks: [await checker.finish()] };

  let rechecks = 0;
  const found = await suggestRecheck(
    interpretation as never,
    judged as never,
    async () => (rechecks++, 'valid'),
  );
  expect([rechecks, describeSuggestion(found!)]).toEqual([expectedRechecks, expect.stringContaining(hint)]);
});
