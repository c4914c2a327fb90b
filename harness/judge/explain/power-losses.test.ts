import { expect, test } from 'vitest';
import type { CheckResult } from '../../../checkers/types.ts';
import { explainFailedRestart } from './failed-restart.ts';
import { powerLossSentences } from './power-losses.ts';

const losses = [1, 2, 3, 4, 5, 6, 7].map((second) => ({
  node: 'n1',
  loses: 'unsynced',
  time: second * 1e9,
  files: [{ file: 'log', bytes: second }],
  moreFiles: 0,
  names: [],
  moreNames: 0,
}));
const nodesCheckResult: CheckResult = {
  checker: 'nodes',
  verdict: 'valid',
  compared: null,
  summary: '',
  details: { losses },
};

test.each([
  [1.5, 2.5, ['2'], '1'],
  [1.5, 6.5, ['2', '3', '4'], '3'],
  [4.2, 4.8, ['2', '3', '4'], '1'],
  [0.1, 0.9, [], undefined],
])(
  'the explanation of a violation from %d s to %d s mentions only earlier power losses',
  (from, until, expectedLosses, others) => {
    const text = powerLossSentences([nodesCheckResult], { from: from * 1e9, endTime: until * 1e9 }).join(
      '\n',
    );
    expect(Array.from(text.matchAll(/(\d) bytes? of log/g), ([, bytes]) => bytes)).toEqual(expectedLosses);
    expect(/(\d) other power failure/.exec(text)?.[1]).toBe(others);
  },
);

test.each([
  ['n1', true],
  ['n2', false],
])(
  "the explanation of a failed restart of %s mentions only that node's power losses",
  (node, isMentioned) => {
    const failedRestart = { fault: 'power-loss', faultTime: 1e9, restartTime: 2e9 };
    const ended = [{ node, time: 3e9, reason: 'corrupt log', failedRestart }];
    const checks: CheckResult[] = [{ ...nodesCheckResult, verdict: 'invalid', details: { losses, ended } }];
    const text = powerLossSentences(checks, explainFailedRestart(checks)!.period).join(' ');
    expect(text.includes('The power loss of n1')).toBe(isMentioned);
  },
);
