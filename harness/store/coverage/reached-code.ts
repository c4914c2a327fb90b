/** The code that the seeds of a campaign have reached. */
import { z } from 'zod';
import type { CoverageOptions, RunCoverage } from '../../../tracer/index.ts';

/** So many seeds record a function, to learn whether it also runs without faults. Each record stops a thread, so other blocks get one. */
export const MAX_SEEDS_PER_FUNCTION = 3;

export interface ReachedBinary {
  readonly path: string;
  /** The packed `CodeMap`. */
  map: string | undefined;
  /** The addresses of the blocks that have run. */
  readonly blocks: Set<number>;
  /** How many seeds entered each function, up to `MAX_SEEDS_PER_FUNCTION`, by the address of its first block. */
  readonly seedCountByFunction: Map<number, number>;
  /** The functions that one of those seeds entered before its first fault. */
  readonly calmFunctions: Set<number>;
}

export const savedCodeSchema = z.array(
  z.object({
    id: z.string(),
    path: z.string(),
    map: z.string().optional(),
    blocks: z.array(z.number()),
    calmFunctions: z.array(z.number()).optional(),
  }),
);
export type SavedCode = z.infer<typeof savedCodeSchema>;

function isSettled({ blocks, seedCountByFunction }: ReachedBinary, address: number): boolean {
  const seeds = seedCountByFunction.get(address) ?? MAX_SEEDS_PER_FUNCTION;
  return blocks.has(address) && seeds === MAX_SEEDS_PER_FUNCTION;
}

export class ReachedCode {
  /** By `Binary.id`. */
  readonly binaries = new Map<string, ReachedBinary>();

  /** Returns the number of blocks that no earlier seed has reached. `firstFault` is a time of the run, in ms. */
  add(run: RunCoverage | SavedCode, firstFault = Infinity): number {
    let gained = 0;
    for (const covered of run) {
      const { id, path, map } = covered;
      const binary = this.binaries.getOrInsertComputed(id, () => ({
        path,
        map,
        blocks: new Set(),
        seedCountByFunction: new Map(),
        calmFunctions: new Set(),
      }));
      binary.map ??= map;
      gained -= binary.blocks.size;
      for (const address of covered.blocks) binary.blocks.add(address);
      gained += binary.blocks.size;
      if (!('functions' in covered)) {
        for (const address of covered.calmFunctions ?? []) binary.calmFunctions.add(address);
        continue;
      }
      for (const { address, time } of covered.functions) {
        const seeds = this.countSeedsEnteringFunction(id, address);
        // Whether a run still reports a common function depends on the order in which runs finish.
        if (seeds === MAX_SEEDS_PER_FUNCTION) continue;
        binary.seedCountByFunction.set(address, seeds + 1);
        if (time < firstFault) binary.calmFunctions.add(address);
      }
    }
    return gained;
  }

  /** Returns how many seeds entered a function, up to `MAX_SEEDS_PER_FUNCTION`. */
  countSeedsEnteringFunction(binary: string, address: number): number {
    return this.binaries.get(binary)?.seedCountByFunction.get(address) ?? 0;
  }

  /** Returns the options under which a further seed records only what may change this object. */
  nextCoverageOptions(): CoverageOptions {
    const skipped = [...this.binaries].map(([id, binary]): [string, number[]] => {
      const settled = [...binary.blocks].filter((address) => isSettled(binary, address));
      return [id, settled.sort((one, other) => one - other)];
    });
    return { level: 'blocks', hasMaps: true, skipped: Object.fromEntries(skipped) };
  }

  toSavedCode(): SavedCode {
    return [...this.binaries].map(([id, { path, map, blocks, calmFunctions }]) => ({
      id,
      path,
      map,
      blocks: [...blocks],
      calmFunctions: [...calmFunctions],
    }));
  }
}
