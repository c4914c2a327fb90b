/** Validates `rounds`, and the entries of `nemesis` that name one. */
import { ownProperty, wrongValue, type Diagnostic } from '../fields/diagnostic.ts';
import { checkBurst } from './burst.ts';

/** Returns the raw time in which an entry of `nemesis` must start. */
export function timeOfEntry(data: unknown, entry: unknown): unknown {
  const rounds = ownProperty(data, 'rounds');
  const round = ownProperty(entry, 'round');
  return ownProperty((Array.isArray(rounds) && rounds[Number(round) - 1]) || data, 'time');
}

export function checkRounds(data: unknown): Diagnostic[] {
  const listOf = (field: string): unknown[] => [ownProperty(data, field) ?? []].flat();
  const rounds = listOf('rounds');
  const workload = ownProperty(data, 'workload');
  const isListed = (ownProperty(data, 'schedule') ?? ownProperty(workload, 'operations')) !== undefined;
  const expected =
    rounds.length === 0 ? 'no `round` in a plan without `rounds`' : `a round from 1 to ${rounds.length}`;
  return [
    ...(isListed && rounds.length > 0
      ? [
          {
            path: ['rounds'],
            at: 'name' as const,
            message: 'a plan that lists its operations or faults has no rounds',
            hint: 'remove `rounds`, and raise `time`',
          },
        ]
      : []),
    ...rounds.flatMap((round, index) =>
      checkBurst({ rate: ownProperty(workload, 'rate'), ...(round as object) }, ['rounds', index]),
    ),
    ...listOf('nemesis').flatMap((entry, index) => {
      const round = ownProperty(entry, 'round');
      return Number(round) > rounds.length ? wrongValue(['nemesis', index, 'round'], round, expected) : [];
    }),
  ];
}
