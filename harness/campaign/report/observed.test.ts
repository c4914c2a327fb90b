import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import type { TrialRun } from '../../run/plan/trial/trial.ts';
import { observeRun, findOperationSequences } from './observed.ts';
import { parseOps } from '../../../checkers/testing/ops.ts';
import { folderWith } from '../../run/runners/testing/project.ts';

/** Observes a run whose only fault was injected during start-up, and so is missing from its schedule. */
function restartOf(f: string, value: object, ...events: readonly string[]) {
  const folder = mkdtempSync(join(tmpdir(), 'faultline-observed-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  mkdirSync(join(folder, 'nodes'));
  const history = [
    { index: 0, time: 0, process: 'nemesis-0', type: 'invoke', f },
    { index: 1, time: 1, process: 'nemesis-0', type: 'ok', f, value },
    ...events.map((event, at) => ({
      index: 2 + at,
      time: 2,
      process: 'host',
      type: 'info',
      f: event,
      node: 'n1',
    })),
  ];
  return observeRun(folder, { history, schedule: [] } as unknown as TrialRun, 1000).restart;
}

test('a power loss during start-up counts as a restart', () => {
  expect(restartOf('power-loss.start', { targets: ['n1'] })).toBe('power-loss');
});

test('a server that a procedure stops and starts counts as a restart', () => {
  expect(restartOf('procedure.start', {}, 'node.stopped', 'node.restarted')).toBe('process');
  expect(restartOf('procedure.start', {}, 'node.stopped')).toBe('none');
});

test('a partition or a skipped crash does not count as a restart', () => {
  expect(restartOf('partition.start', { targets: ['n1'] })).toBe('none');
  expect(restartOf('crash.start', { skipped: 'the run was over' })).toBe('none');
});

test("a run's features are its distinct log messages and its changes of role", () => {
  const folder = folderWith({ 'nodes/n1/node.log': 'term 1\nterm 2\n  at main\n' });
  const history = parseOps(`
    0 host info node.status {"role":"follower"} @n1
    0 host info node.status {"role":"follower"} @n2
    1 host info node.status {"role":"follower"} @n1
    2 host info machine {} @n1
    3 host info node.status {"role":"leader"} @n1`);
  expect(observeRun(folder, { history, schedule: [] } as unknown as TrialRun, 1000).features).toEqual([
    expect.stringMatching(/^log term/),
    'role follower to leader among follower leader',
  ]);
});

test('a sequence ends with a new operation or has four, and none reaches beyond the workload', () => {
  const trace = {
    kinds: [{ operation: 'sync', file: 'wal' }],
    sequence: [0, 0, 0, 0, 0],
    times: [1, 2, 3, 4, 5],
  };
  const lengthsUntil = (time: number) =>
    findOperationSequences({ n1: trace as never }, time).sequences.map(({ length }) => length);
  expect([3, 4].map(lengthsUntil)).toEqual([[1], [1, 4]]);
});

test('a run has at most 300 features from its log', () => {
  const words = Array.from({ length: 301 }, (_, nth) =>
    String(nth).replaceAll(/\d/g, (digit) => 'ghijklmnop'[Number(digit)]!),
  );
  const folder = folderWith({ 'nodes/n1/node.log': words.join('\n') });
  expect(
    observeRun(folder, { history: [], schedule: [{ lane: 0 }] } as unknown as TrialRun, 1000),
  ).toMatchObject({ features: { length: 300 }, fileTriggeredEntries: [] });
});
