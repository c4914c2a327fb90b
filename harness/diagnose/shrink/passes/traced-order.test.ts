/** The order of the passes for a program under the tracer, against a failure whose proof cites no operation. */
import { expect, test } from 'vitest';
import type { SystemEntry } from '../../../plan/fields/catalogue.ts';
import type { Plan } from '../../../plan/index.ts';
import type { Trial } from '../../../run/plan/trial/trial.ts';
import { search } from '../search.ts';
import { fakeSimulationResult, listedOperation, partitionBetween, planOf } from '../testing/oracle.ts';
import { selectShrinkPasses } from './index.ts';

const operationCount = ({ workload }: Plan): number => workload.operations!.length;
const linkCount = ({ schedule }: Plan): number =>
  schedule!.flatMap(({ effect }) => ('links' in effect ? effect.links : [])).length;

/** Returns the tries that failed. */
async function shrink(operations: number, fails: (plan: Plan) => boolean): Promise<readonly Plan[]> {
  const start = planOf({
    operations: Array.from({ length: operations }, (_, nth) => listedOperation(nth, 0, 'k1')),
    schedule: [partitionBetween(100, 900, 'n1-n2', 'n1-n3')],
    time: 1000,
  });
  const trial: Trial = {
    isDeterministic: true,
    cost: 'processes',
    run: async (plan) => fakeSimulationResult(plan, fails(plan) ? 'invalid' : 'valid', 'other'),
  };
  const failed: Plan[] = [];
  await search({ plan: start, run: await trial.run(start) }, ({ verdict }) => verdict === 'invalid', {
    run: (plan) => trial.run(plan),
    passes: selectShrinkPasses({ nodes: { min: 5 } } as SystemEntry, { checker: 'other' }, trial),
    retriesPerStage: [0],
    hasTimeLeft: () => true,
    signal: new AbortController().signal,
    onProgress: () => undefined,
    onFailing: ({ plan }) => failed.push(plan),
  });
  return failed;
}

test('all operations go in one try if a fault alone causes the failure', async () => {
  const failed = await shrink(40, (plan) => linkCount(plan) > 0);
  expect(operationCount(failed[0]!)).toBe(0);
  expect(linkCount(failed.at(-1)!)).toBe(1);
});

test('a fault is not narrowed at the price of an operation', async () => {
  const failed = await shrink(
    3,
    (plan) => linkCount(plan) > 0 && operationCount(plan) >= (linkCount(plan) === 4 ? 1 : 2),
  );
  expect(operationCount(failed.at(-1)!)).toBe(1);
});
