import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { RunVerdict } from '../../store/verdict.ts';
import { nodeLogLines } from './node-log.ts';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'faultline-words-'));
  mkdirSync(join(folder, 'nodes', 'n1'), { recursive: true });
});
afterEach(() => rmSync(folder, { recursive: true }));

const START_TIME = '2026-01-02T03:04:05.000Z';

function verdictForNode(node: string | null): RunVerdict {
  const blockedOperation = { invoke: 7, node, invoked: 1e9, completed: 1.1e9 };
  const details = { keys: [{ counterexample: { blocked: 7, operations: [blockedOperation] } }] };
  const checks = [{ checker: 'linearizable', verdict: 'invalid', summary: '', details }];
  return { host: 'stdio', started: START_TIME, checks } as unknown as RunVerdict;
}

test('the terminal report shows a wrong answer with the surrounding log of only the node that gave it', () => {
  const log = [900, 1010, 1050, 1200].map((ms) =>
    JSON.stringify({ time: Date.parse(START_TIME) + ms, event: `at ${ms}\u001b[2J` }),
  );
  writeFileSync(join(folder, 'nodes', 'n1', 'node.log'), log.join('\n'));
  const lines = nodeLogLines(verdictForNode('n1'), folder).map(stripVTControlCharacters);
  expect(lines.slice(0, 2)).toEqual(['', 'Log of n1 around that time:']);
  expect(lines.slice(2).map((line) => line.slice(0, 19))).toEqual([
    '  1.0100 s  at 1010',
    '  1.0500 s  at 1050',
  ]);
  expect(lines.join('')).not.toContain('\u001b');
  expect(nodeLogLines(verdictForNode(null), folder)).toEqual([]);
  expect(nodeLogLines(verdictForNode('n2'), folder)).toEqual([]);
});
