import { describe, expect, test } from 'vitest';
import type { Json, Op } from '../../history/op.ts';
import { runCheckerOnHistory } from '../testing/judge.ts';
import { NonVacuityChecker, type PlannedWorkload } from './non-vacuity.ts';

type Call = Pick<Op, 'f' | 'type' | 'error' | 'node'> & { readonly value?: Json };

const ok = (f: string, overrides: Partial<Call> = {}): Call => ({ f, type: 'ok', ...overrides });
const failed = (f: string, error: string, overrides: Partial<Call> = {}): Call => ({
  f,
  type: 'fail',
  error,
  ...overrides,
});
const BUSY_MACHINE_OP = {
  process: 'host',
  type: 'info',
  f: 'machine',
  value: { idle: 0, load: 9, processors: 2 },
} as const;
const PAUSE_FAULT_OPS = [
  { process: 'nemesis-0', type: 'invoke', f: 'pause.start' },
  { process: 'nemesis-0', type: 'ok', f: 'pause.start', value: { targets: ['n1'] } },
  { process: 'nemesis-0', type: 'invoke', f: 'pause.stop' },
  { process: 'nemesis-0', type: 'ok', f: 'pause.stop', value: { observed: true } },
] as const;

/** Checks a complete run on a busy machine. */
function check(calls: readonly Call[], workload: Partial<PlannedWorkload> = {}, okOps = 1, hasFault = false) {
  const history = [
    ...(hasFault ? PAUSE_FAULT_OPS : []),
    ...calls.flatMap(({ value, ...call }, process) => [
      { process, type: 'invoke' as const, f: call.f, ...(value !== undefined && { value }) },
      { process, ...call },
    ]),
    { process: 'runner', type: 'info', f: 'final-reads' } as const,
    BUSY_MACHINE_OP,
  ].map((op, index) => ({ ...op, index, time: index * 1e9 }));
  const planned = { isScripted: false, operations: Infinity, ...workload };
  return runCheckerOnHistory(new NonVacuityChecker({ okOps, faults: 0, workload: planned }), history);
}

describe('a function that never succeeded', () => {
  test('an operation type that never succeeded makes the run unknown, and its most common error is named', () => {
    const errors = ['timeout', 'HTTP 404 for request 1', 'HTTP 500', 'HTTP 404 for request 22'];
    const { verdict, summary } = check([ok('get'), ...errors.map((error) => failed('put', error))]);
    expect(verdict).toBe('unknown');
    expect(summary).toContain(
      'no put succeeded (0 of 4); most common error (2 of 4): HTTP 404 for request 1',
    );
  });

  test('an operation type that succeeded once does not make the run unknown', () => {
    expect(check([failed('put', 'timeout'), ok('put')]).verdict).toBe('valid');
  });

  test('a cas that always mismatches makes the run unknown, unless it was tried only a few times', () => {
    const mismatches = (times: number) =>
      check([ok('put'), ...Array<Call>(times).fill(failed('cas', 'mismatch'))]);
    expect(mismatches(10)).toMatchObject({
      verdict: 'unknown',
      summary: expect.stringContaining('no cas succeeded (0 of 10): 10 found an unexpected value'),
    });
    expect(mismatches(9)).toMatchObject({
      verdict: 'valid',
      warnings: [expect.stringContaining('no cas succeeded')],
    });
  });

  test('the run is unknown if only read-only transactions commit', () => {
    const read = ['r', 'x', null];
    const writing = { value: [read, ['append', 'x', 1]] };
    const calls = [ok('txn', { value: [read] }), failed('txn', 'read-only database', writing)];
    expect(check(calls).summary).toContain('no txn with an append succeeded (0 of 1)');
    expect(check([...calls, ok('txn', writing)]).verdict).toBe('valid');
  });

  test('an operation scripted in the plan that only mismatches, or fails after a fault, does not make the run unknown', () => {
    const scripted = { isScripted: true };
    expect(check([ok('put'), failed('cas', 'mismatch')], scripted).verdict).toBe('valid');
    const calls = [ok('get'), failed('put', 'timeout')];
    expect(check(calls, scripted).verdict).toBe('unknown');
    expect(check(calls, scripted, 1, true)).toMatchObject({
      verdict: 'valid',
      warnings: [expect.stringContaining('no put succeeded')],
    });
  });
});

describe('too few operations', () => {
  const fewCalls = [ok('put'), ok('put')];

  test("a run's shortage of operations is attributed to machine load if there is no other cause", () => {
    expect(check(fewCalls, {}, 10).summary).toContain('too busy');
  });

  test.each([
    ['errors', check([...fewCalls, ...Array<Call>(9).fill(failed('put', 'no quorum'))], {}, 10), 'no quorum'],
    ['a broken client', check([failed('put', 'no such module')], {}, 10), 'no such module'],
    ['the plan', check(fewCalls, { operations: 5 }, 10), 'allow only 5 operations'],
  ])(
    "a run's shortage of operations is not attributed to machine load if the cause is %s",
    (_, { summary, details }, cause) => {
      expect(summary).toContain(cause);
      expect(JSON.stringify(details)).not.toContain('too busy');
    },
  );
});

test('warnings name the nodes on which no operation succeeded', () => {
  const nodes = ['n1', 'n2', 'n3'];
  const on = (node: string): Call => ok('get', { node });
  expect(check(nodes.map(on), { nodes }).warnings).toBeUndefined();
  expect(check([on('n1'), failed('get', 'refused', { node: 'n2' })], { nodes })).toMatchObject({
    verdict: 'valid',
    warnings: [
      'no client operation went to n3; stale data there would not be seen',
      'no operation succeeded on n2; most common error on n2: refused',
    ],
  });
  expect(check([ok('get')], { nodes }).warnings).toEqual([
    expect.stringContaining('does not report which node'),
  ]);
});
