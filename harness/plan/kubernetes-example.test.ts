import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { parse, parseAllDocuments } from 'yaml';
import { loadCatalogue, resolvePlan } from './index.ts';

const readDocument = (path: string): string =>
  readFileSync(new URL(`../../docs/${path}`, import.meta.url), 'utf8');

test('the plan in the Kubernetes example is valid, and equals the one in the documentation', async () => {
  const plan = String(
    parseAllDocuments(readDocument('kubernetes/run.yaml'))[0]!.getIn(['data', 'plan.yaml']),
  );
  expect(resolvePlan(plan, '/plan/plan.yaml', {}, await loadCatalogue())).toMatchObject({
    plan: { host: 'attached' },
  });
  const [, exampleYaml = ''] =
    /## Kubernetes\n.*?```yaml\n([^`]+)```/s.exec(readDocument('reference/machines.md')) ?? [];
  expect(parse(exampleYaml)).toEqual({ system: (parse(plan) as { system: unknown }).system });
});
