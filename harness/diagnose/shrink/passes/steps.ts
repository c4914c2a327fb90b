/** Removes steps from transactions. */
import type { Json } from '../../../../history/op.ts';
import { replaceOperations } from '../change.ts';
import type { Pass } from '../failing.ts';
import { minimizeItems } from './fewer.ts';

export const fewerSteps: Pass = {
  name: 'fewer steps of transactions',
  async shrink(from, attempt) {
    const operations = from.plan.workload.operations ?? [];
    const steps = operations.flatMap(({ f, value }, at) =>
      f === 'txn' && Array.isArray(value) ? value.map((step: Json) => ({ at, step })) : [],
    );
    if (steps.length === 0) return from;
    return minimizeItems(from, steps, attempt, (plan, keptSteps) =>
      replaceOperations(
        plan,
        operations.flatMap((operation, at) => {
          if (operation.f !== 'txn') return [operation];
          const value = keptSteps.filter((one) => one.at === at).map(({ step }) => step);
          return value.length === 0 ? [] : [{ ...operation, value }];
        }),
      ),
    );
  },
};
