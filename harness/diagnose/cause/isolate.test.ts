import { expect, test } from 'vitest';
import type { TestCase } from '../../run/command/engine.ts';
import type { CommandSubject } from '../../run/command/subject.ts';
import { isolateFailure, nameToIsolate } from './isolate.ts';

const failureOf = (name: string) => ({ checker: 'test', kind: name, summary: `${name} failed: 1 != 2` });
const suiteWith = (...names: string[]) =>
  ['x', 'y', 'z', ...names].map((name) => ({ name, isQuiet: () => false }));

test.each([
  ['TestStop', ['pool:TestStopAll', 'pool:TestStop'], 'pool:TestStop'],
  ['TestStop/two_workers', ['TestStop'], 'TestStop/two_workers'],
  ['b.py::Queue::test_get[3]', ['a.py::Queue::test_get', 'b.py::Queue::test_get'], 'b.py::Queue::test_get'],
  ['timers > waits once', ['a.test.js:fires once', 'a.test.js:waits once'], 'a.test.js:waits once'],
  ['shop.CartTest.adds', ['shop.ListTest#adds', 'shop.CartTest#adds'], 'shop.CartTest#adds'],
  ['TestUnlisted', ['TestStop'], undefined],
  ['x', [], undefined],
])('the failure of %s among %j runs alone as %s', (failed, names, expected) => {
  expect(nameToIsolate(failureOf(failed), suiteWith(...names))).toBe(expected);
});

test.each([
  ['fails in the same way in its ninth seed', { 3: 'b', 9: 'a' }, 100, [9, 9]],
  ['never passes alone', { 1: 'a', 2: 'a', 3: 'a', 4: 'a' }, 100, [undefined, 4]],
  ['takes most of the time of its suite', { 9: 'a' }, 900, [undefined, 4]],
  ['takes 60% of the time of its suite', { 9: 'a' }, 600, [9, 9]],
  ['never fails alone', {}, 100, [undefined, 80]],
])(
  'the seed that is examined, and the number of runs, for a test that %s',
  async (_, failures: Record<number, string>, cpuMs, expected) => {
    let runs = 0;
    const run: CommandSubject['run'] = ({ seed }) => {
      runs++;
      const findings = [failures[seed] ?? []].flat().map(failureOf);
      const verdict = findings.length > 0 ? 'invalid' : 'valid';
      return Promise.resolve({
        kind: 'judged',
        verdict,
        findings,
        undecided: [],
        virtual: 0,
        effort: { cpuMs, isCut: false },
        details: { seed } as never,
      });
    };
    const failure = { finding: failureOf('a'), seed: 1, only: undefined, cpuMs: 1000, held: [] };
    const found = await isolateFailure({ run, tests: ['suite'] }, suiteWith('a'), failure, {
      deadline: Infinity,
      signal: new AbortController().signal,
    });
    expect([found?.seed, runs]).toEqual(expected);
  },
);

test.each([
  ['only its own test passes', 37, 1],
  ['earlier tests have passed 35 times', 2, 30],
])(
  'a test that no new seed makes fail alone gets the hold of its suite, at a site that %s',
  async (_, pass, mostTries) => {
    const tries: TestCase[] = [];
    const run: CommandSubject['run'] = (testCase) => {
      tries.push(testCase);
      const fails = testCase.holds?.some((hold) => hold.at === 7 && hold.from === 0 && hold.pass === pass);
      return Promise.resolve({
        kind: 'judged',
        verdict: fails ? 'invalid' : 'valid',
        findings: fails ? [failureOf('a')] : [],
        undecided: [],
        virtual: 0,
        details: { seed: testCase.seed, holds: tries.length } as never,
      });
    };
    const held = [5, 6, 7, 8].map((at) => ({ hold: { binary: 'b', at, from: 50, pass: 37, for: 1 } }));
    const failure = { finding: failureOf('a'), seed: 4, only: undefined, cpuMs: 1000, held };
    const found = await isolateFailure({ run, tests: ['suite'] }, suiteWith('a'), failure, {
      deadline: Infinity,
      signal: new AbortController().signal,
    });
    expect(found?.seed).toBe(4);
    expect(found?.holds).toBeLessThanOrEqual(mostTries);
    expect(tries[1]).toMatchObject({ seed: 5, selection: { only: 'a' } });
  },
);

test.each([
  ['is not that of a test', { finding: { ...failureOf('a'), checker: 'exit' } }, {}, 0],
  ['has occurred alone already', { only: 'a' }, {}, 0],
  ['is in a test that is skipped alone', {}, { kind: 'judged', isSkipped: true }, 1],
  ['is examined until an interrupt', {}, { kind: 'aborted' }, 1],
])('no run alone is found for a failure that %s', async (_, change, outcome, expectedRuns) => {
  let runs = 0;
  const run: CommandSubject['run'] = async () => {
    runs++;
    return outcome as never;
  };
  const failure = { finding: failureOf('a'), seed: 1, only: undefined, cpuMs: 1000, held: [], ...change };
  const found = await isolateFailure({ run, tests: ['suite'] }, suiteWith('a'), failure, {
    deadline: Infinity,
    signal: new AbortController().signal,
  });
  expect([found, runs]).toEqual([undefined, expectedRuns]);
});
