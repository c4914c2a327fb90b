import { expect, test } from 'vitest';
import { judgeCatchUp, type CatchUpReport } from '../../../../checkers/run/catch-up.ts';
import type { CheckResult } from '../../../../checkers/types.ts';
import type { Json, Op } from '../../../../history/op.ts';
import { narrowToKind } from '../../findings/narrow.ts';
import { CheckExplainer } from './index.ts';

const LAG = {
  node: 'n3',
  leader: 'n1',
  role: 'follower',
  field: 'commit',
  reached: 3,
  target: 4,
  state: 'stalled',
} as const;
const START = { process: 'nemesis-0', f: 'power-loss.start', time: 2e9 };
const SILENT_LOSS_OF_LEADER: readonly Op[] = [
  { ...START, index: 0, type: 'invoke', value: { target: 'leader', silent: true } },
  { ...START, index: 1, type: 'ok', value: { targets: ['n1'] } },
];

test.each<[string, string, Json, RegExp]>([
  [
    'node left behind',
    'recovery',
    { catchUp: { within: 60_000, lagging: [LAG] } },
    /n3 has commit 3.* n1 had lost power by 2\.000 s without closing any connection/,
  ],
  [
    'node behind while idle',
    'recovery',
    { calm: { within: 15_000, lagging: [LAG], leaders: [] } },
    /n3 made no progress in 15 s without a fault.* n1 had lost power/,
  ],
  [
    'leaders deposed repeatedly',
    'recovery',
    { calm: { within: 4000, lagging: [], leaders: [{ node: 'n2', term: '7' }] } },
    /In 4 s without a fault, n2 led term 7/,
  ],
  [
    'writes stuck',
    'recovery',
    { stuck: { within: 60_000 }, unanswered: [], calm: { within: 4000, lagging: [LAG], leaders: [] } },
    /^(?!.*no progress)/,
  ],
  [
    'rejoined node without data',
    'replicas',
    { nodes: ['n1', 'n2'], unread: { n3: 'status 404' }, differences: [], within: 1 },
    /n1 and n2 returned their own copy of every key\. n3 still answered “status 404”/,
  ],
])('explains the finding “%s”', (kind, checker, details, text) => {
  const anomalies = [{ kind, summary: '' }];
  const check: CheckResult = { checker, verdict: 'invalid', summary: '', anomalies, details };
  const explainer = new CheckExplainer(check);
  for (const op of SILENT_LOSS_OF_LEADER) explainer.push(op);
  const { pattern, sentences } = explainer.finish();
  expect(pattern).toBe(kind);
  expect(sentences.join(' ')).toMatch(text);
});

test.each([
  ['node left behind', 'but n3 made no progress'],
  ['node without a role', 'but n2 made no progress'],
])('of two stalled nodes, “%s” is explained with its own', (kind, text) => {
  const lagging = [LAG, { node: 'n2', leader: 'n1', role: null, state: 'stalled' }] as const;
  const catchUp: CatchUpReport = { within: 60_000, isVirtual: true, lagging };
  const check: CheckResult = {
    checker: 'recovery',
    verdict: 'valid',
    compared: null,
    summary: '',
    details: { catchUp },
    ...judgeCatchUp(catchUp),
  };
  const { pattern, sentences } = new CheckExplainer(narrowToKind(check, kind)!).finish();
  expect(pattern).toBe(kind);
  expect(sentences.join(' ')).toContain(text);
});
