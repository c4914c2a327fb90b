/** Tracks coverage across campaigns, with one JSON line per campaign in a file that can be committed. */
import { existsSync, readFileSync } from 'node:fs';
import { z } from 'zod';
import { isSimulator } from '../../hosts/registry.ts';
import { packageVersion } from '../../run/plan/environment.ts';
import type { CampaignReport } from './report.ts';
import { appendLines } from '../../store/writer/files.ts';

const lineSchema = z.object({
  date: z.string(),
  plan: z.string(),
  /** Absent for simulations. */
  host: z.string().optional(),
  /** The shard, such as `3/8`. Absent if the line covers the whole campaign. */
  shard: z.string().optional(),
  faultline: z.string(),
  seeds: z.number(),
  violations: z.number(),
  marks: z.number(),
  never: z.array(z.string()),
});
export type TrendLine = z.infer<typeof lineSchema>;

export interface Trend {
  readonly line: TrendLine;
  /** The last line of the same plan, host and shard; undefined for the first. */
  readonly previousLine: TrendLine | undefined;
  /** Items covered in this campaign that the previous campaign missed. */
  readonly gainedItems: readonly string[];
  /** Items missed in this campaign that the previous campaign did not miss. */
  readonly lostItems: readonly string[];
}

class NoTrend extends Error {
  override readonly name = 'NoTrend';
}

/** Appends a line. Throws `NoTrend`, leaving the file unchanged, if it is not a trend file. */
export function addToTrend(file: string, report: CampaignReport, now: Date, shard?: string): Trend {
  const { plan, tally, marks } = report;
  const host = isSimulator(report.host) ? undefined : report.host;
  const text = readUtf8OrEmpty(file);
  const previousLine = parseTrendLines(text, file)
    .filter((line) => line.plan === plan && line.host === host && line.shard === shard)
    .at(-1);
  const seedsBy = seedsByName(report);
  const line: TrendLine = {
    date: now.toISOString().slice(0, 10),
    plan,
    host,
    shard,
    faultline: packageVersion(),
    seeds: tally.seeds,
    violations: tally.invalid,
    marks: marks.filter(({ seeds }) => seeds > 0).length,
    // Sort the items, so that a diff of the file shows what changed.
    never: [...seedsBy.keys()].filter((name) => seedsBy.get(name) === 0).sort(),
  };
  const end = text.includes('\r\n') ? '\r\n' : '\n';
  const isOpen = text !== '' && !text.endsWith('\n');
  appendLines(file, `${isOpen ? end : ''}${JSON.stringify(line)}${end}`, { format: 'json' });
  return {
    line,
    previousLine,
    // A coverage item that the plan no longer has counts as neither gained nor lost.
    gainedItems: previousLine?.never.filter((name) => (seedsBy.get(name) ?? 0) > 0) ?? [],
    lostItems:
      previousLine === undefined ? [] : line.never.filter((name) => !previousLine.never.includes(name)),
  };
}

/** Reads the trend file. Throws `NoTrend` if the file has another format. */
export function readTrend(file: string): readonly TrendLine[] {
  return parseTrendLines(readUtf8OrEmpty(file), file);
}

function seedsByName({ marks, met }: CampaignReport): ReadonlyMap<string, number> {
  return new Map([
    ...marks.map(({ mark, seeds }) => [`mark ${mark}`, seeds] as const),
    ...met.map(({ name, seeds }) => [name, seeds] as const),
  ]);
}

function readUtf8OrEmpty(file: string): string {
  if (!existsSync(file)) return '';
  const bytes = readFileSync(file);
  if (bytes.includes(0) || /^(fffe|feff)/.test(bytes.toString('hex', 0, 2)))
    throw new NoTrend(`${file} is not UTF-8 text; save it as UTF-8, or name a new file`);
  return new TextDecoder().decode(bytes); // strip a byte order mark
}

function parseTrendLines(text: string, file: string): readonly TrendLine[] {
  return text.split('\n').flatMap((line, at) => {
    if (line.trim() === '') return [];
    if (line.startsWith('<<<<<<<'))
      throw new NoTrend(`${file}:${at + 1} has a merge conflict; remove its markers and keep both sides`);
    try {
      return [lineSchema.parse(JSON.parse(line))];
    } catch {
      throw new NoTrend(
        `${file}:${at + 1} is not a trend record; name a file that --trend wrote, or a new file`,
      );
    }
  });
}
