/**
 * Properties that every selectable checker must have on any history.
 *
 * @module-tag drawn
 */
import fc from 'fast-check';
import { register } from 'porcupine-ts';
import { describe, expect, test } from 'vitest';
import type { Json, Op } from '../history/op.ts';
import { CHECKER_NAMES, checkersByName, unsupportedFunctions, type CheckerName } from './catalogue.ts';
import { runCheckerOnHistory } from './testing/judge.ts';
import { parseOps } from './testing/ops.ts';
import { formatHistory } from './testing/simulate.ts';
import { caseCount } from '../testing/same-draws.ts';

const options = { model: register(), timeout: 60_000 };
const FUNCTION_NAMES = [
  'add',
  'read',
  'enqueue',
  'dequeue',
  'drain',
  'receive',
  'ack',
  'generate',
  'write',
  'cas',
  'append',
  'records',
  'final-reads',
];

/** Arbitrary ops, which rarely form a well-formed history. */
const arbitraryOps = fc
  .array(
    fc.record({
      process: fc.constantFrom<Op['process'][]>(0, 1, 'runner', 'nemesis-0'),
      type: fc.constantFrom<Op['type'][]>('invoke', 'ok', 'fail', 'info'),
      f: fc.constantFrom(...FUNCTION_NAMES),
      key: fc.option(fc.constantFrom('x', '__proto__', ''), { nil: undefined }),
      value: fc.option(
        fc.jsonValue({ maxDepth: 2 }).map((value) => value as Json),
        { nil: undefined },
      ),
      error: fc.option(fc.constant('mismatch'), { nil: undefined }),
    }),
    { maxLength: 12 },
  )
  .map((lines) => lines.map((line, index): Op => withoutUndefined({ ...line, index, time: index })));

/** Histories with correctly paired invocations and completions, but arbitrary functions and values. */
const pairedHistories = fc
  .array(
    fc.record({
      f: fc.constantFrom(...FUNCTION_NAMES.slice(0, -1)),
      type: fc.constantFrom<Op['type'][]>('ok', 'fail'),
      value: fc.oneof(
        fc.nat(2),
        fc.array(fc.nat(2), { maxLength: 3 }),
        fc.jsonValue({ maxDepth: 1 }).map((value) => value as Json),
      ),
      answer: fc.oneof(fc.nat(2), fc.array(fc.nat(2), { maxLength: 3 }), fc.constant(null)),
    }),
    { maxLength: 6 },
  )
  .map((calls) =>
    calls.flatMap(({ f, type, value, answer }, n): Op[] => [
      { index: 2 * n, time: 2 * n, process: 0, type: 'invoke', f, value },
      { index: 2 * n + 1, time: 2 * n + 1, process: 0, type, f, value: answer },
    ]),
  );

function withoutUndefined<T extends object>(object: T): T {
  return Object.fromEntries(Object.entries(object).filter(([, value]) => value !== undefined)) as T;
}

describe.each<CheckerName>([...CHECKER_NAMES])('the checker %s', (name) => {
  const entry = checkersByName[name];

  test('each checker reports its own name in its result', async () => {
    expect(entry.name).toBe(name);
    expect((await runCheckerOnHistory(entry.make(options), [])).checker).toBe(name);
  });

  test('each checker returns unknown for an empty history', async () => {
    expect((await runCheckerOnHistory(entry.make(options), [])).verdict).toBe('unknown');
  });

  test.skipIf(name === 'log-pattern').each([
    ['a completion without an invocation', '0 0 ok read'],
    [
      'two invocations',
      `0 0 invoke read
       1 0 invoke read`,
    ],
    [
      'an op after an unknown outcome',
      `0 0 invoke read
       1 0 info   read
       2 0 invoke read`,
    ],
  ])('each checker rejects a malformed history: %s', async (_, text) => {
    const { verdict, summary } = await runCheckerOnHistory(
      entry.make(options),
      parseOps(text.replaceAll('read', firstFunctionOf(name))),
    );
    expect({ verdict, summary }).toEqual({
      verdict: 'unknown',
      summary: expect.stringMatching(/^malformed history: op \d/),
    });
  });

  // Skip checkers with a model: they may throw on an unknown function, and `CheckerSet` then reports `unknown`.
  test.skipIf(entry.functions === undefined)(
    "no checker throws, and the result's details are serializable as JSON",
    async () => {
      await fc.assert(
        fc.asyncProperty(fc.oneof(arbitraryOps, pairedHistories), async (history) => {
          const { summary, details } = await runCheckerOnHistory(entry.make(options), history);
          expect(summary, formatHistory(history)).not.toBe('');
          expect(JSON.parse(JSON.stringify(details))).toEqual(details);
        }),
        { numRuns: caseCount(500) },
      );
    },
  );
});

function firstFunctionOf(name: CheckerName): string {
  const { functions } = checkersByName[name];
  return Array.isArray(functions) ? (functions[0] as string) : 'read';
}

test('unsupportedFunctions lists the functions that a checker cannot handle', () => {
  expect(unsupportedFunctions('set', ['add', 'read'])).toEqual([]);
  expect(unsupportedFunctions('set', ['add', 'remove'])).toEqual(['remove']);
  expect(unsupportedFunctions('sequential', ['anything'])).toEqual([]);
});
