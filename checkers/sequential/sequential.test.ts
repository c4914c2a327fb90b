/** @module-tag drawn */
import * as fc from 'fast-check';
import { ILLEGAL, kv, register, type Model } from 'porcupine-ts';
import { describe, expect, test } from 'vitest';
import { type Json, type Op } from '../../history/op.ts';
import { findOrder, type ObjectOperation } from './sequential-search.ts';
import { SequentialConsistencyChecker, type SequentialDetails } from './sequential.ts';
import { runCheckerOnHistory } from '../testing/judge.ts';
import { parseOps } from '../testing/ops.ts';
import { arbitraryCalls, simulate, formatHistory, type ApplyOperation } from '../testing/simulate.ts';
import { hasLegalOrder, precedesInProcess, operationsOf, type StepFunction } from '../testing/some-order.ts';
import { caseCount } from '../../testing/same-draws.ts';

const STALE_READ = `0 0 invoke write x 1
               1 0 ok     write x
               2 1 invoke read x
               3 1 ok     read x null`;

const REORDERED_APPENDS = `0 0 invoke append x "a"
                 1 0 ok     append x
                 2 1 invoke append x "b"
                 3 1 ok     append x
                 4 2 invoke get x
                 5 2 ok     get x "ba"`;

const cases: readonly [name: string, history: string, verdict: string, summary: RegExp][] = [
  [
    'valid: linearizable',
    `0 0 invoke write x 1
     1 0 ok     write x
     2 1 invoke read x
     3 1 ok     read x 1`,
    'valid',
    /2 operations of 2 processes are sequentially consistent/,
  ],
  ['valid: a stale read', STALE_READ, 'valid', /2 operations/],
  [
    'invalid: a stale read of what the process itself wrote',
    `0 0 invoke write x 1
     1 0 ok     write x
     2 0 invoke read x
     3 0 ok     read x null`,
    'invalid',
    /on key "x": no order of the updates fits read x → null \(op 2\)/,
  ],
  [
    'invalid: a process sees time go backward',
    `0 0 invoke write x 1
     1 0 ok     write x
     2 1 invoke read x
     3 1 ok     read x 1
     4 1 invoke read x
     5 1 ok     read x null`,
    'invalid',
    /on key "x"/,
  ],
  [
    'invalid: each key alone has an order, both together have none',
    `0 0 invoke write x 1
     1 0 ok     write x
     2 1 invoke write y 1
     3 1 ok     write y
     4 0 invoke read y
     5 0 ok     read y null
     6 1 invoke read x
     7 1 ok     read x null`,
    'invalid',
    /^not .*consistent: no order .* fits read x → null \(op 6\), read y → null \(op 4\)/,
  ],
  [
    'invalid: two processes see two writes in different orders',
    `0 0 invoke write x 1
     1 0 ok     write x
     2 1 invoke write x 2
     3 1 ok     write x
     4 2 invoke read x
     5 2 ok     read x 1
     6 3 invoke read x
     7 3 ok     read x 2
     8 2 invoke read x
     9 2 ok     read x 2
     10 3 invoke read x
     11 3 ok     read x 1`,
    'invalid',
    /on key "x"/,
  ],
  [
    'invalid: a read of a value that was never written',
    `0 0 invoke read x
     1 0 ok     read x 7`,
    'invalid',
    /no operation produces the state that read.*7.* \(op 0\) requires/,
  ],
  [
    'invalid: a read of the value of a failed write',
    `0 0 invoke write x 7
     1 0 fail   write x
     2 0 invoke read x
     3 0 ok     read x 7`,
    'invalid',
    /no operation produces/,
  ],
  [
    'valid: a write of unknown outcome, seen by one before another did not',
    `0 0 invoke write x 7
     1 0 info   write x
     2 1 invoke read x
     3 1 ok     read x 7
     4 2 invoke read x
     5 2 ok     read x null`,
    'valid',
    /3 operations/,
  ],
  [
    'invalid: a write of unknown outcome, seen and then unseen',
    `0 0 invoke write x 7
     1 0 info   write x
     2 1 invoke read x
     3 1 ok     read x 7
     4 1 invoke read x
     5 1 ok     read x null`,
    'invalid',
    /on key "x"/,
  ],
  [
    'invalid: a cas that failed though nothing else can have been there',
    `0 0 invoke cas x [null,1]
     1 0 fail   cas x !mismatch`,
    'invalid',
    /on key "x"/,
  ],
  ['unknown: a malformed history', '0 0 ok read x', 'unknown', /malformed history/],
  ['unknown: an empty history', '', 'unknown', /no operation/],
];

