/**
 * Simulates each plan of the built-in systems as it is shipped, at its own seed.
 *
 * @module-tag deep
 */
import { expect, test } from 'vitest';
import { loadCatalogue, loadPlan, planNames } from '../harness/plan/index.ts';
import { simulate } from '../harness/run/plan/run-in-memory.ts';

const catalogue = await loadCatalogue();

// The scenes have a test of their own, and the other folders hold swarms and plans of programs.
const plans = planNames().filter(({ name }) => !name.includes('/') || /^bugs\/.*\//.test(name));

test.each(plans)('$name has the verdict that it expects', async ({ file }) => {
  const loaded = loadPlan(file, { host: 'sim' }, catalogue);
  if ('problems' in loaded) throw new Error(JSON.stringify(loaded.problems));
  const { plan, isSeedDrawn } = loaded;
  // A violation that depends on a random seed would not always be found.
  expect(isSeedDrawn === true && plan.expect === 'invalid').toBe(false);

  const { verdict } = await simulate(isSeedDrawn ? { ...plan, seed: 1 } : plan, { measured: false });
  expect(verdict).toBe(plan.expect);
});
