import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import type { Json, Op } from '../../history/op.ts';
import type { ObjectsDetails } from './objects.ts';
import { createSetFullChecker, type SetFullDetails, type SetFullOptions } from './set-full.ts';
import { runCheckerOnHistory } from '../testing/judge.ts';
import { parseOps } from '../testing/ops.ts';
import { arbitraryCalls, simulate, formatHistory, type ApplyOperation } from '../testing/simulate.ts';
import { hasLegalOrder, precedesInRealTime, operationsOf, toStepFunction } from '../testing/some-order.ts';

function checkHistory(history: readonly Op[], options: SetFullOptions = {}) {
  const { verdict, summary, details } = runCheckerOnHistory(createSetFullChecker(options), history);
  return { verdict, summary, details: (details as ObjectsDetails<SetFullDetails>).objects[0]!.details! };
}

const ACKNOWLEDGED_ADD = `0 0 invoke add 1
               1 0 ok     add`;

const STALE_READ = `${ACKNOWLEDGED_ADD}
               11 0 invoke read
               12 0 ok     read []
               20 0 invoke read
               21 0 ok     read [1]`;

const READ_OVERLAPPING_ADDS = `0 2 invoke read
                     1 0 invoke add 1
                     2 0 ok     add
                     3 0 invoke add 2
                     4 0 ok     add
                     5 2 ok     read [2]
                     6 0 invoke read
                     7 0 ok     read [1,2]`;

const INCOMPARABLE_READS = `0 0 invoke add 1
                      0 1 invoke add 2
                      1 2 invoke read
                      1 3 invoke read
                      2 2 ok     read [1]
                      2 3 ok     read [2]
                      3 0 ok     add
                      3 1 ok     add
                      4 0 invoke read
                      5 0 ok     read [1,2]`;

const cases: readonly [
  name: string,
  history: string,
  linearizable: boolean,
  verdict: string,
  summary: RegExp,
][] = [
  [
    'valid: an element is in every read after its add',
    `${ACKNOWLEDGED_ADD}
     2 0 invoke read
     3 0 ok     read [1]`,
    true,
    'valid',
    /1 element stable in 1 read, linearizable/,
  ],
  [
    'valid: an element appears late, and stale reads are allowed',
    STALE_READ,
    false,
    'valid',
    /1 stale for up to 10\.0 ms/,
  ],
  [
    'invalid: an element appears late, and stale reads are forbidden',
    STALE_READ,
    true,
    'invalid',
    /1 stale element \(1\)/,
  ],
  [
    'invalid: an acknowledged element is never read',
    `${ACKNOWLEDGED_ADD}
     2 0 invoke read
     3 0 ok     read []`,
    false,
    'invalid',
    /1 lost element \(1\)/,
  ],
  [
    'invalid: lost after it was seen, though no add of it succeeded',
    `0 0 invoke add 1
     1 0 info   add
     2 1 invoke read
     3 1 ok     read [1]
     4 1 invoke read
     5 1 ok     read []`,
    false,
    'invalid',
    /1 lost element \(1\)/,
  ],
  [
    'unknown: an add of unknown outcome, never seen',
    `0 0 invoke add 1
     1 0 info   add
     2 1 invoke read
     3 1 ok     read []`,
    true,
    'unknown',
    /no element became stable/,
  ],
  [
    'valid: not in a read that overlaps with the add',
    `0 1 invoke read
     1 0 invoke add 1
     2 0 ok     add
     3 1 ok     read []
     4 1 invoke read
     5 1 ok     read [1]`,
    true,
    'valid',
    /1 element stable/,
  ],
  [
    'unknown: only read while the add was under way',
    `0 1 invoke read
     1 0 invoke add 1
     2 0 ok     add
     3 1 ok     read []`,
    true,
    'unknown',
    /no element became stable/,
  ],
  [
    'invalid: a phantom',
    `${ACKNOWLEDGED_ADD}
     2 0 invoke read
     3 0 ok     read [1,2]`,
    false,
    'invalid',
    /1 phantom element \(2\)/,
  ],
  [
    'invalid: an element is read before its add',
    `0 0 invoke read
     1 0 ok     read [1]
     2 0 invoke add 1
     3 0 ok     add`,
    false,
    'invalid',
    /1 early element \(1\)/,
  ],
  [
    'invalid: an element is read although its add failed',
    `${ACKNOWLEDGED_ADD}
     2 0 invoke add 2
     3 0 fail   add
     4 0 invoke read
     5 0 ok     read [1,2]`,
    false,
    'invalid',
    /1 refused element \(2\)/,
  ],
  [
    'invalid: a read contains an element twice',
    `${ACKNOWLEDGED_ADD}
     2 0 invoke read
     3 0 ok     read [1,1]`,
    false,
    'invalid',
    /1 duplicated element \(1\)/,
  ],
  [
    'invalid: two adds, and a read of only the second',
    READ_OVERLAPPING_ADDS,
    true,
    'invalid',
    /op 2?1 completed before op 3 began, but must be ordered after it/,
  ],
  [
    'valid: reads that fit no order of the adds, if stale reads are allowed',
    READ_OVERLAPPING_ADDS,
    false,
    'valid',
    /2 elements stable/,
  ],
  [
    'invalid: each of two reads lacks an element of the other',
    INCOMPARABLE_READS,
    true,
    'invalid',
    /reads in ops 2 and 3 each lack an element/,
  ],
  [
    'valid: reads that fit no order of the adds, if stale reads are allowed',
    INCOMPARABLE_READS,
    false,
    'valid',
    /2 elements stable/,
  ],
  [
    'unknown: the set is never read',
    ACKNOWLEDGED_ADD,
    false,
    'unknown',
    /no element became stable in 0 reads/,
  ],
];