describe('sequential', () => {
  test.each(cases)(
    "the sequential-consistency check requires one legal order of all operations that keeps each process's order (%s)",
    (_, history, verdict, summary) => {
      const result = runCheckerOnHistory(new SequentialConsistencyChecker(register()), parseOps(history));
      expect(result, history).toMatchObject({ checker: 'sequential', verdict });
      expect(result.summary).toMatch(summary);
    },
  );

  test('the sequential-consistency check gives unknown if the search is too large', () => {
    const { verdict, summary } = runCheckerOnHistory(
      new SequentialConsistencyChecker(kv(), { configurations: 0 }),
      parseOps(REORDERED_APPENDS),
    );
    expect({ verdict, summary }).toEqual({
      verdict: 'unknown',
      summary:
        'no verdict: the search stopped after 0 configurations; the longest order found has 0 operations; record fewer operations or clients',
    });
  });

  test('the sequential-consistency check orders a stale read before the write that it missed', () => {
    const { details } = runCheckerOnHistory(
      new SequentialConsistencyChecker(register()),
      parseOps(STALE_READ),
    );
    expect(details).toMatchObject({ by: 'search', order: [2, 0], operations: 2, keys: 1, processes: 2 });
  });

  test('the sequential-consistency check orders appends by their results', () => {
    const { verdict, details } = runCheckerOnHistory(
      new SequentialConsistencyChecker(kv()),
      parseOps(REORDERED_APPENDS),
    );
    expect({ verdict, details }).toMatchObject({
      verdict: 'valid',
      details: { by: 'search', order: [2, 0, 4] },
    });
  });
});

type Registers = { readonly [key: string]: Json };

const applyToRegisters: ApplyOperation<Registers> = (state, f, value, key = '') => {
  const currentValue = state[key] ?? null;
  if (f === 'read') return [state, currentValue];
  if (f === 'write') return [{ ...state, [key]: value! }, undefined];
  const [expected, next] = value as readonly Json[];
  return expected === currentValue ? [{ ...state, [key]: next! }, true] : [state, false];
};

/** A reference implementation of registers, independent of the models and their hints. */
const step: StepFunction<Registers> = (state, { f, key, value }, output) => {
  const [after, answer] = applyToRegisters(state, f, value, key);
  if (output === undefined || answer === undefined) return after;
  return answer === (f === 'cas' ? output.ok : output.value) ? after : ILLEGAL;
};

const randomCalls = arbitraryCalls(
  {
    read: fc.constant(undefined),
    write: fc.nat(2),
    cas: fc.tuple(fc.option(fc.nat(2)), fc.nat(2)).map((pair): Json => pair),
  },
  9,
  ['x', 'y'],
);

/** Generates register histories in which a read may return a random value instead of the stored one. */
function histories(answers: fc.Arbitrary<Json | undefined>): fc.Arbitrary<Op[]> {
  return fc
    .tuple(randomCalls, fc.array(answers, { minLength: 9, maxLength: 9 }))
    .map(([{ calls, schedule }, read]) => {
      let reads = 0;
      const apply: ApplyOperation<Registers> = (state, f, value, key) => {
        const [after, answer] = applyToRegisters(state, f, value, key);
        return f === 'read' ? [after, read[reads++] ?? answer] : [after, answer];
      };
      return simulate<Registers>({}, apply, calls, schedule).map(withCasMismatchAsFailure);
    });
}

