import { expect, test } from 'vitest';
import type { ProofInterval, WhyEvent } from '../../store/why.ts';
import { proofLines } from './interval-lines.ts';

const powerLoss: WhyEvent = { at: 20, kind: 'fault', text: '▼ power-loss n1' };
const logLine: WhyEvent = { at: 30, kind: 'log', node: 'n1', text: 'opened the log' };

function textOf(events: WhyEvent[], functionCount: number): string {
  const code = Array.from({ length: functionCount }, (_, nth) => ({
    name: `recover${nth}`,
    isBranch: false,
    earlierRuns: 0,
    at: 30,
  }));
  const proof: ProofInterval = { from: 10, until: 90, operations: [], faults: [], events, omitted: 0, code };
  return proofLines(proof).join('\n');
}

test('the code and the log lines of a whole restart are left out, but not its fault', () => {
  const text = textOf([powerLoss, logLine], 150);
  expect(text).toMatch(/power-loss n1\n +and 1 more event\nMore than 100 functions/);
  expect(text).not.toContain('recover');
});

test('the code is listed if there is little of it, or if no fault explains it', () => {
  for (const text of [textOf([powerLoss, logLine], 20), textOf([logLine], 150)])
    expect(text).toMatch(/opened the log[^]*recover0/);
});
