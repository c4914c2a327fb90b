import { expect, test } from 'vitest';
import { ackedQueue } from '../../../../workloads/acked-queue.ts';
import { ScriptedSource } from './listed-source.ts';

test('after listed operations, the final receives of a queue include every unacknowledged message', () => {
  const generator = ackedQueue.generator({ keys: 1, ops: ackedQueue.functions }, { int: () => 0 });
  const source = new ScriptedSource([], generator);
  for (const value of [1, 2]) source.onCompletion({ f: 'enqueue', key: 'k1', value }, { type: 'ok' });
  source.onCompletion({ f: 'receive', key: 'k1' }, { type: 'ok', value: 1 });
  expect(source.finalInvocations()).toHaveLength(3);
});
