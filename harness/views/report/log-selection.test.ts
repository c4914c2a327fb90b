import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { selectLogs } from './log-selection.ts';

/** Returns a `nodes` folder in which each node has a log line at each of its times. */
function writeNodeLogs(logs: { readonly [node: string]: readonly number[] }): string {
  const run = mkdtempSync(join(tmpdir(), 'faultline-logs-'));
  onTestFinished(() => rmSync(run, { recursive: true }));
  for (const [node, times] of Object.entries(logs)) {
    mkdirSync(join(run, 'nodes', node), { recursive: true });
    const lines = times.map((time) => JSON.stringify({ time, event: `at ${time}` }));
    writeFileSync(join(run, 'nodes', node, 'node.log'), ['not JSON', ...lines].join('\n'));
  }
  return join(run, 'nodes');
}

const range = (length: number): number[] => Array.from({ length }, (_, index) => index);

test('short node logs are included completely, even if no line is near the violation', () => {
  expect(selectLogs(writeNodeLogs({ n1: [101, 103], n2: [102] }), 100, [60_000])).toEqual({
    nodes: ['n1', 'n2'],
    lines: [
      { node: 0, time: 1, text: 'at 101' },
      { node: 1, time: 2, text: 'at 102' },
      { node: 0, time: 3, text: 'at 103' },
    ],
    total: 3,
    gaps: [],
  });
});

test('a long log keeps the lines closest to each time of interest, and records its gaps', () => {
  const { lines, total, gaps } = selectLogs(writeNodeLogs({ n1: range(10_000) }), 0, [0, 7000.5])!;
  expect([lines.length, total]).toEqual([6000, 10_000]);
  expect(gaps).toEqual([
    { node: 0, from: 2000, until: 5000, lines: 3001 },
    { node: 0, from: 9001, until: 9999, lines: 999 },
  ]);
});

test('the selected log lines stay within the limit even if many have the same time', () => {
  expect(selectLogs(writeNodeLogs({ n1: range(7000).fill(5) }), 0, [5])!.lines).toHaveLength(6000);
});

test('a run without node logs has no selected log lines', () => {
  expect(selectLogs(writeNodeLogs({}), 0, [0])).toBeNull();
});
