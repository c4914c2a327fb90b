/**
 * Writes a generated history in each of its possible readings. A correct one must never be invalid, and a wrong one must
 * never pass. The histories come from simulating the object, so no checker decides what is correct.
 *
 * @module-tag drawn
 */
import * as fc from 'fast-check';
import { afterEach, describe, expect, test, vi } from 'vitest';
import { caseCount } from '../../testing/same-draws.ts';
import type { GivenOp } from '../assert/index.ts';
import { judgeGuarantee, judgeHistory } from '../assert/linearizable.ts';
import { checkText, type TextOptions } from './testing/check-text.ts';

type Outcome = 'pass' | 'doubt' | 'invalid' | 'unknown' | 'refused';
interface Call {
  readonly op: string;
  readonly value?: unknown;
  readonly result?: unknown;
  readonly status?: string;
  readonly error?: string;
}

const DISAGREEMENT = /the history is valid if|give times in nanoseconds/;
const CORRECT: readonly Outcome[] = ['pass', 'doubt'];
const WRONG: readonly Outcome[] = ['doubt', 'invalid'];

function outcomeOf(verdict: string, text: string): Outcome {
  if (verdict === 'valid') return 'pass';
  return verdict === 'unknown' && DISAGREEMENT.test(text) ? 'doubt' : (verdict as Outcome);
}

/** Checks calls that do not overlap, as a file with one record for each. */
async function checkRecords(calls: readonly Call[], options: TextOptions): Promise<Outcome> {
  const records = calls.map((call, at) => ({ client: at % 3, start: 2 * at + 1, end: 2 * at + 2, ...call }));
  const text = await checkText(records.map((record) => JSON.stringify(record)).join('\n'), {
    showsCaveats: true,
    ...options,
  });
  return outcomeOf(text.split(':')[0]!, text);
}

const toOps = (calls: readonly Call[]): GivenOp[] =>
  calls.flatMap(({ op: f, value, result }, at): GivenOp[] => [
    { process: at % 3, type: 'invoke', f, value },
    { process: at % 3, type: 'ok', f, value: result ?? value },
  ]);

const holds = <T>(cases: fc.Arbitrary<T>, check: (drawn: T) => Promise<void>): Promise<void> =>
  fc.assert(fc.property(cases, check), { numRuns: caseCount(150) });

describe('the results of a set', () => {
  const steps = fc.array(
    fc.tuple(fc.constantFrom('add', 'add', 'remove', 'contains'), fc.integer({ min: 2, max: 5 })),
    {
      minLength: 1,
      maxLength: 14,
    },
  );
  type Report = (isChange: boolean, isRefused: boolean) => unknown;
  const SETS: readonly (readonly [name: string, f: string, capacity: number, add: Report, remove: Report])[] =
    [
      ['whether it changed', 'add', Infinity, (isChange) => isChange, (isChange) => isChange],
      ['whether the element was present', 'add', Infinity, (isChange) => !isChange, (isChange) => isChange],
      ['false if it is full', 'insert', 2, (_, isRefused) => !isRefused, () => true],
      ['true only for an insertion that fits', 'insert', 2, (isChange) => isChange, (isChange) => isChange],
      ['always true', 'add', Infinity, () => true, () => true],
      ['always false', 'add', Infinity, () => false, () => undefined],
      ['the number of changes', 'add', Infinity, Number, Number],
    ];

  test.each(SETS)('it returns %s from %s', (_, f, capacity, add, remove) =>
    holds(steps, async (drawn) => {
      const elements = new Set<number>();
      const calls = drawn.map(([op, value]): Call => {
        if (op === 'contains') return { op, value, result: elements.has(value) };
        if (op === 'remove') return { op, value, result: remove(elements.delete(value), false) };

        const isRefused = elements.size >= capacity && !elements.has(value);
        const isChange = !isRefused && !elements.has(value);
        if (isChange) elements.add(value);
        return { op: f, value, result: add(isChange, isRefused) };
      });
      const [, value] = drawn[0]!;
      const ending = (result: boolean) =>
        checkRecords([...calls, { op: 'contains', value, result }], { model: 'set' });

      expect(CORRECT).toContain(await ending(elements.has(value)));
      expect(WRONG).toContain(await ending(!elements.has(value)));
    }),
  );

  const add = (result: boolean): Call => ({ op: 'add', value: 7, result });
  const insert = (result: boolean): Call => ({ op: 'insert', value: 7, result });
  const contains = (result: boolean): Call => ({ op: 'contains', value: 7, result });

  test.each<[Outcome, readonly Call[], TextOptions]>([
    ['pass', [add(true), add(false), contains(true)], {}],
    ['doubt', [add(true), add(true), add(false), contains(true)], {}],
    ['invalid', [add(true), add(true), add(false), contains(true)], { reportsChange: ['add'] }],
    ['invalid', [add(true), add(true), contains(true)], { reportsChange: ['add'] }],
    ['invalid', [add(true), add(false), contains(false)], {}],
    ['invalid', [add(true), { op: 'remove', value: 7, result: false }, contains(false)], {}],
    ['doubt', [add(false), contains(true), add(true), add(false)], {}],
    ['pass', [add(false), contains(true)], {}],
    ['pass', [add(false), add(true), contains(true)], {}],
    ['pass', [add(true), add(true), contains(true)], {}],
    ['invalid', [add(false), contains(false)], {}],
    ['doubt', [insert(false), contains(false)], {}],
    ['invalid', [insert(false), contains(true)], {}],
    ['doubt', [add(true), { op: 'remove', value: 7, result: false }, contains(true)], {}],
  ])('the outcome is %s for %j with %j', async (outcome, calls, options) => {
    expect(await checkRecords(calls, { model: 'set', ...options })).toBe(outcome);
  });
});

