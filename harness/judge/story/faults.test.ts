import { expect, test } from 'vitest';
import { parseOps } from '../../../checkers/testing/ops.ts';
import {
  describeLostWrites,
  hasLostData,
  parseLosses,
  summarizeLosses,
} from '../../../checkers/run/data-losses.ts';
import { firstStopBetween } from '../../../checkers/run/fault-sentences.ts';
import { FaultLog, type Fault } from '../../../checkers/run/faults.ts';
import { WHOLE_RUN, type Scene } from './facts.ts';
import { narrate } from './narrator.ts';

const faultSentences = (faults: readonly Fault[], span: Omit<Scene, 'faults'>): readonly string[] =>
  narrate({ finding: { pattern: '', sentences: [] }, period: WHOLE_RUN, scene: { faults, ...span } })
    .sentences;

const fault = (name: string, from: number, until: number, start: object = { targets: ['n1'] }): string => `
  ${from} nemesis-0 invoke ${name}.start
  ${from} nemesis-0 ok ${name}.start ${JSON.stringify(start)}
  ${until} nemesis-0 invoke ${name}.stop
  ${until} nemesis-0 ok ${name}.stop {"observed":true}`;

test.each<[history: string, sentence: string]>([
  [fault('pause', 1000, 4648), 'n1 was paused from 1.000 s to 4.648 s.'],
  [fault('pause', 0, 4648), 'n1 was paused from 0.000 s to 4.648 s.'],
  [fault('pause', 0, 0), 'n1 was paused from op 1 to op 2.'],
  [fault('crash', 0, 2000), 'n1 had been killed by 0.000 s and was started again at 2.000 s.'],
  [fault('delay', 1000, 2000, {}), 'Messages were delayed from 1.000 s to 2.000 s.'],
  [fault('flip', 1000, 2000), 'n1 had a bit flipped on disk by 1.000 s.'],
])('fault %# is described in one unit', (history, sentence) => {
  const log = new FaultLog();
  for (const op of parseOps(history)) log.push(op);
  expect(faultSentences(log.faults, { from: 0, until: 9, nodes: [] })).toEqual([sentence]);
});

test.each([
  [fault('flip', 1000, 2000) + fault('pause', 3000, 4000), 2],
  [fault('pause', 1000, 2000) + fault('pause', 3000, 4000), 1],
])(
  'a fault that was over before a proof is named only if it is the last, or if its damage lasts (%#)',
  (history, count) => {
    const log = new FaultLog();
    for (const op of parseOps(history)) log.push(op);
    expect(faultSentences(log.faults, { from: 9, until: 12, nodes: [] })).toHaveLength(count);
  },
);

test('a fault that has a part in the finding is not folded away', () => {
  const log = new FaultLog();
  const targets = ['app', 'app', 'provider', 'app', 'app', 'app'];
  const history = targets.map((node, index) =>
    fault('crash', 1000 * (index + 1), 1000 * (index + 1), { targets: [node] }),
  );
  for (const op of parseOps(history.join(''))) log.push(op);
  const timesOf = (involved: readonly number[] = []): readonly string[] =>
    faultSentences(log.faults, { from: 0, until: 99, nodes: ['app'], involved }).map(
      (sentence) => /\d/.exec(sentence)![0],
    );
  expect(timesOf()).toEqual(['4', '5', '6', '3']);
  expect(timesOf([0])).toEqual(['1', '5', '6', '3']);
});

test('no restart is claimed for a node that another fault keeps down', () => {
  const log = new FaultLog();
  const other = '0 nemesis-1 invoke shutdown.start\n1 nemesis-1 ok shutdown.start {"targets":["n1"]}';
  for (const op of parseOps(other + fault('crash', 1000, 2000))) log.push(op);
  expect(faultSentences(log.faults, { from: 0, until: 9, nodes: [] })).toContain(
    'n1 had been killed by 1.000 s.',
  );
});

