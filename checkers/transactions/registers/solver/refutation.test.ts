import { expect, test } from 'vitest';
import { Budget } from '../../../budget.ts';
import { Graph, WRITE_READ } from '../../graph.ts';
import { verifyRefutation } from './refutation.ts';
import type { Choice, Clause } from './solver.ts';

// The graph has the edges 0 → 1 → 2. Literal 2n takes option n, and 2n + 1 rejects it. Each option closes a cycle.
const OPTIONS = [
  [1, 0],
  [2, 0],
];
const EITHER = { literals: [0, 2], choice: { id: 0, options: OPTIONS } };
const NOT_FIRST = { literals: [1], cycle: [0, 1] };
const NOT_SECOND = { literals: [3], cycle: [0, 1, 2] };

function verify(premises: Clause<Choice>[], literals: number[] = []) {
  const graph = new Graph(3);
  graph.add(0, 1, WRITE_READ);
  graph.add(1, 2, WRITE_READ);
  return verifyRefutation(graph, { literals, premises }, OPTIONS, new Budget());
}

test('a sound refutation yields the choices and edges that it uses', () => {
  const { choices, paths } = verify([NOT_FIRST, NOT_SECOND, EITHER]);
  expect([choices, paths.flat()]).toEqual([[EITHER.choice], [0, 0, 1]]);
});

test.each<[string, Clause<Choice>[], number[]?]>([
  ['refutes only one option', [EITHER, NOT_FIRST]],
  ['ends without a contradiction', [EITHER, NOT_FIRST], [2]],
  ['omits an option of a choice', [{ ...EITHER, literals: [0] }, NOT_FIRST]],
  ['uses an edge that does not exist', [EITHER, NOT_FIRST, { ...NOT_SECOND, cycle: [0, 2] }]],
  ['uses the edge of another option', [EITHER, NOT_FIRST, { ...NOT_SECOND, cycle: [0, 1] }]],
  ['has a clause without a reason', [EITHER, NOT_FIRST, { literals: [3] }]],
])('a refutation that %s is rejected', (_, premises, literals = []) => {
  expect(() => verify(premises, literals)).toThrow('failed verification');
});
