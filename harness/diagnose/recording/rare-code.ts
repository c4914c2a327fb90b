/** Names the code that ran in an interval. */
import { basename } from 'node:path';
import { MAX_EARLIER_RUNS, shortName, unpackCodeMap, type RunCoverage } from '../../../tracer/index.ts';
import type { RareCode } from '../../store/why.ts';

const MAX_FUNCTIONS = { rare: 200, common: 1000 } as const;

/**
 * Returns one entry for each function: the rarest first, and then the latest, which is nearest to the wrong result. Common
 * functions follow in the order in which they ran, without those of dependencies.
 */
export function rareCodeOf(coverage: RunCoverage): readonly RareCode[] {
  const all = coverage.flatMap(rareCodeIn);
  const rare = all
    .filter(({ isCommon }) => !isCommon)
    .sort((a, b) => a.earlierRuns - b.earlierRuns || b.at - a.at);
  const common = all.filter(({ isCommon }) => isCommon).sort((a, b) => a.at - b.at);
  return [...rare.slice(0, MAX_FUNCTIONS.rare), ...common.slice(0, MAX_FUNCTIONS.common)];
}

function rareCodeIn({ path, map, blocks, times, earlierRuns }: RunCoverage[number]): RareCode[] {
  if (map === undefined || earlierRuns === undefined) return [];
  const { functions, files } = unpackCodeMap(map);
  const order = new Map(blocks.map((address, nth) => [address, nth]));
  // All functions of one step have the same time, so this order breaks the ties.
  const entryOf = (func: (typeof functions)[number]): number => order.get(func.blocks[0]!) ?? 0;
  return functions
    .toSorted((a, b) => entryOf(a) - entryOf(b))
    .flatMap((func): RareCode[] => {
      const [rarest] = func.blocks
        .flatMap((address, block) => (order.has(address) ? { block, nth: order.get(address)! } : []))
        .sort((a, b) => earlierRuns[a.nth]! - earlierRuns[b.nth]! || a.nth - b.nth);
      if (rarest === undefined) return [];
      const { block, nth } = rarest;
      const isCommon = earlierRuns[nth]! > MAX_EARLIER_RUNS;
      if (isCommon && !func.isOwn) return [];
      const [file, line] = func.lines?.[block] ?? [];
      return [
        {
          name:
            func.name === undefined
              ? `${basename(path)}+0x${func.blocks[0]!.toString(16)}`
              : shortName(func.name),
          ...(file !== undefined && { place: `${basename(files[file]!)}:${line}` }),
          isBranch: block > 0,
          earlierRuns: earlierRuns[nth]!,
          ...(isCommon && { isCommon }),
          at: times[nth]!,
        },
      ];
    });
}