/** Records a cas that found another value as a failure with the error `mismatch`, as histories do. */
function withCasMismatchAsFailure(op: Op): Op {
  if (op.f !== 'cas' || op.type !== 'ok') return op;
  const { value, ...rest } = op;
  return value === true ? rest : { ...rest, type: 'fail', error: 'mismatch' };
}

const processProgram = fc.record({
  calls: fc.array(
    fc.record({
      f: fc.constantFrom('read', 'read', 'write', 'write', 'cas'),
      key: fc.constantFrom('x', 'y'),
      value: fc.option(fc.constantFrom(1, 2)),
      next: fc.constantFrom(1, 2),
      matched: fc.boolean(),
    }),
    { minLength: 1, maxLength: 4 },
  ),
  lastIsKnown: fc.boolean(),
});

/** Histories in which each process performs all its operations before the next process starts. */
const serialHistories = fc.array(processProgram, { minLength: 2, maxLength: 3 }).map((programs): Op[] =>
  programs
    .flatMap(({ calls, lastIsKnown }, process) =>
      calls.flatMap(({ f, key, value, next, matched }, at): Omit<Op, 'index' | 'time'>[] => {
        const call = { process, f, key };
        const argument = f === 'cas' ? [value, next] : next;
        const invoke = { ...call, type: 'invoke' as const, ...(f !== 'read' && { value: argument }) };
        if (!lastIsKnown && at === calls.length - 1) return [invoke, { ...call, type: 'info' }];
        if (f === 'cas' && !matched) return [invoke, { ...call, type: 'fail', error: 'mismatch' }];
        return [invoke, { ...call, type: 'ok', ...(f === 'read' && { value }) }];
      }),
    )
    .map((op, index) => ({ ...op, index, time: index })),
);

function isSequential(history: readonly Op[]): boolean {
  return hasLegalOrder<Registers>({}, step, operationsOf(history, ['read']), precedesInProcess);
}