test.each<[fault: Partial<Fault>, node: string | undefined, from: number, until: number, isFound: boolean]>([
  [{}, 'n1', 4, 6, true],
  [{}, undefined, 4, 6, true],
  [{}, 'n2', 4, 6, false],
  [{}, 'n1', 5, 6, false],
  [{}, 'n1', 4, 5, false],
  [{ name: 'pause' }, 'n1', 4, 6, false],
  [{ outcome: 'skipped' }, 'n1', 4, 6, false],
  [{ tookEffect: false }, 'n1', 4, 6, true],
])(
  'a crash of n1 at op 5 with %j stops %s between the ops %i and %i: %s',
  (change, node, from, until, isFound) => {
    const fault = {
      name: 'crash',
      outcome: 'on',
      targets: ['n1'],
      started: { index: 5, time: 5 },
      ...change,
    } as Fault;
    expect(firstStopBetween([fault], node, from, until) !== undefined).toBe(isFound);
  },
);

const ACTIVE_PAUSE = {
  name: 'pause',
  outcome: 'on',
  targets: ['n1'],
  index: 4,
  started: { index: 5, time: 0 },
  evidence: null,
  parameters: null,
};
const PAUSED = 'n1 was paused from op 5 on.';
const STOPPED = { stopInvocation: { index: 7, time: 0 }, outcome: 'stopped' } as const;

test.each<[Partial<Fault>, Partial<Scene>, string | undefined]>([
  [{}, { until: 5 }, PAUSED],
  [{}, { until: 4 }, undefined],
  [STOPPED, { from: 7 }, 'n1 was paused from op 5 to op 7.'],
  [{}, { nodes: ['n2'] }, PAUSED],
  [{}, { answeredBy: 'n1' }, undefined],
  [{ name: 'delay', targets: [] }, { nodes: ['n2'] }, 'Messages were delayed from op 5 on.'],
  [{ description: 'n1' }, {}, PAUSED],
  [{ name: 'crash', evidence: { lost: { n1: { loses: 'unsynced' } } } }, {}, 'n1 had lost power by op 5.'],
  [{ name: 'crash', ...STOPPED, isUndone: false }, {}, 'n1 had been killed by op 5.'],
  [{ name: 'flip', description: 'log, truncated' }, {}, 'n1 had a file truncated by op 5.'],
  [{ name: 'do', description: 'compact on n1' }, {}, 'n1 had run the action compact by op 5.'],
  [{ name: 'do', tookEffect: false }, {}, undefined],
])('a fault with %j and a proof with %j give the sentence %j', (change, span, sentence) => {
  const faults = [{ ...ACTIVE_PAUSE, ...change } as Fault];
  expect(faultSentences(faults, { from: 0, until: 9, nodes: [], ...span })[0]).toBe(sentence);
});

test.each([
  [{}, 'nothing'],
  [{ files: [{ file: 'log', bytes: 2 }], moreFiles: 1 }, '2 bytes of log, data of 1 more file'],
  [{ names: ['a', 'b', 'c', 'd'] }, '“a”, “b”, “c”, 1 more name change'],
])('the loss %j is described as %s', (lost, text) => {
  const loss = parseLosses({ lost: { n1: { loses: 'unsynced', ...lost } } })[0]!;
  expect([describeLostWrites(loss), hasLostData(loss), loss.missesSyncfs]).toEqual([
    text,
    text !== 'nothing',
    false,
  ]);
  expect(summarizeLosses([loss])).toEqual([expect.stringContaining('1 power loss undid')]);
});

test('of many faults, those nearest to the onset are named', () => {
  const log = new FaultLog();
  const history = [1, 2, 3, 4, 5, 6, 7].map((nth) => fault('pause', 1000 * nth, 1000 * nth + 1)).join('');
  for (const op of parseOps(history)) log.push(op);
  const sentences = faultSentences(log.faults, { from: 0, until: Infinity, nodes: [], onset: 9 });
  expect(sentences.join().match(/from \d/g)).toEqual(['from 2', 'from 3', 'from 4']);
});
