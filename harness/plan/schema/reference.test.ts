import { readFileSync } from 'node:fs';
import { format, type FormatConfig } from 'oxfmt';
import { expect, test } from 'vitest';
import { planReference } from '../testing/reference.ts';

const referencePath = new URL('../../../docs/reference/plan-fields.md', import.meta.url).pathname;
const formatConfig = JSON.parse(
  readFileSync(new URL('../../../.oxfmtrc.json', import.meta.url), 'utf8'),
) as FormatConfig;

/** After a schema change, regenerate the page with `npx vitest run harness/plan/schema/reference.test.ts -u`. */
test('docs/reference/plan-fields.md matches the schema', async () => {
  const { code, errors } = await format(referencePath, planReference(), formatConfig);
  expect(errors).toEqual([]);
  await expect(code).toMatchFileSnapshot(referencePath);
});

test('the plan reference spells out every type, and lists shared fields once', () => {
  const reference = planReference().replaceAll('\n  ', ' ');
  expect(reference).not.toContain('undefined');
  expect(reference).toContain('**`drift`** (fraction or range)');
  expect(reference.split('Command that starts one node')).toHaveLength(2);
  expect(reference.split('Keeps the fault active')).toHaveLength(2);
  expect(reference.split('Method and path, such as')).toHaveLength(2);
});

test('docs/reference/plan.md mentions every top-level field', () => {
  const prose = readFileSync(new URL('../../../docs/reference/plan.md', import.meta.url), 'utf8');
  const top = /## Top-level fields\n\n[^]*?\n\n/.exec(planReference())?.[0] ?? '';
  const fields = [...top.matchAll(/^- \*\*`(\w+)`/gm)].map(([, name]) => name!);
  expect(fields.length).toBeGreaterThan(10);
  for (const field of fields) expect(prose).toMatch(new RegExp(`\\b${field}:|\`${field}\``));
});
