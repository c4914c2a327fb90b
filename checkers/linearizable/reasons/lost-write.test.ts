import { expect, test } from 'vitest';
import type { ObservedOperation } from '../../observed.ts';
import { lossOf } from './lost-write.ts';
import type { Subject } from './reason.ts';

/** The claim about a write that n1 acknowledged at time 0 and that the only final read lacks. */
function claimFor(node: string, seconds: number): string | undefined {
  const write = { op: 0, end: 1, node: 'n1', invoked: 0, completed: 0 } as ObservedOperation;
  const failing = { op: 3, end: 4, node, invoked: seconds * 1e9 } as ObservedOperation;
  const observations = [{ operation: failing, value: null }];
  const subject = { failing, finalReads: 2, crashAfter: () => undefined } as unknown as Subject;
  return lossOf({ write, observations, hasWrite: () => false, lacksWrite: () => true }, subject)?.is;
}

test('a write is not lost if another node lacks it just after the acknowledgement', () => {
  expect(claimFor('n2', 0.001)).toBeUndefined();
  expect(claimFor('n2', 5)).toBe('missing at the end');
  expect(claimFor('n1', 0.001)).toBe('missing at the end');
});