describe('properties of sequential', () => {
  const runs = { numRuns: caseCount(1000, 33) };

  /** Asserts that the verdict agrees with brute force, and counts which method decided it. */
  function agrees(history: readonly Op[], count: Map<string, number>): void {
    fc.pre(operationsOf(history, ['read']).length > 0);
    const { verdict, details } = runCheckerOnHistory(new SequentialConsistencyChecker(register()), history);
    expect(verdict, formatHistory(history)).toBe(isSequential(history) ? 'valid' : 'invalid');
    const { by } = details as SequentialDetails;
    const decided = `${verdict} by ${typeof by === 'string' ? by : 'one key'}`;
    count.set(decided, (count.get(decided) ?? 0) + 1);
  }

  test('the sequential-consistency check gives invalid exactly when brute force finds no valid order', async () => {
    const count = new Map<string, number>();
    const some = fc.option(fc.nat(2), { nil: undefined, freq: 3 });
    await fc.assert(
      fc.property(histories(some), (history) => agrees(history, count)),
      runs,
    );
    expect(count.get('invalid by one key')).toBeGreaterThan(caseCount(50));
    expect(count.get('valid by linearizability')).toBeGreaterThan(caseCount(100));
  });

  test('the sequential-consistency check gives invalid exactly when brute force finds no valid order, ignoring real time', async () => {
    const count = new Map<string, number>();
    await fc.assert(
      fc.property(serialHistories, (history) => agrees(history, count)),
      // About one history in 180 is found invalid by the search, so this many runs always give more than five.
      { numRuns: caseCount(5000, 166) },
    );
    expect(count.get('valid by search')).toBeGreaterThan(caseCount(100));
    if (caseCount(5000, 166) === 5000) expect(count.get('invalid by search')).toBeGreaterThan(5);
  });

  test('the order that the sequential-consistency check reports for a valid history is legal', async () => {
    await fc.assert(
      fc.property(serialHistories, (history) => {
        const { verdict, details } = runCheckerOnHistory(
          new SequentialConsistencyChecker(register()),
          history,
        );
        const { order } = (details ?? { order: null }) as SequentialDetails;
        fc.pre(verdict === 'valid' && order !== null);
        const operations = operationsOf(history, ['read']);
        const inOrder = order!.map((id) => operations.find((operation) => operation.id === id)!);
        const missing = operations.filter(({ id }) => !order!.includes(id));
        expect(missing.every((operation) => operation.return === Infinity)).toBe(true);
        expect(
          hasLegalOrder<Registers>({}, step, inOrder, (a, b) => order!.indexOf(a.id) < order!.indexOf(b.id)),
          formatHistory(history),
        ).toBe(true);
        for (const [at, operation] of inOrder.entries()) {
          expect(inOrder.slice(at + 1).some((later) => precedesInProcess(later, operation))).toBe(false);
        }
      }),
      { numRuns: caseCount(500) },
    );
  });

  test('the results that the sequential-consistency check cites for an invalid history contradict each other and are minimal', async () => {
    await fc.assert(
      fc.property(serialHistories, (history) => {
        const { verdict, details } = runCheckerOnHistory(
          new SequentialConsistencyChecker(register()),
          history,
        );
        fc.pre(verdict === 'invalid');
        const { conflict, by } = details as SequentialDetails;
        const conflictIds = conflict!.map(({ invoke }) => invoke);
        const operations = operationsOf(history, ['read']).filter(
          ({ input }) => typeof by === 'string' || input.key === by.key,
        );
        const hasOrderWith = (keptIds: readonly number[]): boolean => {
          const left = operations.filter(
            ({ id, input, output }) =>
              keptIds.includes(id) || (input.f !== 'read' && (input.f !== 'cas' || output?.ok !== false)),
          );
          return hasLegalOrder<Registers>({}, step, left, precedesInProcess);
        };
        expect(hasOrderWith(conflictIds), formatHistory(history)).toBe(false);
        // Skip the minimality check if the updates alone are contradictory: the reported set is then just one of
        // several contradictions.
        if (!hasOrderWith([])) return;
        for (const one of conflictIds) {
          expect(hasOrderWith(conflictIds.filter((other) => other !== one)), formatHistory(history)).toBe(
            true,
          );
        }
      }),
      { numRuns: caseCount(500) },
    );
  });
});

/** Three processes perform four operations each, of the first `kinds` among write, read, cas, failed cas and unanswered cas. */
async function sampleProcesses(kinds: number): Promise<ObjectOperation[][][]> {
  const steps = fc.array(fc.tuple(fc.nat(kinds - 1), fc.nat(2), fc.nat(3)), { minLength: 4, maxLength: 4 });
  const drawn = await fc.sample<[number, number, number][][]>(fc.tuple(steps, steps, steps), {
    seed: 1,
    numRuns: 20,
    plugins: [fc.unbiased()],
  });
  return drawn.map((processes) =>
    processes.map((own, process) =>
      own.map(([kind, from, to], at) => ({
        ...{ id: 4 * process + at, process, object: 0, call: 9 * at, return: 9 * at + to },
        input: [{ f: 'write', value: to }, { f: 'read' }][kind] ?? { f: 'cas', value: [from, to] },
        output: [{}, { value: from }, { ok: true }, { ok: false }][kind],
      })),
    ),
  );
}

test.each([2, 3, 5])(
  'with %i kinds of operations, pruning keeps the verdict and leaves the recorded work',
  async (kinds) => {
    const model = register() as Model;
    const limits = { deadline: Infinity, configurations: Infinity };
    const work = (await sampleProcesses(kinds)).map((processes) => {
      const result = findOrder(model, processes, 1, limits);
      expect(result.kind).toBe(findOrder({ ...model, effect: () => undefined }, processes, 1, limits).kind);
      return `${result.configurations}/${('order' in result ? result.order : result.longestOrder).length}`;
    });
    expect(`configurations/ordered operations: ${work.join(' ')}`).toMatchSnapshot();
  },
);
