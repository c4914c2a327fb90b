import { expect, test } from 'vitest';
import { toOperations } from './events.ts';

const CALL = { kind: 'call', id: 1, process: 0, input: 0 } as const;
const RETURN = { kind: 'return', id: 1, output: 0 } as const;

test.each([
  ['is called twice', [CALL, CALL]],
  ['was never called', [RETURN]],
  ['returns twice', [CALL, RETURN, RETURN]],
])('an operation that %s is rejected', (problem, events) => {
  expect(() => toOperations<number, number>(events)).toThrow(problem);
});
