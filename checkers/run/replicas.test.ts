import { expect, test } from 'vitest';
import { runCheckerOnHistory } from '../testing/judge.ts';
import {
  describeDifference,
  ReplicasChecker,
  type ReplicaDifference,
  type ReplicaReport,
} from './replicas.ts';

const UNREAD = { unread: { n2: 'MOVED' } };

test.each<[report: Partial<ReplicaReport>, summary: string, warnings?: string[]]>([
  [{}, 'n1, n2 agree on 3 keys'],
  [
    { ...UNREAD, comparedKeys: 2 },
    'the copies that were read agree, for 2 of 3 keys',
    ['the copy of n2 could not be read: MOVED'],
  ],
  [UNREAD, 'no two nodes were compared', ['the copy of n2 could not be read: MOVED']],
])('replicas without a difference and with %j: %s', (report, summary, warnings) => {
  const value = {
    keys: 3,
    nodes: ['n1', 'n2'],
    unread: {},
    differing: 0,
    differences: [],
    within: 1,
    ...report,
  };
  const result = runCheckerOnHistory(new ReplicasChecker(), [
    { index: 0, time: 0, process: 'runner', type: 'info', f: 'replicas', value },
  ]);
  expect([result.verdict, result.summary, result.warnings]).toEqual(['valid', summary, warnings]);
});

test.each<[key: string, copies: ReplicaDifference['copies'], text: string]>([
  ['k', { n1: 1, n2: 1, n3: [2] }, 'for key "k", n1 and n2 have 1, but n3 has [2]'],
  ['', { n1: [1, 2], n2: [1] }, 'n1 has 2, but n2 lacks 2'],
  ['', { n1: [1, 2, 3], n2: [1, 3, 2] }, 'at position 2, n1 has 2, but n2 has 3'],
])('the copies of "%s", %j, differ so: %s', (key, copies, text) => {
  expect(describeDifference({ key, copies, isLasting: true })).toBe(text);
});
