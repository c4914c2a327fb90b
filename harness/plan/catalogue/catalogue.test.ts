/** Tests that the catalogue, the built-in plans and the JSON Schema for editors are consistent. */
import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { z } from 'zod';
import { loadCatalogue } from './load-catalogue.ts';
import { formatProblems } from '../format.ts';
import { planJsonSchema } from '../schema/json-schema.ts';
import { loadPlan } from '../load.ts';

const componentCatalogue = await loadCatalogue();
const schema = z.fromJSONSchema(planJsonSchema(componentCatalogue) as Parameters<typeof z.fromJSONSchema>[0]);
const validPlan = { system: { name: Object.keys(componentCatalogue.systems)[0] }, workload: { name: 'kv' } };
const planFiles = readdirSync('plans', { recursive: true, encoding: 'utf8' }).filter((file) =>
  file.endsWith('.yaml'),
);

describe.each(planFiles)('%s', (file) => {
  test('the built-in plan is valid', { tags: ['deep'] }, () => {
    const loaded = loadPlan(join('plans', file), {}, componentCatalogue);
    expect('problems' in loaded ? formatProblems(loaded.problems) : '').toBe('');
  });

  test('the built-in plan satisfies the JSON Schema', { tags: ['deep'] }, () => {
    expect(schema.safeParse(parse(readFileSync(join('plans', file), 'utf8'))).error?.issues ?? []).toEqual(
      [],
    );
  });
});

test('the JSON Schema accepts a duration of 0 without a unit', () => {
  expect(schema.safeParse({ ...validPlan, nemesis: [{ fault: 'crash', for: 0 }] }).success).toBe(true);
});

test.each([
  { nemesis: [{ fault: 'packet', loss: 0.05, reorder: '10%' }] },
  { nemesis: [{ fault: 'clock', mode: 'drift', drift: { min: '-0.5%', max: 0.02 } }] },
  { nemesis: [{ fault: 'clock', offset: '-2s' }] },
  { nemesis: [{ fault: 'disk', trouble: 'slow', delay: '200ms' }] },
  { nemesis: [{ fault: 'flip', for: 0 }] },
])('the plan %j satisfies the JSON Schema', (overrides) => {
  expect(schema.safeParse({ ...validPlan, ...overrides }).error?.issues ?? []).toEqual([]);
});

test.each([
  { time: 30 },
  { time: '30 parsecs' },
  { hots: 'process' },
  { name: 'a/b' },
  { system: { name: 'nobody' } },
  { workload: { name: 'kv', rate: 5 } },
  { nemesis: [{ fault: 'pause', shape: 'one' }] },
  { nemesis: [{ fault: 'pause', target: 'some body' }] },
  { nemesis: [{ fault: 'partition', shape: 'bridges' }] },
  { nemesis: [{ fault: 'packet', loss: 5 }] },
  { nemesis: [{ fault: 'packet', loss: '-5%' }] },
  { nemesis: [{ fault: 'clock', offset: 5 }] },
  { nemesis: [{ fault: 'disk', trouble: 'sick' }] },
])('the plan %j violates the JSON Schema', (invalidFields) => {
  expect(schema.safeParse(validPlan).success).toBe(true);
  expect(schema.safeParse({ ...validPlan, ...invalidFields }).success).toBe(false);
});
