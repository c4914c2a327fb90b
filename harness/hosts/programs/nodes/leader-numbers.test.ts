import { expect, test } from 'vitest';
import { LeaderNumbers } from './leader-numbers.ts';

const NODES = ['n1', 'n2', 'n3'];

/** Each round has the values of the three nodes, such as `100`. */
function firstProblem(field: string, rounds: readonly string[]): string | undefined {
  const numbers = new LeaderNumbers();
  return rounds
    .flatMap((round) =>
      NODES.map((node, at) =>
        numbers.problemWith(node, { term: 3, leaderNumber: { field, value: round[at]! } }, NODES, false),
      ),
    )
    .find(Boolean);
}

test.each([[['111']], [['000', '100', '110']], [['222']]])(
  'a leader’s number without `id` is an error of the plan (%j)',
  (rounds) => {
    expect(firstProblem('leader', rounds)).toContain('add `id`');
  },
);

test('a second leader is no error of the plan once the number has behaved as a flag, or is named like one', () => {
  expect(firstProblem('leader', ['100', '100', '100', '110'])).toBeUndefined();
  expect(firstProblem('raft.is_leader', ['110'])).toBeUndefined();
});
