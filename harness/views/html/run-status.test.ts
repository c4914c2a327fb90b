import { expect, test } from 'vitest';
import { runStatus } from './run-status.ts';

const KNOWN_FINDINGS = [{ signature: 'set: lost element', summary: '', known: true as const }];

test.each([
  ['invalid', 'valid', false, [], 'invalid', 'invalid'],
  ['invalid', 'invalid', true, [], 'expected violation', 'expected'],
  ['invalid', 'invalid', false, [], 'invalid, another finding', 'invalid'],
  ['invalid', 'valid', true, KNOWN_FINDINGS, 'known violation', 'expected'],
  ['valid', 'invalid', false, [], 'valid, expected invalid', 'invalid'],
  ['valid', 'valid', true, [], 'valid', 'valid'],
] as const)(
  'the page of a run with the verdict %s that expected %s (met: %s) is red only if the command fails',
  (verdict, expected, met, findings, text, tone) => {
    expect(runStatus({ verdict, expect: expected, met, findings: [...findings] })).toEqual({ text, tone });
  },
);
