/** How far `exec --faults` has searched. */
import { z } from 'zod';
import { formatWithCommas } from '../../../platform/text/text.ts';
import { joinWithAnd } from '../../../history/wording.ts';

const MAX_SHOWN_COUNT = 1e6;
const count = z.int().min(0);

export const searchedStatesSchema = z.object({
  seeds: count,
  /** The most file operations of a seed. */
  operations: count,
  /** The number of states that were judged, by their fault. `recovery` counts those with a second fault in the check. */
  tried: z.object({ crash: count, 'power-loss': count, disk: count, recovery: count }),
  /** An upper bound, because states that were not built may equal others. */
  leftOut: count,
  /** Why the search cannot pass. */
  problem: z.string().optional(),
});

export type SearchedStates = Readonly<z.infer<typeof searchedStatesSchema>>;

/** Shards survey the same seeds, and divide their states. */
export function mergedStates(all: readonly SearchedStates[]): SearchedStates | undefined {
  if (all.length === 0) return undefined;
  const sum = (of: (one: SearchedStates) => number): number => all.reduce((total, one) => total + of(one), 0);
  const tried = (name: keyof SearchedStates['tried']): number => sum((one) => one.tried[name]);
  return {
    seeds: Math.max(...all.map(({ seeds }) => seeds)),
    operations: Math.max(...all.map(({ operations }) => operations)),
    tried: {
      crash: tried('crash'),
      'power-loss': tried('power-loss'),
      disk: tried('disk'),
      recovery: tried('recovery'),
    },
    leftOut: sum(({ leftOut }) => leftOut),
    problem: all.find(({ problem }) => problem !== undefined)?.problem,
  };
}

/** Returns the sentences for the notes of a report. */
export function stateNotes({ seeds, tried, leftOut }: SearchedStates): readonly string[] {
  const parts = [
    [seeds, 'without a fault'],
    [tried.crash, 'after a crash'],
    [tried['power-loss'], 'after a power loss'],
    [tried.disk, 'after a disk error'],
    [tried.recovery, 'after a second fault in the recovery'],
  ] as const;
  const counts = parts
    .filter(([states]) => states > 0)
    .map(([states, fault]) => `${formatWithCommas(states)} ${fault}`);
  if (counts.length === 0) return [];
  const rest =
    leftOut > MAX_SHOWN_COUNT
      ? 'Over a million combinations were'
      : `Up to ${formatWithCommas(leftOut)} ${leftOut === 1 ? 'was' : 'were'}`;
  return [
    `States: ${joinWithAnd(counts)}. ${leftOut === 0 ? 'None was left out.' : `${rest} left out; --for DURATION tries more.`}`,
  ];
}
