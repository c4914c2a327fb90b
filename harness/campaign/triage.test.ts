import { expect, test } from 'vitest';
import type { Expectation } from '../judge/findings/expectation.ts';
import { exactMark, type Finding } from '../judge/findings/finding.ts';
import type { Judged } from '../run/subject.ts';
import { triage, type Finished, type Triage } from './triage.ts';

const finding = (checker: string, kind: string, ...aliases: string[]): Finding => ({
  checker,
  kind,
  summary: kind,
  aliases,
});
const judged = (verdict: Judged['verdict'], findings: Finding[] = [], ...undecided: string[]): Judged => ({
  kind: 'judged',
  verdict,
  findings,
  undecided: undecided.map((checker) => finding(checker, 'no verdict')),
  virtual: 0,
});

const LOST = finding('set', 'lost');
const STALE = finding('linearizable', 'stale read');
const PANIC = finding('nodes', 'crash: panic');
const ABORT = finding('nodes', 'crash: abort');
const STALL = finding('stall', 'timeout (in flush)', 'stall: timeout');
const KNOWN = new Set(['set: lost', 'nodes: crash: panic', 'stall: timeout']);
const WEAK: Expectation = { expect: 'invalid' };

test.each<[string, Triage['status'], Finished, number, Expectation?]>([
  ['no finding', 'valid', judged('valid'), 0],
  ['no verdict', 'unknown', judged('unknown', [], 'set'), 0],
  ['the verdict invalid but no finding', 'unknown', judged('invalid'), 0],
  ['a new finding', 'invalid', judged('invalid', [STALE]), 1],
  ['a new finding and no verdict', 'invalid', judged('unknown', [STALE], 'run'), 1],
  ['a new finding beside a known one', 'invalid', judged('invalid', [LOST, STALE]), 1],
  ['a known finding', 'known', judged('invalid', [LOST]), 0],
  ['a known finding and an undecided check', 'unknown', judged('invalid', [LOST], 'run'), 0],
  ['a known crash that leaves a check undecided', 'known', judged('invalid', [PANIC], 'set'), 0],
  ['a known crash and an unreadable assertion', 'unknown', judged('invalid', [PANIC], 'assertions'), 0],
  ['no test', 'skipped', { ...judged('unknown'), isSkipped: true }, 0],
  ['no test but a new finding', 'invalid', { ...judged('unknown', [STALE]), isSkipped: true }, 1],
  ['a wrong result in a weak variant', 'known', judged('invalid', [STALE]), 0, WEAK],
  ['a crash in a weak variant', 'invalid', judged('invalid', [STALE, ABORT]), 1, WEAK],
  [
    'a crash that its variant lists',
    'known',
    judged('invalid', [ABORT]),
    0,
    { ...WEAK, expectedFindings: ['nodes: crash: abort'] },
  ],
  ['an error', 'crashed', { kind: 'crashed', error: 'no space' }, 1],
  ['no end', 'hung', { kind: 'hung', limit: 5 }, 1],
])('a seed with %s counts as %s', (_, status, outcome, failures, variant) => {
  const triaged = triage(outcome, KNOWN, variant);
  expect([triaged.status, triaged.failures.length]).toEqual([status, failures]);
});

test('a wide entry is named with the finding that it matches, and an exact one does not match', () => {
  const outcome = judged('invalid', [LOST, STALL]);
  expect(triage(outcome, KNOWN, undefined).knownFindings).toEqual([
    LOST,
    { ...STALL, wideEntries: ['stall: timeout'] },
  ]);
  expect(triage(outcome, new Set([...KNOWN, exactMark('stall: timeout')]), undefined).failures).toEqual([
    STALL,
  ]);
});
