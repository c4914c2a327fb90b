import { expect, test } from 'vitest';
import { errorText } from './outcome.ts';

test('a name with two addresses is refused if one refuses and the other is unreachable', () => {
  const errors = ['ENETUNREACH', 'ECONNREFUSED'].map((code) =>
    Object.assign(new Error(code), { code, syscall: 'connect' }),
  );
  expect(errorText(new AggregateError(errors))).toBe('ECONNREFUSED');
});
