import { expect, test } from 'vitest';
import type { WhyReport } from '../../store/why.ts';
import { debuggerLines } from './debug-lines.ts';
import { nextStepLines } from './why-lines.ts';

const proof = {
  from: 10,
  until: 40,
  operations: [
    { node: 'n1', from: 1 },
    { node: 'n2', from: 10 },
    { node: 'n3', from: 30 },
  ],
};
const timelineWith = (kind: string) => ({
  interval: { from: { at: 20 }, to: { at: 21 } },
  events: [{ kind }],
});

test.skipIf(debuggerLines('run').length === 0).each([
  ['an invariant', { broken: { node: 'n4', from: 5, until: 6 } }, ' --node n4 --at 5ms'],
  ['a proof', { proof }, ' --node n2 --at 10ms'],
  ['a proof and an interval', { proof, timeline: timelineWith('op') }, ' --node n3 --at 20ms'],
  ['a proof and a fault', { proof, timeline: timelineWith('fault') }, ' --node n3 --at 30ms'],
  ['only a fault', { timeline: timelineWith('fault') }, ''],
])('where the printed debug command stops for %s', (_, report, options) => {
  const text = nextStepLines(report as unknown as WhyReport, 'run', true).join('\n');
  expect(/faultline debug run(.*)/.exec(text)?.[1]).toBe(options);
});
