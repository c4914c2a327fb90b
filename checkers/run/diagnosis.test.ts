import { expect, test } from 'vitest';
import type { Json, Op } from '../../history/op.ts';
import { runCheckerOnHistory } from '../testing/judge.ts';
import { NonVacuityChecker } from './non-vacuity.ts';

const status = (node: string, value: Json) => ({
  process: 'host',
  type: 'info',
  f: 'node.status',
  node,
  value,
});
const followerStatus = { state: 'up', role: 'follower', leader: null, term: 0, commit: 0 };

function warningsOf(outcome: string, statuses: readonly object[], lines: readonly string[]) {
  const put = { process: 0, f: 'put', key: 'k', value: 1 };
  const entries = [{ ...put, type: 'invoke' }, { ...put, type: outcome }, ...statuses];
  const ops = entries.map((entry, index) => ({ ...entry, index, time: index }) as Op);
  const logs = () => [{ node: 'n1', file: 'output.log', lines }];
  return runCheckerOnHistory(new NonVacuityChecker({ okOps: 1, faults: 0 }, logs), ops).warnings;
}

test("if no operation succeeds, warnings show the nodes' last statuses and the most frequent problem in their logs", () => {
  const statuses = [
    status('n1', followerStatus),
    status('n2', followerStatus),
    status('n3', { state: 'up' }),
  ];
  const lines = [
    'tick 1',
    'tick 2',
    'tick 3',
    'warning: old flag',
    'unknown peer 10.0.0.2',
    'unknown peer 10.0.0.3',
  ];
  expect(warningsOf('fail', statuses, lines)).toEqual([
    'last statuses: n1 and n2 follower in term 0; n3 without a status; no status showed a leader, so check that the nodes reach each other and agree on their addresses and IDs',
    'most frequent problem in all logs (2 times), as n1 printed it: unknown peer 10.0.0.2',
  ]);
});

test('if no operation succeeds although the leader commits entries, a warning suggests checking the client', () => {
  const statuses = [1, 5].map((commit) => status('n1', { role: 'leader', leader: 'n1', term: 2, commit }));
  expect(warningsOf('info', statuses, [])).toEqual([
    'last statuses: n1 leader in term 2; entries were committed, so check the client',
    'the nodes printed nothing',
  ]);
});

test('if only final reads succeed, no warning blames the client', () => {
  const statuses = [1, 5].map((commit) => status('n1', { role: 'leader', leader: 'n1', term: 2, commit }));
  const finalRead = [
    { process: 'runner', type: 'info', f: 'final-reads' },
    ...['invoke', 'ok'].map((type) => ({ process: 1, type, f: 'get' })),
  ];
  expect(warningsOf('info', [...statuses, ...finalRead], [])).toContain('last statuses: n1 leader in term 2');
});

test('if operations fail with different errors, a warning also lists the less common ones', () => {
  const failures = ['not leader', 'not leader', 'not leader', 'disk full', 'disk full'].flatMap((error) => [
    { process: 1, type: 'invoke', f: 'put' },
    { process: 1, type: 'fail', f: 'put', error },
  ]);
  expect(warningsOf('fail', failures, [])?.[0]).toContain('not leader (3 times); disk full (2 times)');
});

test('if a node has exited after its last status, the warning says so and does not blame the addresses', () => {
  const statuses = [
    status('n1', followerStatus),
    status('n2', followerStatus),
    status('n1', { state: 'exited' }),
  ];
  expect(warningsOf('fail', statuses, [])?.[0]).toBe(
    'last statuses: n1 follower in term 0, then exited; n2 follower in term 0',
  );
});

test.each([
  'started: electionTimeout = 300ms',
  'timeout_ms=300',
  '{"election-timeout":"1s"}',
  "set 'replication_timeout' to 0.2",
])('the diagnosis quotes a timeout error, not the more frequent setting %s', (setting) => {
  expect(warningsOf('fail', [], [setting, setting, 'dial: i/o timeout'])?.[0]).toMatch(
    /problem.*dial: i\/o timeout$/,
  );
});

test('a run with a successful operation gets no diagnosis', () => {
  expect(warningsOf('ok', [status('n1', followerStatus)], ['error'])).toBeUndefined();
});

const NODE_ERROR = ['TypeError: no name', '    at save (/app/server.js:8:3)'];
const PYTHON_ERROR = [
  'Traceback (most recent call last):',
  '  File "/app/s.py", line 20, in save',
  "KeyError: 'k'",
];

test.each([
  [NODE_ERROR, /TypeError: no name; thrown in save \(.*server\.js:8\)$/],
  [PYTHON_ERROR, /KeyError: 'k'; thrown in save \(.*s\.py:20\)$/],
])('the logged exception %j is shown with its line if some or all operations failed', (lines, pattern) => {
  const failure = ['invoke', 'info'].map((type) => ({
    process: 1,
    type,
    f: 'put',
    key: 'k',
    failure: { kind: 'error', status: 500 },
  }));
  expect(warningsOf('ok', failure, lines)).toEqual([expect.stringMatching(pattern)]);
  expect(warningsOf('info', [], lines)).toEqual([expect.stringMatching(pattern)]);
  expect(warningsOf('ok', [], lines)).toBeUndefined();
});

test('the exception with which a node exited is not quoted again', () => {
  const exit = {
    process: 'host',
    type: 'info',
    f: 'node.exited',
    error: `it exited with code 1: ${NODE_ERROR[0]}`,
  };
  expect(warningsOf('info', [exit], NODE_ERROR)).toBeUndefined();
});
