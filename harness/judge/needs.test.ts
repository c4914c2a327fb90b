import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { createModelByName } from '../../checkers/linearizable/models.ts';
import { loadCatalogue, loadPlan } from '../plan/index.ts';
import { canSegment } from './long-history.ts';
import { estimateNeeds, type AvailableResources, type ResourceNeeds, tooLongToShrink } from './needs.ts';

const GB = 2 ** 30;
const PLAN_PATH = fileURLToPath(new URL('../../plans/raft-kv.yaml', import.meta.url));
const SOAK_OVERRIDES = ['time=8h', 'workload.rate=5000/s'];

async function estimateNeedsWithOverrides(
  set: readonly string[],
  available: Partial<AvailableResources> = {},
): Promise<ResourceNeeds | undefined> {
  const loaded = loadPlan(PLAN_PATH, { set }, await loadCatalogue([PLAN_PATH], { set }));
  if (!('plan' in loaded)) throw new Error(JSON.stringify(loaded.problems));
  return estimateNeeds(loaded.plan, () => ({ disk: 100 * GB, memory: 16 * GB, heap: 4 * GB, ...available }));
}

test('a short run gets no warning about memory or disk space', async () => {
  expect(await estimateNeedsWithOverrides([])).toBeUndefined();
});

test('a long kv run is estimated to need much disk space, but bounded memory', async () => {
  expect(await estimateNeedsWithOverrides(SOAK_OVERRIDES)).toMatchObject({
    operations: 144e6,
    bounded: true,
    fits: true,
  });
  expect((await estimateNeedsWithOverrides(SOAK_OVERRIDES, { disk: GB }))!.lines.at(-1)).toMatch(
    /^warning: .* disk, which has 1.0 GB free/,
  );
});

test('the memory estimate of a check that holds the whole history is compared with the memory and heap limits', async () => {
  const held = [...SOAK_OVERRIDES, 'checks=[linearizable,sequential]'];
  const { lines, fits } = (await estimateNeedsWithOverrides(held))!;
  expect(fits).toBe(false);
  expect(lines[1]).toBe(
    'the check sequential of workload kv holds the whole history, in about 53.6 GB of memory',
  );
  expect(lines[2]).toContain("will not fit in this machine's 16.0 GB");
  expect((await estimateNeedsWithOverrides(held, { memory: 128 * GB }))!.lines[2]).toContain(
    '--max-old-space-size=54932',
  );
});

test('a run fits if exactly the estimated resources are available', async () => {
  const held = [...SOAK_OVERRIDES, 'checks=[sequential]'];
  const { disk, memory } = (await estimateNeedsWithOverrides(held))!;
  const { fits, lines } = (await estimateNeedsWithOverrides(held, { disk, memory, heap: memory / 2 }))!;
  expect([fits, lines[0]]).toEqual([true, expect.stringContaining('up to 144,000,000 operations')]);
  expect([tooLongToShrink(1, 800), tooLongToShrink(1, 799)]).toEqual([undefined, expect.any(String)]);
});

test.each([
  ['linearizable', 'kv', true],
  ['linearizable', 'stack', false],
  ['linearizable', 'absent', false],
  ['sequential', 'kv', false],
] as const)('whether %s can check the model %s in segments: %s', (check, model, expected) => {
  expect(canSegment([check], createModelByName(model))).toBe(expected);
});
