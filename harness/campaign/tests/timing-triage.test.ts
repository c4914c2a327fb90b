import { expect, test } from 'vitest';
import { temporaryFolder } from '../../../testing/temporary-folder.ts';
import {
  FINDING,
  HELD,
  scriptedRecording,
  type Script,
} from '../../diagnose/cause/testing/scripted-recording.ts';
import type { SeedRecording } from '../../diagnose/recording/seed-recording.ts';
import type { TestCase } from '../../run/command/engine.ts';
import type { JudgedTest } from '../../run/command/test-subject.ts';
import type { Outcome } from '../../run/subject.ts';
import { ANY_TIMING, withTimingTriage } from './timing-triage.ts';

const FAILED = {
  kind: 'judged',
  verdict: 'invalid',
  folder: '/missing',
  findings: [{ checker: 'test', kind: 'late', summary: '' }],
};

// The folder does not exist, so an attempt to examine the run rejects.
test.each<[name: string, known: string[], change: object, result: string]>([
  ['a new failure', [ANY_TIMING], {}, 'examined'],
  ['a failure without --allow-timing', [], {}, 'unchanged'],
  ['a known failure', [ANY_TIMING, 'test: late'], {}, 'unchanged'],
  ['a failure without a recording', [ANY_TIMING], { folder: undefined }, 'unchanged'],
  ['an unknown run', [ANY_TIMING], { verdict: 'unknown' }, 'unchanged'],
  ['an error', [ANY_TIMING], { kind: 'crashed' }, 'unchanged'],
])('the search for a timer in %s', async (_, known, change, result) => {
  const outcome = { ...FAILED, ...change } as unknown as Outcome<JudgedTest>;
  const subject = withTimingTriage({ run: async () => outcome }, new Set(known));
  const triaged = subject.run({} as TestCase, new AbortController().signal);
  if (result === 'examined') await expect(triaged).rejects.toThrow('/missing');
  else expect(await triaged).toEqual(outcome);
});

/** Triages two runs of a script. `examined` has the number of cases under examination whenever a recording was opened. */
async function triageTwice(outcome: Script['outcome'], signal = new AbortController().signal) {
  const place = { stack: [{ function: 'wait', address: 'p+1', isOwn: true }] };
  const recording = {
    ...scriptedRecording({
      threads: [[{ name: 'work' }], [{ name: 'wait' }]],
      timers: [{ number: 7, actor: { pid: 1, thread: 2 }, time: 0, duration: 10, place }],
      outcome,
    }),
    folder: temporaryFolder('timing'),
    seed: { held: [HELD], isShrunk: true },
    useOwnVariables() {},
    close() {},
  } as unknown as SeedRecording;
  const failed = { ...FAILED, findings: [FINDING] } as unknown as JudgedTest;
  const cases = new Set<TestCase>();
  const examined: number[] = [];
  const subject = withTimingTriage({ run: async () => failed }, new Set([ANY_TIMING]), cases, async () => {
    examined.push(cases.size);
    return recording;
  });
  await subject.run({ test: 'a', seed: 1 }, signal);
  return { examined, outcome: await subject.run({ test: 'a', seed: 2 }, signal) };
}

test('a failure that a longer timer removes is one of timing, which each run must prove anew', async () => {
  expect(await triageTwice(({ order }) => (order.lengthens ? 'passed' : 'failed'))).toMatchObject({
    examined: [1, 1],
    outcome: {
      findings: [
        { checker: 'timing', kind: 'lost update, after the timer in wait (p+1)', aliases: [ANY_TIMING] },
      ],
    },
  });
});

test('a failure that no timer explains stays as it is, and is examined only once', async () => {
  expect(await triageTwice(() => 'failed')).toMatchObject({
    examined: [1],
    outcome: { findings: [FINDING] },
  });
});

test('a run whose examination is interrupted does not count', async () => {
  expect((await triageTwice(() => 'failed', AbortSignal.abort())).outcome).toEqual({ kind: 'aborted' });
});
