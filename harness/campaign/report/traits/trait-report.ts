/** The part of an exploration report that relates the seeds' traits (`traits-of.ts`) to their results. */
import { z } from 'zod';

const countsSchema = z.record(z.string(), z.number().int().min(0));

/** A number of seeds, and how many of them had each trait. */
const sampleSchema = z.object({ seeds: z.number().int().min(0), with: countsSchema });

/**
 * The samples contain only seeds that were generated independently. A seed that steering derives from another inherits
 * that seed's traits, so an accident of one failing seed would look like a pattern.
 */
export const traitReportSchema = z.object({
  passing: sampleSchema,
  /** The seeds with any new finding. */
  failing: sampleSchema,
  /** The seeds of each new or known finding, by signature. */
  findings: z.record(z.string(), sampleSchema),
  /** The number of seeds that had run when each trait first occurred. Findings are listed as `finding: SIGNATURE`. */
  firstSeen: countsSchema,
  /** For each shard that recorded code coverage: after how many seeds with a verdict it had reached how many blocks. */
  blocks: z.array(z.array(z.tuple([z.number(), z.number()]))),
});

export type TraitReport = z.infer<typeof traitReportSchema>;
export type TraitSample = z.infer<typeof sampleSchema>;

/** Returns undefined unless every shard has a report. */
export function mergedTraits(shards: readonly (TraitReport | undefined)[]): TraitReport | undefined {
  const reports = shards.filter((report) => report !== undefined);
  if (reports.length < shards.length) return undefined;
  const sum = (a: TraitSample, b: TraitSample): TraitSample => ({
    seeds: a.seeds + b.seeds,
    with: combineRecords([a.with, b.with], (x, y) => x + y),
  });
  const earliest = combineRecords(
    reports.map(({ firstSeen }) => firstSeen),
    Math.min,
  );
  return {
    passing: reports.map(({ passing }) => passing).reduce(sum),
    failing: reports.map(({ failing }) => failing).reduce(sum),
    findings: combineRecords(
      reports.map(({ findings }) => findings),
      sum,
    ),
    blocks: reports.flatMap(({ blocks }) => blocks),
    // The shards ran side by side.
    firstSeen: sortedRecord(Object.entries(earliest).map(([name, seeds]) => [name, seeds * reports.length])),
  };
}

/** Sorts by key, so that a report does not depend on the order in which seeds finished. */
export function sortedRecord<T>(entries: Iterable<readonly [string, T]>): Record<string, T> {
  return Object.fromEntries([...entries].sort(([a], [b]) => (a < b ? -1 : 1)));
}

function combineRecords<T>(
  records: readonly Record<string, T>[],
  combine: (a: T, b: T) => T,
): Record<string, T> {
  const all = new Map<string, T>();
  for (const [key, value] of records.flatMap((record) => Object.entries(record)))
    all.set(key, all.has(key) ? combine(all.get(key)!, value) : value);
  return sortedRecord(all);
}
