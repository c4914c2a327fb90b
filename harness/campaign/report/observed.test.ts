import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import type { TrialRun } from '../../run/plan/trial/trial.ts';
import { observeRun } from './observed.ts';

/** Observes a run whose only fault was injected during start-up, and so is missing from its schedule. */
function restartOf(f: string, value: object) {
  const folder = mkdtempSync(join(tmpdir(), 'faultline-observed-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  mkdirSync(join(folder, 'nodes'));
  const history = [
    { index: 0, time: 0, process: 'nemesis-0', type: 'invoke', f },
    { index: 1, time: 1, process: 'nemesis-0', type: 'ok', f, value },
  ];
  return observeRun(folder, { history, schedule: [] } as unknown as TrialRun, 1000).restart;
}

test('a power loss during start-up counts as a restart', () => {
  expect(restartOf('power-loss.start', { targets: ['n1'] })).toBe('power-loss');
});

test('a partition or a skipped crash does not count as a restart', () => {
  expect(restartOf('partition.start', { targets: ['n1'] })).toBe('none');
  expect(restartOf('crash.start', { skipped: 'the run was over' })).toBe('none');
});