describe('set-full', () => {
  test.each(cases)(
    'the set-full check requires added elements to appear in reads and stay there, and allows no others (%s; case %#)',
    (_, history, linearizable, verdict, summary) => {
      const result = checkHistory(parseOps(history), { linearizable });
      expect(result, history).toMatchObject({ verdict });
      expect(result.summary).toMatch(summary);
    },
  );

  test('the set-full check describes each stale and each lost element', () => {
    const { details } = checkHistory(
      parseOps(`0  0 invoke add 1
           1  0 ok     add
           2  0 invoke add 2
           3  0 ok     add
           13 0 invoke read
           14 0 ok     read [2]
           20 0 invoke read
           21 0 ok     read [1]`),
    );
    expect(details).toMatchObject({ attempted: 2, acknowledged: 2, reads: 2, stable: 1, neverRead: 0 });
    expect(details.stale).toEqual({
      count: 1,
      first: [
        {
          element: 1,
          adds: [0],
          known: { index: 1, time: 1e6 },
          lastPresent: { index: 6, time: 20e6 },
          lastAbsent: { index: 4, time: 13e6 },
          latency: 12,
        },
      ],
    });
    expect(details.lost.first[0]).toMatchObject({ element: 2, latency: 10, lastAbsent: { index: 6 } });
    expect(details.stableLatency).toEqual({ p50: 12, p95: 12, p99: 12, max: 12 });
    expect(details.lostLatency).toMatchObject({ p50: 10, max: 10 });
  });
});

const growingSet: ApplyOperation<readonly Json[]> = (state, f, value) =>
  f === 'read' ? [state, state] : [[...new Set([...state, value!])], undefined];

const sameContent = (a: Json, b: Json): boolean =>
  JSON.stringify([...(a as number[])].sort()) === JSON.stringify([...(b as number[])].sort());

function isLinearizableSet(history: readonly Op[]): boolean {
  return hasLegalOrder(
    [],
    toStepFunction(growingSet, sameContent),
    operationsOf(history, ['read']),
    precedesInRealTime,
  );
}

const setContents = fc.uniqueArray(fc.nat(3), { maxLength: 4 });

