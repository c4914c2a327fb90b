import { expect, test } from 'vitest';
import type { Completion } from '../../../../systems/contract.ts';
import { ResultRedactor } from './result-secrets.ts';
import { createRedactor } from './secrets.ts';

const redactorFor = (password: string) => new ResultRedactor(createRedactor({ login: { password } }));

test('a secret is hidden at any depth of a result, in its error and in its statements', () => {
  const statement = { text: 'select', sent: 0, rows: [['is hunter2']], error: 'hunter2?' };
  const completion: Completion = {
    type: 'ok',
    error: 'bad hunter2',
    value: [1, { hunter2: [null, 'for hunter2'] }],
    trace: { session: [], statements: [statement] },
  };
  const hidden = redactorFor('hunter2').redactCompletion(completion);
  expect(hidden.value).toEqual([1, { '***': [null, 'for ***'] }]);
  expect(JSON.stringify(hidden)).not.toContain('hunter2');
});

test('redaction keeps values that the workload wrote, even if they contain a short password', () => {
  const redactor = redactorFor('12');
  for (const value of ['123', 'x1', '2y']) redactor.onInvocation({ f: 'append', key: 'k1', value });
  const { value } = redactor.redactCompletion({ type: 'ok', value: ['123', 'x12y', 12, 'password 12'] });
  expect(value).toEqual(['123', 'x12y', 12, 'password ***']);
});
