import { expect, test } from 'vitest';
import { historyOf } from '../../../platform/disk/log/testing/script.ts';
import { LoggedRun } from './logged-run.ts';
import { Survey } from './survey.ts';
import type { Trials } from './trials.ts';

/** Trials of a command and a check that each write one file. The check passes, unless it has run before. */
function trialsWith(findingsOfSecondCheck: readonly string[]): Trials {
  const history = historyOf('a=o', 'write a 0 n; print');
  const recovery: unknown = Object.create(LoggedRun.prototype, { history: { value: history } });
  const parts = {
    normal: {
      history,
      changesFiles: true,
      summary: {},
      record: { errorOutput: 0 },
      stoppedAt: () => undefined,
      shapeUntil: () => '',
    },
    keyOf: () => '',
    verifyCheck: async () => undefined,
    recoveryFrom: async () => recovery,
    judge: async () => ({ findings: findingsOfSecondCheck }),
  };
  return parts as unknown as Trials;
}

test('a recovery gets second faults only if the check can run twice', async () => {
  expect([...(await Survey.of(trialsWith([]), ['crash'])).notes]).toEqual([]);
  expect([...(await Survey.of(trialsWith(['two records']), ['crash'])).notes]).toEqual([
    'No second fault was tried in the recovery, because the check fails when it runs twice.',
  ]);
});

test('a recovery that changes no file gets no second fault', async () => {
  const trials = trialsWith([]);
  const survey = await Survey.of(trials, ['crash']);
  trials.recoveryFrom = async () =>
    Object.create(LoggedRun.prototype, { history: { value: historyOf('a=o', 'print') } }) as LoggedRun;
  expect(
    await survey.followUps({ stop: { kind: 'crash', moment: 1 } }, { run: trials.normal } as never),
  ).toBeUndefined();
});

test.each([
  ['write a 0 n; print', 'one\ntwo\n', 1],
  ['write a 0 n; print', 'done\n', 0],
  ['print; write a 0 n', 'one\ntwo\n', 0],
])('"%s" with the output %j gets %i notes about buffering', async (script, output, count) => {
  const trials = trialsWith([]);
  const history = historyOf('a=o', script);
  const printed = history.operations.findIndex(({ kind }) => kind === 'print');
  history.printedAt = (moment) => Buffer.from(moment > printed ? output : '');
  Object.assign(trials.normal, { history });
  expect(
    [...(await Survey.of(trials, ['crash'])).notes].filter((note) => note.includes('flush')),
  ).toHaveLength(count);
});
