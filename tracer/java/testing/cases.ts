/** Helps to run the programs in `../fixtures`. */
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import type { trace } from '../../client/testing/trace.ts';

type Run = Awaited<ReturnType<typeof trace>>;

const MAX_SEEDS = 200;

export const fixture = (name: string): string =>
  fileURLToPath(new URL(`../fixtures/${name}`, import.meta.url));

/** Returns the number of the line that ends with a comment. */
export const lineWith = (name: string, comment: string): number =>
  readFileSync(fixture(name), 'utf8')
    .split('\n')
    .findIndex((line) => line.endsWith(`// ${comment}`)) + 1;

export async function firstFailure(run: (seed: number) => Promise<Run>): Promise<Run & { seed: number }> {
  for (let seed = 1; seed <= MAX_SEEDS; seed++) {
    const result = await run(seed);
    if (result.end.kind !== 'exited' || result.end.code !== 0) return { ...result, seed };
  }
  throw new Error(`${MAX_SEEDS} seeds have passed`);
}
