import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { SUMMARY_FILE } from '../../../tracer/index.ts';
import type { Plan } from '../../plan/index.ts';
import { withTracerCaveats } from './tracer-caveats.ts';

test.for([
  ['valid', { list: [{}, {}] }, 1, /^1 of 2 listed holds did not take place/],
  ['valid', { list: [{}, {}] }, 0, /^2 of 2 listed holds did not take place/],
  ['valid', { list: [{}, {}] }, 2, /^$/],
  ['invalid', { list: [{}, {}] }, 1, /^$/],
  ['valid', true, 0, /^$/],
] as const)(
  'a %s run with holds %j, of which %i took place, warns %s',
  ([verdict, holds, count, warning]) => {
    const folder = mkdtempSync(join(tmpdir(), 'faultline-holds-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    writeFileSync(join(folder, SUMMARY_FILE), JSON.stringify({ holds: { count } }));
    const checks = [{ checker: 'linearizable', verdict, summary: '', details: null }];
    const [check] = withTracerCaveats(checks, { holds } as unknown as Plan, folder);
    expect(check!.warnings?.join() ?? '').toMatch(warning);
  },
);