describe('a failed write', () => {
  const seen = (status: string, error: string, result: number): readonly Call[] => [
    { op: 'write', value: 1 },
    { op: 'write', value: 2, status, error },
    { op: 'read', result },
  ];

  test.each<[string, string, Outcome]>([
    ['rejected', 'invalid preset', 'invalid'],
    ['rejected', 'PRESET_NOT_CHOSEN', 'invalid'],
    ['rejected', 'value is not enclosed', 'invalid'],
    ['failed', 'ValidationError', 'invalid'],
    ['failed', 'ResponseValidationError', 'doubt'],
    ['failed', 'terminated', 'doubt'],
    ['failed', 'invalid timeout', 'doubt'],
    ['rejected', 'unknown field', 'doubt'],
    ['failed', 'ESOCKETTIMEDOUT', 'pass'],
    ['failed', 'WSAECONNRESET', 'pass'],
  ])('seeing one that %s with `%s` gives: %s', async (status, error, outcome) => {
    expect(await checkRecords(seen(status, error, 2), { model: 'register' })).toBe(outcome);
    expect(await checkRecords(seen(status, error, 1), { model: 'register' })).toBe('pass');
    expect(await checkRecords(seen(status, error, 3), { model: 'register' })).toBe('invalid');
  });

  const unclear = fc.constantFrom(['failed', 'oops'], ['failed', 'HTTP 500'], ['aborted', 'session closed']);
  const writes = fc.array(fc.record({ fails: fc.boolean(), takesEffect: fc.boolean() }), { maxLength: 6 });

  test.each([true, false])('with an unclear error, which is a refusal: %s', (isRefusal) =>
    holds(fc.tuple(unclear, writes), async ([[status, error], drawn]) => {
      let state = 0;
      const calls = drawn.flatMap(({ fails, takesEffect }, at): Call[] => {
        if (!fails || (takesEffect && !isRefusal)) state = at + 1;
        return [
          { op: 'write', value: at + 1, ...(fails && { status, error }) },
          { op: 'read', result: state },
        ];
      });
      const ending = (result: number) =>
        checkRecords(
          [
            { op: 'write', value: 0 },
            ...calls,
            { op: 'write', value: 50, status, error },
            { op: 'read', result },
          ],
          {
            model: 'register',
            init: 0,
          },
        );

      expect(CORRECT).toContain(await ending(isRefusal ? state : 50));
      expect(WRONG).toContain(await ending(isRefusal ? 50 : 51));
    }),
  );
});

describe('a table without a final newline', () => {
  test.each<[string, Outcome]>([
    ['12', 'pass'],
    ['1', 'doubt'],
    ['', 'doubt'],
    ['1\n', 'invalid'],
    ['"1"', 'invalid'],
    ['7', 'invalid'],
    ['12\n0,7,8,write,1', 'pass'],
    ['7\n0,7,8,read,1', 'invalid'],
  ])('after writes of 7 and 12, the last read ends with %j: %s', async (ending, outcome) => {
    const table = `client,start,end,op,value\n0,1,2,write,7\n0,3,4,write,12\n1,5,6,read,${ending}`;
    const text = await checkText(table, { showsCaveats: true, isVerbatim: true });
    expect(outcomeOf(text.split(':')[0]!, text), text).toBe(outcome);
  });
});

