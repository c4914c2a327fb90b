/** Lays out the nodes' logs as the figures of the Raft paper do: a row for each node, and a box with its term for each entry. */
import type { Fields } from './data.ts';

export interface LogCell {
  /** Undefined if the node no longer reports the entry's term, as within a snapshot. */
  readonly term: number | undefined;
  readonly isCommitted: boolean;
}

export interface LogColumn {
  readonly index: number;
  /** Whether entries before this one are left out. */
  readonly followsGap: boolean;
  /** By node. Undefined after the end of its log. */
  readonly cells: readonly (LogCell | undefined)[];
}

/** Returns at most `limit` columns. Of long logs, it shows where each ends, changes its term, and stops being committed. */
export function logGrid(states: readonly Fields[], limit: number): readonly LogColumn[] {
  const logs = states.map(({ logTerms, logEnd = 0, commit = 0 }) => ({
    end: logTerms === undefined ? 0 : Number(logEnd),
    commit: Number(commit),
    runs: [...String(logTerms).matchAll(/(\d+)@(\d+)/g)].map(([, term, first]) => ({
      term: Number(term),
      first: Number(first),
    })),
  }));
  const last = Math.max(0, ...logs.map(({ end }) => end));
  const ends = logs.map(({ end }) => end);
  const starts = logs.flatMap(({ runs }) => runs.slice(1).map(({ first }) => first)).sort((a, b) => b - a);
  const wanted = [
    ...ends,
    ...starts.flatMap((first) => [first, first - 1]),
    ...logs.map(({ commit }) => commit),
    ...Array.from({ length: limit }, (_, back) => ends.map((end) => end - back)).flat(),
  ];
  const indexes = [...new Set(wanted)]
    .filter((index) => index >= 1 && index <= last)
    .slice(0, limit)
    .sort((a, b) => a - b);
  return indexes.map((index, at) => ({
    index,
    followsGap: index > (indexes[at - 1] ?? 0) + 1,
    cells: logs.map(({ end, commit, runs }) =>
      index > end
        ? undefined
        : { term: runs.findLast(({ first }) => first <= index)?.term, isCommitted: index <= commit },
    ),
  }));
}

/** Returns the commands that a node reports, each after its position, as in `4 put k1 a`. */
export function logCommands({ logCommands: lines, logEnd = 0 }: Fields): readonly string[] {
  const commands = lines === undefined ? [] : String(lines).split('\n');
  return commands.map((command, at) => `${Number(logEnd) - commands.length + 1 + at} ${command}`);
}
