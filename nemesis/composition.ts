/** Combines faults of the same kind that several lanes apply to one link, clock or disk. */
import type { DiskFault, Shape, Skew } from './host.ts';

/** Minimum clock rate, so that a clock never stops. */
const MIN_CLOCK_RATE = 0.01;

/** Adds the delays and combines the per-message probabilities as independent events. */
export function combineShapes(shapes: readonly Shape[]): Shape {
  const combined: { -readonly [Name in keyof Shape]: Shape[Name] } = {
    delay: shapes.reduce((sum, { delay }) => sum + delay, 0),
    jitter: shapes.reduce((sum, { jitter }) => sum + jitter, 0),
  };
  for (const name of ['loss', 'duplicate', 'reorder', 'late'] as const) {
    const chances = shapes.map((shape) => shape[name] ?? 0).filter((chance) => chance > 0);
    // Keep a single probability unchanged, because the general formula would add rounding errors.
    if (chances.length === 1) combined[name] = chances[0]!;
    else if (chances.length > 1)
      combined[name] = 1 - chances.reduce((spared, chance) => spared * (1 - chance), 1);
  }
  return combined;
}

/** A skew whose `offset` was exact at the time `startTime` (ms) and has been drifting at `rate` from then on. */
export interface TimestampedSkew extends Skew {
  readonly startTime: number;
}

/** Returns how many ms the clock is ahead of the true time at `now`. */
export function clockErrorAt({ offset, rate, startTime }: TimestampedSkew, now: number): number {
  return offset + (rate - 1) * (now - startTime);
}

/** Adds the errors and the drifts, so that ending one lane's skew preserves the error accumulated by the others. */
export function combineSkews(skews: readonly TimestampedSkew[], now: number): TimestampedSkew {
  return {
    offset: skews.reduce((sum, skew) => sum + clockErrorAt(skew, now), 0),
    rate: Math.max(MIN_CLOCK_RATE, 1 + skews.reduce((sum, { rate }) => sum + (rate - 1), 0)),
    startTime: now,
  };
}

/** Returns the most severe disk fault. If all are `slow`, their delays are added. */
export function combineDiskFaults(troubles: readonly DiskFault[]): DiskFault {
  const [worst] = ['broken', 'fail', 'full'].flatMap((name) => troubles.filter(({ kind }) => kind === name));
  if (worst !== undefined) return worst;
  const delay = troubles.reduce(
    (sum, diskFault) => sum + (diskFault.kind === 'slow' ? diskFault.delay : 0),
    0,
  );
  return { kind: 'slow', delay };
}
