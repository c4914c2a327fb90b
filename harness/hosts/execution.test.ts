import { expect, test } from 'vitest';
import { resolveExecutionMode, type ExecutionFields } from './execution.ts';

test.each<[ExecutionFields, string, string]>([
  [{ host: 'sim' }, 'isVirtual isDeterministic', 'thread'],
  [{ host: 'netns' }, '', 'processes'],
  [{ host: 'lockstep' }, 'isVirtual isDeterministic isTraced', 'processes'],
  [{ host: 'stdio', network: { lockstep: false } }, '', 'processes'],
  [
    { host: 'stdio', network: { lockstep: true } },
    'isVirtual isDeterministic isTraced ordersMessages',
    'processes',
  ],
])(
  'a plan\'s host settings determine whether its run is deterministic, traced and in virtual time (%j: "%s")',
  (plan, properties, cost) => {
    const execution = resolveExecutionMode(plan);
    const trueFlags = Object.entries(execution).flatMap(([name, value]) => (value === true ? [name] : []));
    expect([trueFlags.join(' '), execution.cost]).toEqual([properties, cost]);
  },
);
