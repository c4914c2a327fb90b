import { expect, test } from 'vitest';
import { planFrom, SMALL_PLAN } from '../../../campaign/workers/fixtures/plans.ts';
import type { RunEvent } from '../../../run/plan/events.ts';
import type { RunVerdict } from '../../../store/verdict.ts';
import { runProgress } from './run-progress.ts';

test('the progress line names each phase of a run, and is erased at the verdict', () => {
  const shownTexts: string[] = [];
  const progress = runProgress({
    show: (text) => shownTexts.push(text(3500)),
    clear: () => shownTexts.push(''),
  });
  const second: RunEvent = { kind: 'second', second: { ok: 600, fail: 1, info: 1, p50: 1, p99: 1 }, ms: 0 };
  const events: RunEvent[] = [
    {
      kind: 'started',
      plan: { ...planFrom(SMALL_PLAN), host: 'lockstep', time: 2000 },
      nodes: [],
      folder: '',
    },
    second,
    second,
    second,
    { kind: 'final-reads', ms: 0 },
    second,
    { kind: 'judging', ops: 0 },
    { kind: 'judged', verdict: {} as RunVerdict, folder: '' },
  ];
  for (const event of events) progress.onEvent(event);
  expect(shownTexts.map((line) => line.replace(' · 3 s elapsed', '…'))).toEqual([
    'starting the nodes…',
    '1 of 2 s of virtual time · 602 operations…',
    '2 of 2 s of virtual time · 1,204 operations…',
    '2 of 2 s of virtual time · 1,806 operations…',
    'final reads…',
    'final reads…',
    'checking the history…',
    '',
  ]);
});
