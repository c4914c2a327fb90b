import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { loadCatalogue, resolvePlan } from './index.ts';

const readDocument = (path: string): string =>
  readFileSync(new URL(`../../docs/${path}`, import.meta.url), 'utf8');

test('the plan in the Kubernetes example is valid', async () => {
  const plan = String(
    parseAllDocuments(readDocument('kubernetes/run.yaml'))[0]!.getIn(['data', 'plan.yaml']),
  );
  expect(resolvePlan(plan, '/plan/plan.yaml', {}, await loadCatalogue())).toMatchObject({
    plan: { host: 'attached' },
  });
});
