import { expect, test } from 'vitest';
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
