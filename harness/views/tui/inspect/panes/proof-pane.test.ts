import { expect, test } from 'vitest';
import type { Proof } from '../../../../judge/explain/proofs.ts';
import { ProofPane } from './proof-pane.ts';

const WRITE_SKEW_PROOF: Proof = {
  level: 'serializable',
  name: 'write skew',
  sentences: [
    'T1 read x without 2, so T1 came before T2.',
    'T2 read y without 1, so T2 came before T1.',
    'No order fits.',
  ],
  transactions: [
    { begin: 4, end: 6, process: 0, steps: 'read x → [], append 1 to y' },
    { begin: 5, end: null, process: 1, steps: 'read y → [], append 2 to x' },
  ],
  circle: [
    { transaction: 0, before: 'read x without 2 of' },
    { transaction: 1, before: 'read y without 1 of' },
  ],
};

function renderPane(pane: ProofPane): readonly string[] {
  return pane.frame({ columns: 80, rows: 40 }).map((line) => line.map(({ text }) => text).join(''));
}

test("the inspector's proof pane steps through the proof of a violation, and Enter jumps to the operation of a step", () => {
  const jumps: number[] = [];
  const pane = new ProofPane([WRITE_SKEW_PROOF], (index) => jumps.push(index));
  expect(renderPane(pane)).toEqual([
    'write skew rules out serializable',
    '',
    '  T1  process 0  read x → [], append 1 to y  op 4 – 6',
    '  T2  process 1  read y → [], append 2 to x  op 5',
    '',
    'step 1 of 3',
    '  ▸ T1 read x without 2, so T1 came before T2.',
    '',
    '    ┌▶ T1',
    '    │   │ read x without 2 of',
    '    │  T2',
    '    └───┘ read y without 1 of',
  ]);
  pane.key('right');
  expect(renderPane(pane)).toContain('  ▸ T2 read y without 1, so T2 came before T1.');
  for (let press = 0; press < 5; press++) pane.key('right');
  expect(renderPane(pane)).toContain('step 3 of 3');
  pane.key('home');
  pane.key('return');
  expect(jumps).toEqual([4]);
});

test("the inspector's proof pane switches between several proofs", () => {
  const pane = new ProofPane(
    [WRITE_SKEW_PROOF, { ...WRITE_SKEW_PROOF, name: 'stale read', level: 'strict-serializable' }],
    () => undefined,
  );
  expect(renderPane(pane)[0]).toBe('write skew rules out serializable · proof 1 of 2');
  pane.key('n');
  expect(renderPane(pane)[0]).toBe('stale read rules out strict-serializable · proof 2 of 2');
});