/** Generates histories of a correct set in which some reads return the given `answers` instead. */
function histories(
  distinct: boolean,
  answers: fc.Arbitrary<readonly Json[] | undefined>,
): fc.Arbitrary<Op[]> {
  return fc
    .tuple(
      arbitraryCalls({ add: fc.nat(3), read: fc.constant(undefined) }, 8),
      fc.array(answers, { minLength: 8, maxLength: 8 }),
    )
    .map(([{ calls, schedule }, drawn]) => {
      let adds = 0;
      let reads = 0;
      const plannedCalls = calls.map((call) =>
        call.f === 'add' && distinct ? { ...call, value: adds++ } : call,
      );
      const drawnSet: ApplyOperation<readonly Json[]> = (state, f, value) =>
        f === 'read' ? [state, drawn[reads++] ?? state] : growingSet(state, f, value);
      return simulate([], drawnSet, plannedCalls, schedule);
    });
}

describe('properties of set-full', () => {
  const runs = { numRuns: 2000 };

  test('the history of a correct set is never invalid', { tags: ['deep'] }, async () => {
    await fc.assert(
      fc.property(histories(false, fc.constant(undefined)), (history) => {
        for (const linearizable of [false, true]) {
          expect(verdictOf(history, linearizable), formatHistory(history)).not.toBe('invalid');
        }
      }),
      runs,
    );
  });

  test(
    'with distinct elements, the set-full check gives invalid exactly when brute force finds no valid order',
    { tags: ['deep'] },
    async () => {
      const answers = fc.option(setContents, { nil: undefined, freq: 2 });
      let invalid = 0;
      await fc.assert(
        fc.property(histories(true, answers), (history) => {
          const linearizable = isLinearizableSet(history);
          if (!linearizable) invalid++;
          expect(verdictOf(history, true) !== 'invalid', formatHistory(history)).toBe(linearizable);
        }),
        runs,
      );
      expect(invalid).toBeGreaterThan(runs.numRuns / 10);
    },
  );

  test(
    'with repeated elements, brute force finds no valid order for a history that the set-full check calls invalid',
    { tags: ['deep'] },
    async () => {
      const answers = fc.option(setContents, { nil: undefined, freq: 2 });
      await fc.assert(
        fc.property(histories(false, answers), (history) => {
          if (verdictOf(history, true) === 'invalid') {
            expect(isLinearizableSet(history), formatHistory(history)).toBe(false);
          }
        }),
        runs,
      );
    },
  );
});

function verdictOf(history: readonly Op[], linearizable: boolean): string {
  return runCheckerOnHistory(createSetFullChecker({ linearizable }), history).verdict;
}

test.each([
  ['was only read', 'valid', '30 0 invoke read\n31 0 ok read []'],
  [
    'was written only during an outage',
    'valid',
    '30 0 invoke add 2\n31 0 info add\n32 1 invoke read\n33 1 ok read []',
  ],
  ['has an element that nobody added', 'invalid', '30 0 invoke read\n31 0 ok read [7]'],
  ['was written and never read', 'unknown', '30 0 invoke add 2\n31 0 ok add'],
])('if a second key %s, the history is %s', (_, expected, lines) => {
  const history = parseOps(`${STALE_READ}\n${lines}`).map((op) => ({ ...op, key: op.index < 6 ? 'a' : 'b' }));
  expect(checkHistory(history).verdict).toBe(expected);
});

test.each([
  ['never seen', 'fail', 'unknown'],
  ['never seen', 'ok', 'invalid'],
  ['seen before', 'fail', 'invalid'],
])('a missing element that was %s, with a final read of type %s, is %s', (past, type, verdict) => {
  const call = (f: string, argument: unknown, value: unknown, end = 'ok') => [
    { process: 0, type: 'invoke', f, value: argument },
    { process: 0, type: end, f, value },
  ];
  const checker = createSetFullChecker();
  [
    ...call('add', 1, 1),
    ...call('add', 2, 2),
    ...call('read', null, past === 'seen before' ? [1, 2] : [1]),
    ...call('read', null, [1]),
    { process: 'runner', type: 'info', f: 'final-reads' },
    ...call('read', null, [1], type),
  ].forEach((op, index) => checker.push({ ...op, index, time: index } as Op));
  expect(checker.finish().verdict).toBe(verdict);
});
