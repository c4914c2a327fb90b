import { expect, test } from 'vitest';
import { Failures } from './failures.ts';
import { withRelations } from './related-findings.ts';

/** Each word is a seed, each letter a finding, `!` a power loss, and `.` a seed without a finding. */
test.each([
  ['ab ab', 'same seeds'],
  ['a ab ab . . . . . . .', 'same seeds'],
  ['a ab ab . . . . . .', undefined],
  ['a ab b', undefined],
  ['a! a! b! b!', 'power loss'],
  ['a! a! b! b', undefined],
  ['a! a! b!', undefined],
])('the seeds %s relate b to a by: %s', (seeds, reason) => {
  const failures = new Failures();
  for (const [seed, word] of seeds.split(' ').entries()) {
    const findings = [...word.replace(/[!.]/, '')].map((kind) => ({ checker: 'set', kind, summary: '' }));
    failures.add(findings, { seed }, word.endsWith('!') ? 'power-loss' : 'none');
  }
  const groups = withRelations(failures.groups, seeds.split(' ').length);
  expect(groups.map((group) => group.mayShareCauseWith)).toEqual([
    undefined,
    reason && { signature: 'set: a', reason },
  ]);
});

test('among many findings, one shared seed is a coincidence', () => {
  const failures = new Failures();
  for (const [seed, word] of 'a ab c c d d'.split(' ').entries())
    failures.add(
      [...word].map((kind) => ({ checker: 'set', kind, summary: '' })),
      { seed },
    );
  const relationAmong = (seedCount: number) =>
    withRelations(failures.groups, seedCount).at(-1)!.mayShareCauseWith?.signature;
  expect([relationAmong(40), relationAmong(80)]).toEqual([undefined, 'set: a']);
});
