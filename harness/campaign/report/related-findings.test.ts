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

const FAILED_RESTART =
  'n# could not restart on its own data at # s: it exited with code #: panic: no log (in load)';

test.each([
  [FAILED_RESTART, 'crash: panic: no log (in load)', 'same crash'],
  ['crash: panic: no log (in load)', FAILED_RESTART, 'same crash'],
  [FAILED_RESTART, 'crash: panic: no log (in save)', undefined],
  [FAILED_RESTART, 'crash: panic: no log', 'same crash'],
  [FAILED_RESTART, 'crash: log (in load)', undefined],
])('"%s" and "%s" are related by: %s', (first, second, reason) => {
  const failures = new Failures();
  for (const [seed, kind] of [first, first, second].entries())
    failures.add([{ checker: 'nodes', kind, summary: '' }], { seed });
  expect(withRelations(failures.groups, 3)[1]!.mayShareCauseWith?.reason).toBe(reason);
});
