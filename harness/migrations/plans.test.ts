import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { temporaryFolder } from '../../testing/temporary-folder.ts';
import { migratePlan } from './plans.ts';

const root = temporaryFolder('recorded-delays');
const PLAN = 'host: sim\nsim: { reorder: 0.05 }\n';
const DELAYS = { reorderDelay: { min: '10ms', max: '100ms' }, slowFileCalls: true };

test.for<[string, object, string, object]>([
  ['a run of 0.6.0', { faultline: '0.6.0 (1a2b)' }, 'run-2/plan.yaml', DELAYS],
  ['a campaign of 0.6.0', { faultline: '0.6.0 (1a2b)' }, 'explored/7.yaml', DELAYS],
  ['a campaign of 0.5.0', { faultline: '0.5.0 (1a2b)' }, 'explored/7.yaml', {}],
  ['a campaign that names its delays', { faultline: '0.6.0', delaysInPlan: true }, 'explored/7.yaml', {}],
  ['a shard that 0.6.0 has merged', { faultline: '0.6.0 (1a2b)' }, 'explored-1/7.yaml', DELAYS],
  ['a folder that no report names', { faultline: '0.6.0 (1a2b)' }, 'explored-3/7.yaml', {}],
  ['a folder without a report', { faultline: '0.6.0 (1a2b)' }, '7.yaml', {}],
])('the plan of %s has the delays with which it ran', ([, metadata, file, delays]) => {
  const results = mkdtempSync(join(root, 'results-'));
  for (const name of ['run-2', 'explored', 'explored-1', 'explored-2']) mkdirSync(join(results, name));
  writeFileSync(join(results, 'run-2/run.json'), JSON.stringify({ format: 1, ...metadata }));
  writeFileSync(join(results, 'explored/report.json'), '{ "recorded": [{ "folder": "moved/plan/run-2" }] }');
  const merged = {
    failures: [{ plan: 'moved/plan/explored-1/7.yaml' }],
    recorded: [{ folder: 'moved/plan/run-2' }],
  };
  writeFileSync(join(results, 'explored-2/report.json'), JSON.stringify(merged));

  expect(parse(migratePlan(PLAN, join(results, file)))).toEqual({
    host: 'sim',
    sim: { reorder: 0.05, ...delays },
  });
});

test.each([
  ['0.6.0', DELAYS],
  ['0.7.0', {}],
])('the plan of a shard of %s needs no run beside it', (build, delays) => {
  expect(parse(migratePlan(PLAN, join(root, '7.yaml'), build))).toEqual({
    host: 'sim',
    sim: { reorder: 0.05, ...delays },
  });
});