describe('the unit of times', () => {
  afterEach(() => void vi.useRealTimers());

  const DAY_MS = 86_400_000;
  /** Each converts the milliseconds since the start of the history. */
  const CLOCKS: readonly (readonly [string, (days: number, ms: number) => number])[] = [
    ['nanoseconds since the start', (_, ms) => ms * 1e6],
    ['nanoseconds after minutes of uptime', (days, ms) => (days * 400 + ms) * 1e6],
    ['nanoseconds after weeks of uptime', (days, ms) => (Math.ceil(days / 200) * DAY_MS + ms) * 1e6],
    ['Unix seconds', (days, ms) => (Date.UTC(2010, 0) + days * DAY_MS + ms) / 1e3],
    ['Unix milliseconds', (days, ms) => Date.UTC(2010, 0) + days * DAY_MS + ms],
    ['Unix microseconds', (days, ms) => (Date.UTC(2010, 0) + days * DAY_MS + ms) * 1e3],
  ];
  const stale = toOps([
    { op: 'write', value: 1 },
    { op: 'write', value: 2 },
    { op: 'read', result: 1 },
    { op: 'read', result: 2 },
  ]);
  const cases = fc.tuple(fc.nat(12_000), fc.integer({ min: 1, max: 5000 }));

  test.each(CLOCKS)('%s, on any date', (_, clock) =>
    holds(cases, async ([days, step]) => {
      const ops = stale.map((op, at) => ({ ...op, time: clock(days, at * step) }));
      const withLimit = async (staleness: number, today: number): Promise<Outcome> => {
        vi.setSystemTime(today);
        const { verdict, message } = await judgeGuarantee(ops, 'regular-register', {
          staleness,
          keepIn: false,
        });
        return outcomeOf(verdict, message);
      };
      const recorded = Date.UTC(2010, 0) + days * DAY_MS;

      expect(CORRECT).toContain(await withLimit(3.5 * step, recorded));
      expect(WRONG).toContain(await withLimit(step / 2, recorded));
      expect(await withLimit(step / 2, Date.UTC(2090, 0))).toBe(await withLimit(step / 2, recorded));
    }),
  );
});

describe('pairs in a register', () => {
  const values = fc.array(fc.nat(3), { minLength: 1, maxLength: 6 });
  /** Each gives the calls that write `value` as update number `count`, and read it. */
  const REGISTERS: readonly (readonly [string, (value: number, count: number, old?: number) => Call[]])[] = [
    [
      'versions',
      (value, count) => [
        { op: 'write', value: [null, value], result: [count, value] },
        { op: 'read', result: [count, value] },
      ],
    ],
    [
      'a cas that returns a revision',
      (value, count, old) => [
        { op: 'cas', value: [old ?? null, value], result: [16 + count, value] },
        { op: 'read', result: value },
      ],
    ],
    [
      'a cas of pairs that returns a revision',
      (value, count, old) => [
        {
          op: 'cas',
          value: [old === undefined ? null : [old, 0], [value, 0]],
          result: [16 + count, [value, 0]],
        },
        { op: 'read', result: [value, 0] },
      ],
    ],
  ];

  test.each(REGISTERS)('%s', (_, callsOf) =>
    holds(values, async (drawn) => {
      const calls = drawn.flatMap((value, at) => callsOf(value, at + 1, drawn[at - 1]));
      const judge = async (all: readonly Call[]): Promise<Outcome> => {
        const { verdict, message } = await judgeHistory(toOps(all), 'register', {
          key: 'none',
          keepIn: false,
        });
        return outcomeOf(verdict, message);
      };

      expect(CORRECT).toContain(await judge(calls));
      expect(await judge([...calls, callsOf(9, drawn.length)[1]!])).toBe('invalid');
    }),
  );
});

test.each<[string, Call, Call, unknown]>([
  ['register', { op: 'write', value: 1 }, { op: 'peek', result: 1 }, 2],
  ['kv', { op: 'put', value: 1 }, { op: 'peek', result: 1 }, 2],
  ['set', { op: 'add', value: 5 }, { op: 'peek', value: 5, result: true }, false],
])('`peek` is the function of a %s that only reads', async (model, update, peek, result) => {
  expect(await checkRecords([update, peek], { model })).toBe('pass');
  expect(await checkRecords([update, { ...peek, result }], { model })).toBe('invalid');
});
